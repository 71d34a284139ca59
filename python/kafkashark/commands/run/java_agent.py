"""Makes a temporary copy of the agent extract-tls-secrets that does not disturb the program.

The original starts java.util.logging before the program can configure it, and aborts the JVM on any exception.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import re
import tempfile
import zipfile
from pathlib import Path

from kafkashark.base import program

from . import class_file as jvm

PROPERTIES, KNOWN_VERSION = 'META-INF/maven/name.neykov/extract-tls-secrets/pom.properties', b'version=4.0.0'
LOGGING, OWN = 'java/util/logging/', 'kafkashark/keylog/'  # of equal length, so that constants keep their sizes
STRING, THROWABLE = 'java/lang/String', 'java/lang/Throwable'
PLAIN_PATH = re.compile(r'[\w/.+-]+', re.ASCII)  # a JVM finds such a jar in any locale


def own_classes() -> list[jvm.ClassFile]:
    """Return a main class that catches the agent's exceptions, and a logger that prints only exceptions."""
    main, logger, level = classes = [jvm.ClassFile(OWN + name) for name in ('Main', 'Logger', 'Level')]

    def print_trace(caller: jvm.ClassFile) -> bytes:
        return caller.call(jvm.INVOKEVIRTUAL, THROWABLE, 'printStackTrace') + jvm.RETURN

    premain = 'premain', f'(L{STRING};Ljava/lang/instrument/Instrumentation;)V'
    delegate = jvm.ALOAD_0 + jvm.ALOAD_1 + main.call(jvm.INVOKESTATIC, 'name/neykov/secrets/AgentMain', *premain)
    main.add_method(jvm.PUBLIC_STATIC, *premain, delegate + jvm.RETURN, handler=print_trace(main))

    initialize = jvm.ALOAD_0 + logger.call(jvm.INVOKESPECIAL, jvm.OBJECT, '<init>')
    create = jvm.NEW + logger.this + jvm.DUP + logger.call(jvm.INVOKESPECIAL, logger.name, '<init>')
    logger.add_method(jvm.PUBLIC, '<init>', '()V', initialize + jvm.RETURN)
    logger.add_method(jvm.PUBLIC_STATIC, 'getLogger', f'(L{STRING};)L{logger.name};', create + jvm.ARETURN)
    logger.add_method(jvm.PUBLIC, 'info', f'(L{STRING};)V', jvm.RETURN)
    logger.add_method(jvm.PUBLIC, 'log', f'(L{level.name};L{STRING};L{THROWABLE};)V', jvm.ALOAD_3 + print_trace(logger))
    level.add_field(jvm.PUBLIC_STATIC, 'WARNING', f'L{level.name};')
    return classes


def copy_agent(agent: Path, target: Path) -> None:
    """Another version may use more of the logger, so it stays unchanged."""
    with zipfile.ZipFile(agent) as original, zipfile.ZipFile(target, 'w') as copy:
        is_known = PROPERTIES in original.namelist() and KNOWN_VERSION in original.read(PROPERTIES).split()
        for name in original.namelist():
            content = original.read(name)
            if is_known and name == 'META-INF/MANIFEST.MF':
                content = re.sub(rb'(?<=Premain-Class: )\S+', f'{OWN}Main'.replace('/', '.').encode(), content)
            elif is_known:
                content = content.replace(LOGGING.encode(), OWN.encode())
            copy.writestr(zipfile.ZipInfo(name), content)
        for one in own_classes() if is_known else []:
            copy.writestr(zipfile.ZipInfo(f'{one.name}.class'), one.encode())


def agent_option(agent: Path, folder: Path) -> str:
    """Return the JVM's option for a recording in this folder, or nothing if the copy cannot be written."""
    jar = folder / 'agent.jar'
    try:
        if not PLAIN_PATH.fullmatch(str(jar.resolve())):
            jar = Path(program.until_end.enter_context(tempfile.TemporaryDirectory(dir='/tmp')), jar.name)
        copy_agent(agent, jar)
    except zipfile.BadZipFile as error:
        raise program.Failure(f"Java's agent {agent} is not a valid jar") from error
    except OSError as error:
        with contextlib.suppress(OSError):
            jar.unlink()
        program.warn(f'Java will log no TLS keys, because its agent could not be copied: {error.strerror}')
        return ''
    option = f'-javaagent:{jar.resolve()}={folder / "keys"}'
    return '"' + option.replace('"', '"\'"\'"') + '"' if re.search(r'[\s\'"]', option) else option
