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

PROPERTIES = 'META-INF/maven/name.neykov/extract-tls-secrets/pom.properties'
KNOWN_VERSION = b'version=4.0.0'
# The second package replaces the first in the agent's classes. Their lengths are equal, so constants keep their sizes.
LOGGING_PACKAGE = 'java/util/logging/'
OWN_PACKAGE = 'kafkashark/keylog/'
STRING = 'java/lang/String'
THROWABLE = 'java/lang/Throwable'
PLAIN_PATH = re.compile(r'[\w/.+-]+', re.ASCII)  # a JVM finds such a jar in any locale


def print_stack_trace(caller: jvm.ClassFile) -> bytes:
    """Return instructions that print the exception on top of the stack, and return."""
    return caller.call(jvm.INVOKEVIRTUAL, THROWABLE, 'printStackTrace') + jvm.RETURN


def main_class() -> jvm.ClassFile:
    """Return a class whose premain() calls that of the agent, and catches its exceptions."""
    main = jvm.ClassFile(OWN_PACKAGE + 'Main')
    descriptor = f'(L{STRING};Ljava/lang/instrument/Instrumentation;)V'
    call_agent = main.call(jvm.INVOKESTATIC, 'name/neykov/secrets/AgentMain', 'premain', descriptor)
    code = jvm.ALOAD_0 + jvm.ALOAD_1 + call_agent + jvm.RETURN
    main.add_method(jvm.PUBLIC_STATIC, 'premain', descriptor, code, handler=print_stack_trace(main))
    return main


def logger_class() -> jvm.ClassFile:
    """Return a stand-in for java.util.logging.Logger, which prints only exceptions."""
    logger = jvm.ClassFile(OWN_PACKAGE + 'Logger')
    initialize = jvm.ALOAD_0 + logger.call(jvm.INVOKESPECIAL, jvm.OBJECT, '<init>')
    create = jvm.NEW + logger.this + jvm.DUP + logger.call(jvm.INVOKESPECIAL, logger.name, '<init>')
    logger.add_method(jvm.PUBLIC, '<init>', '()V', initialize + jvm.RETURN)
    logger.add_method(jvm.PUBLIC_STATIC, 'getLogger', f'(L{STRING};)L{logger.name};', create + jvm.ARETURN)
    logger.add_method(jvm.PUBLIC, 'info', f'(L{STRING};)V', jvm.RETURN)
    print_third_argument = jvm.ALOAD_3 + print_stack_trace(logger)
    logger.add_method(jvm.PUBLIC, 'log', f'(L{OWN_PACKAGE}Level;L{STRING};L{THROWABLE};)V', print_third_argument)
    return logger


def level_class() -> jvm.ClassFile:
    """Return a stand-in for java.util.logging.Level."""
    level = jvm.ClassFile(OWN_PACKAGE + 'Level')
    level.add_field(jvm.PUBLIC_STATIC, 'WARNING', f'L{level.name};')
    return level


def patched(name: str, content: bytes) -> bytes:
    """Return a file of the agent's jar, changed to refer to the three classes above."""
    if name == 'META-INF/MANIFEST.MF':
        main = f'{OWN_PACKAGE}Main'.replace('/', '.')
        return re.sub(rb'(?<=Premain-Class: )\S+', main.encode(), content)
    return content.replace(LOGGING_PACKAGE.encode(), OWN_PACKAGE.encode())


def copy_agent(agent: Path, target: Path) -> None:
    """Copy the jar, and patch it if it has the known version. Other versions may call methods that our logger lacks."""
    with zipfile.ZipFile(agent) as original, zipfile.ZipFile(target, 'w') as copy:
        is_known = PROPERTIES in original.namelist() and KNOWN_VERSION in original.read(PROPERTIES).split()
        for name in original.namelist():
            content = original.read(name)
            if is_known:
                content = patched(name, content)
            copy.writestr(zipfile.ZipInfo(name), content)
        if is_known:
            for added in main_class(), logger_class(), level_class():
                copy.writestr(zipfile.ZipInfo(f'{added.name}.class'), added.encode())


def quoted_for_jvm(option: str) -> str:
    """Quote an option for JAVA_TOOL_OPTIONS. That has no escapes, so a double quote goes between single quotes."""
    if not re.search(r'[\s\'"]', option):
        return option
    return '"' + option.replace('"', '"\'"\'"') + '"'


def agent_option(agent: Path, folder: Path) -> str:
    """Return the JVM's option for a recording in this folder, or nothing if the copy cannot be written."""
    jar = folder / 'agent.jar'
    try:
        if not PLAIN_PATH.fullmatch(str(jar.resolve())):
            plain_folder = program.until_end.enter_context(tempfile.TemporaryDirectory(dir='/tmp'))
            jar = Path(plain_folder, jar.name)
        copy_agent(agent, jar)
    except zipfile.BadZipFile as error:
        raise program.Failure(f"Java's agent {agent} is not a valid jar") from error
    except OSError as error:
        with contextlib.suppress(OSError):
            jar.unlink()
        program.warn(f'Java will log no TLS keys, because its agent could not be copied: {error.strerror}')
        return ''
    key_log = folder / 'keys'
    return quoted_for_jvm(f'-javaagent:{jar.resolve()}={key_log}')
