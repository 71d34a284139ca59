"""A desktop without a screen on which Wireshark runs with the plugin: opens windows, reads them, takes pictures.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import csv
import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import zlib

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest
from waiting import wait_until

PROGRAMS = {'wireshark': 'wireshark', 'Xvfb': 'xvfb', 'openbox': 'openbox', 'xdotool': 'xdotool',
            'import': 'imagemagick', 'tesseract': 'tesseract-ocr', 'fc-list': 'fontconfig'}
SIZE = (1366, 748)                      # a screen of 1366 by 768, without the title bar
FILTER_BAR = (78, 32)                   # its top and its height
BUTTON_ROW = 42                         # its height
MAGNIFICATION = 3                       # for OCR
CALM = 0.4                              # seconds without a change, after which Wireshark has done what it was told
NOBODY = 65534
COMMON_STATE = 'gui.geometry_main_maximized: TRUE\ngui.search_in: PACKET_DETAILS\ngui.search_type: STRING\n'
LOG = os.path.join(os.environ.get('KAFKASHARK_BUILD') or os.path.join(kafkatest.ROOT, 'build'), 'log', 'kafkashark-log')


@functools.lru_cache(maxsize=None)
def require_programs():
    """Ends the program as skipped, and says why, if something is missing."""
    missing = sorted(package for program, package in PROGRAMS.items() if not shutil.which(program))
    if not missing and not subprocess.check_output(['fc-list', 'DejaVu Sans Mono']):
        missing = ['fonts-dejavu-core']
    if missing:
        kafkatest.skip('not installed: %s' % ' '.join(missing))


class Desktop:
    """For `with`. Each Wireshark that is opened here has the profile Kafka."""

    def __enter__(self):
        self.folder = tempfile.mkdtemp()
        profiles = os.path.join(self.folder, 'wireshark', 'profiles')
        shutil.copytree(os.path.join(kafkatest.ROOT, 'profile', 'Kafka'), os.path.join(profiles, 'Kafka'))
        extcap = os.path.join(self.folder, '.local/lib' if kafkatest.series() > (4, 0) else '', 'wireshark', 'extcap')
        os.makedirs(extcap)
        shutil.copy(LOG, extcap)
        open(os.path.join(self.folder, 'wireshark', 'recent_common'), 'w').close()
        shutil.copy(os.path.join(kafkatest.ROOT, 'tests', 'gui', 'fonts.conf'), self.folder)
        if os.geteuid() == 0:
            for path, _, files in os.walk(self.folder):
                for name in ['.', *files]:
                    os.chown(os.path.join(path, name), NOBODY, NOBODY)
        reader, writer = os.pipe()
        self.screen = subprocess.Popen(['Xvfb', '-displayfd', str(writer), '-fbdir', self.folder,
                                        '-r',       # no auto-repeat: a key whose release is delayed counts once
                                        '-noreset', # a reset after xdotool exits would cut off the starting openbox
                                        '-screen', '0', '%dx%dx24' % (SIZE[0], SIZE[1] + 20)],
                                       pass_fds=[writer], stderr=subprocess.DEVNULL)
        os.close(writer)
        with os.fdopen(reader) as file:
            display = ':' + file.readline().strip()
        self.environment = dict(kafkatest.ENVIRONMENT, DISPLAY=display, QT_QPA_PLATFORM='xcb', QT_FONT_DPI='96',
                                XDG_RUNTIME_DIR=self.folder, KAFKASHARK_TSHARK='wireshark',
                                WIRESHARK_EXTCAP_DIR=profiles,     # it must exist, and has no program
                                KAFKASHARK_HOME=self.folder, OMP_THREAD_LIMIT='1',
                                FONTCONFIG_FILE=os.path.join(self.folder, 'fonts.conf'))
        self.manager = subprocess.Popen(['openbox'], env=dict(self.environment, HOME=self.folder),
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.wireshark = self.arguments = self.main_window = None
        return self

    def __exit__(self, kind, error, trace):
        for process in (self.wireshark, self.manager, self.screen):
            if process:
                process.terminate()
                process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

    def xdotool(self, *arguments):
        return subprocess.run(['xdotool', *map(str, arguments)], env=self.environment, stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL, check=False, text=True).stdout

    def window(self, title):
        """The number of the window with this in its title, once it is there."""
        return wait_until(lambda: self.xdotool('search', '--onlyvisible', '--name', title).split()[-1:],
                          'a window "%s"' % title, self.wireshark)[0]

    def close(self):
        """Ends Wireshark."""
        if self.wireshark:
            self.wireshark.terminate()
            self.wireshark.wait()
        self.wireshark = self.arguments = None

    def tidy(self):
        """Closes Wireshark's dialogs, and clears the display filter."""
        def windows():
            return self.xdotool('search', '--onlyvisible', '--class', 'wireshark').split()
        for window in set(windows()) - {self.main_window}:
            self.focus(window)
            self.keys('Escape')
        wait_until(lambda: windows() == [self.main_window], 'the end of all dialogs')
        self.focus(self.main_window)
        self.keys('ctrl+slash', 'ctrl+a', 'BackSpace', 'Return')

    def open(self, capture, *options, title='The Wireshark Network Analyzer'):
        """Opens a capture of pcaps/, any other file or none (None), in a maximized window. With the same arguments as
        before, Wireshark is not started again. `title` is that of a window without a file."""
        if self.arguments == (capture, options):
            self.tidy()
            return self.main_window
        self.close()
        for name in 'preferences', 'recent':            # undoes any change, also of the panes' sizes
            shutil.copyfile(os.path.join(kafkatest.ROOT, 'profile', 'Kafka', name),
                            os.path.join(self.folder, 'wireshark', 'profiles', 'Kafka', name))
        with open(os.path.join(self.folder, 'wireshark', 'recent_common'), 'w') as file:
            file.write(COMMON_STATE)                    # without recent files, which displace the list of interfaces
        path = kafkatest.captures().get(capture, capture)
        file = ['-r', path, *kafkatest.options(capture)] if path else []
        with open(os.path.join(self.folder, 'terminal'), 'w') as terminal:
            self.wireshark = subprocess.Popen([kafkatest.TSHARK, '-C', 'Kafka', *file, *options], env=self.environment,
                                              stdout=terminal, stderr=terminal)
        window = self.window('^%s$' % re.escape(os.path.basename(path)) if path else title)
        self.settle()
        self.arguments, self.main_window = (capture, options), window
        return window

    def terminal(self):
        """What Wireshark has printed since its start."""
        with open(os.path.join(self.folder, 'terminal'), errors='replace') as file:
            return file.read()

    def tall_window(self, title, width=800):
        """Like window(), and makes it as tall as the screen."""
        window = self.window(title)
        self.xdotool('windowmove', window, 0, 0, 'windowsize', window, width, SIZE[1] - 20)
        return window

    def keys(self, *keys):
        """Presses keys, one after the other."""
        self.xdotool('key', '--delay', 50, *keys)
        self.settle()

    def write(self, text):
        self.xdotool('type', text)
        self.settle()

    def picture(self, window='root', kind='png'):
        return subprocess.run(['import', '-depth', '8', '-window', str(window), kind + ':-'], env=self.environment,
                              stdout=subprocess.PIPE, check=True).stdout

    def is_busy(self):
        """Whether one of the programs runs, or waits for a processor or the disk."""
        for process in (self.wireshark, self.manager, self.screen):
            with open('/proc/%d/stat' % process.pid) as file:
                if file.read().rpartition(')')[2].split()[0] in 'RD':
                    return True
        return False

    def settle(self):
        """Waits until the programs rest and the screen shows nothing new for a while. A cursor may blink."""
        seen, changed = set(), [0]

        def is_still():
            with open(os.path.join(self.folder, 'Xvfb_screen0'), 'rb') as file:
                screen = zlib.crc32(file.read())
            if screen not in seen or self.is_busy():
                changed[0] = time.monotonic()
            seen.add(screen)
            return time.monotonic() - changed[0] >= CALM
        wait_until(is_still, 'a screen on which nothing moves')

    def recognize(self, window, part, *options):
        """The output of tesseract for a part of a window."""
        def run(*command, source=None):
            return subprocess.run(command, input=source, env=self.environment, stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL, check=True).stdout
        large = run('convert', 'ppm:-', '-crop', part, '-colorspace', 'Gray', '-resize', '%d%%' % (100 * MAGNIFICATION),
                    'pgm:-', source=self.picture(window, 'ppm'))
        return run('tesseract', '-', '-', '--psm', '6', *options, source=large).decode('utf-8', 'replace')

    def text(self, window='root', *parts):
        """What can be read in a window, or in parts of it, which is faster: letters and digits alone, since the others
        are misread too often."""
        return ' '.join(plain(self.recognize(window, part)) for part in parts or ['100%x100%+0+0'])

    def expect(self, window, text, *parts):
        """Waits until a text can be read."""
        self.expect_all(window, [text], *parts)

    def expect_all(self, window, texts, *parts):
        """Waits until all texts can be read at once."""
        found = ''

        def missing():
            return [text for text in texts if plain(text) not in found]

        def is_complete():
            nonlocal found
            found = self.text(window, *parts)
            return not missing()
        wait_until(is_complete, lambda: 'the texts %s in "%s"' % (missing(), found), self.wireshark)

    def focus(self, window):
        self.xdotool('windowactivate', '--sync', window)

    def click_word(self, window, label, top=0, times=1, below=0):
        """Clicks a word in a dialog, below the height `top`; or the point that is `below` pixels under it."""
        def matches():
            table = self.recognize(window, '%dx%d+0+%d' % (*SIZE, top), 'tsv').splitlines()
            words = csv.DictReader(table, delimiter='\t', quoting=csv.QUOTE_NONE)
            return [word for word in words if plain(word['text']) == plain(label)]
        word = wait_until(matches, 'the word "%s"' % label, self.wireshark)[0]
        x, y = ((int(word[start]) + int(word[size]) // 2) // MAGNIFICATION
                for start, size in (('left', 'width'), ('top', 'height')))
        for _ in range(times):
            self.xdotool('mousemove', '--window', window, x, top + y + below, 'click', 1, 'mousemove', 0, 0)
            self.settle()

    def press(self, window, label, times=1):
        """Clicks a button at the bottom of a dialog."""
        height = int(re.search(r'HEIGHT=(\d+)', self.xdotool('getwindowgeometry', '--shell', window))[1])
        self.click_word(window, label, height - BUTTON_ROW, times)

    def click(self, label):
        """Clicks a filter button."""
        top, height = FILTER_BAR

        def positions():
            table = self.recognize('root', '%dx%d+0+%d' % (SIZE[0], height, top), 'tsv').splitlines()
            words = csv.DictReader(table, delimiter='\t', quoting=csv.QUOTE_NONE)
            return [int(word['left']) + int(word['width']) // 2 for word in words if plain(word['text']) == plain(label)]
        x = wait_until(positions, lambda: 'a button "%s" in "%s"' % (label, self.text()),
                       self.wireshark)[0] // MAGNIFICATION
        self.xdotool('mousemove', x, top + height // 2, 'click', 1, 'mousemove', 0, 0)      # away from the tooltip
        self.settle()


def plain(text):
    """Without what a reader of pictures takes for something else: spaces, signs, capitals; l and I, O and 0."""
    return re.sub('[^a-z0-9]', '', text.lower()).translate(str.maketrans('lio', '110'))
