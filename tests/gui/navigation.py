"""The areas of Wireshark's window, and the keys that lead to frames and to our dialogs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from desktop import BUTTON_ROW, SIZE
from kafkatest import series

TREE = '668x305+0+428'  # where the tree is: two columns of text are read as one
HEAD = '870x70+0+0'  # three lines of the diagnosis window
STATUS_BAR = '683x24+683+744'
WHEEL_UP, WHEEL_DOWN = 4, 5  # mouse buttons
RESPONSE_TIMES = 8  # its number in the menu Statistics


def choose_statistic(desktop, number):
    """An entry after I/O Graphs, by its number in the menu of Wireshark 4.0.

    From 4.6 on, Plots comes before it. From 5.0 on, Distribution follows Service Response Time.
    """
    added = (series() >= (4, 6)) + (series() >= (5, 0) and number > RESPONSE_TIMES)
    desktop.keys('alt+s', *['Down'] * (number - 1 + added), 'Return')


def open_diagnosis(desktop):
    """Statistics → Kafka Diagnosis; moves it out of the way."""
    choose_statistic(desktop, 11)
    window = desktop.window('Kafka Diagnosis')
    desktop.xdotool('windowmove', window, 420, 280)
    desktop.settle()
    return window


def open_clients(desktop):
    """Statistics → Kafka Clients"""
    choose_statistic(desktop, 10)
    window = desktop.window('Kafka Clients')
    desktop.settle()
    return window


def open_response_times(desktop):
    """Statistics → Service Response Time → Kafka, the eighth entry. From 4.4 on, GTPv2 and KRB5 come before it."""
    choose_statistic(desktop, RESPONSE_TIMES)
    desktop.keys(*['Down'] * (9 if series() >= (4, 4) else 7), 'Return')
    return desktop.window('Kafka Service Response Time')


def open_counts(desktop):
    """Statistics → Kafka, the last entry of the menu"""
    desktop.keys('alt+s', 'Up', 'Return')
    return desktop.tall_window('· Kafka ·', 940)


def open_objects(desktop):
    """File → Export Objects → Kafka: the third entry from the end of one menu, the fifth of the other"""
    desktop.keys('alt+f', 'Up', 'Up', 'Up', 'Right', 'Down', 'Down', 'Down', 'Down', 'Return')
    return desktop.window('Export · Kafka')


def open_flows(desktop):
    """Statistics → Flow Graph, with the type Kafka Flows"""
    choose_statistic(desktop, 19)
    window = desktop.window('Flow')
    desktop.xdotool('windowmove', window, 0, 0, 'windowsize', window, SIZE[0], 600)
    desktop.settle()
    desktop.click_word(window, 'Flows', 600 - 2 * BUTTON_ROW)
    desktop.keys('k', 'Return')
    return window


def open_follow(desktop):
    """Analyze → Follow → Kafka Stream; in 4.0, Tools → Follow Kafka Stream, the second entry from the end"""
    if series() == (4, 0):
        desktop.keys('alt+t', 'Up', 'Up', 'Return')
    else:
        desktop.keys('alt+a', 'Up', 'Up', 'Right', 'Return')
    window = desktop.window('Follow Kafka Stream')
    desktop.settle()
    return window


def go_to_frame(desktop, number):
    desktop.keys('ctrl+g')
    desktop.write(number)
    desktop.keys('Return')


def scroll_tree(desktop, wheel):
    """To the top or the bottom"""
    desktop.xdotool('mousemove', 400, 700, 'click', '--repeat', 30, '--delay', 1, wheel, 'mousemove', 0, 0)
    desktop.settle()
