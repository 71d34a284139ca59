"""Java's TLS is decrypted with the keys of the agent, which never keeps a JVM from starting.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import contextlib
import re
import shutil
import ssl
from pathlib import Path

import pytest

import kafkarecords
import mock_broker
from kafkatraffic import Traffic

SOURCE = """import java.io.*; import java.nio.file.*; import java.security.*; import javax.net.ssl.*;
public class Replay { public static void main(String[] a) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS"); store.load(null, null);
    store.setCertificateEntry("broker", java.security.cert.CertificateFactory.getInstance("X.509")
        .generateCertificate(new FileInputStream("trusted.pem")));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX"); trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS"); context.init(null, trust.getTrustManagers(), null);
    for (String port : a)
    try (var socket = context.getSocketFactory().createSocket("127.0.0.1", Integer.parseInt(port))) {
        socket.getOutputStream().write(Files.readAllBytes(Path.of("request")));
        var input = new DataInputStream(socket.getInputStream()); input.readNBytes(input.readInt());
    }
}}"""


@pytest.fixture
def java(run, pem, build_dir, require_tool):
    if not (build_dir / 'recorder/extract-tls-secrets.jar').is_file():
        pytest.skip('the agent is missing: scripts/deps --java-agent')
    (run.folder / 'Replay.java').write_text(SOURCE)
    (run.folder / 'trusted.pem').write_text(re.search('-+BEGIN CERT.*', Path(pem).read_text(), re.S)[0])
    request = Traffic().connect().produce_bytes(kafkarecords.batch([kafkarecords.record(0, b'a', b'v')]))
    (run.folder / 'request').write_bytes(request)
    return [require_tool('java'), '-XX:TieredStopAtLevel=1', 'Replay.java']


def test_both_versions_of_tls_with_an_agent_in_a_path_with_spaces(run, java, tls, tls12, build_dir):
    shutil.copy(build_dir / 'recorder/extract-tls-secrets.jar', run.folder / 'my agent.jar')
    assert run([*java, tls, tls12, tls, tls12], variables={'KAFKASHARK_JAVA_AGENT': 'my agent.jar'}).stdout == ''
    assert run.keys() == ['a'] * 4


def test_made_up_session_ids_in_another_order(run, java, pem):
    """These servers issue tickets. The shell reverses the key log, as concurrent handshakes might."""
    with contextlib.ExitStack() as stack:
        contexts = [mock_broker.tls_context(pem, ssl.TLSVersion.TLSv1_2) for _ in range(3)]
        ports = [stack.enter_context(mock_broker.listening(tls=context)) for context in contexts]
        run(['sh', '-c', '"$@" && tac "$SSLKEYLOGFILE" >keys && cat keys >"$SSLKEYLOGFILE"', 'sh', *java, *ports])
    assert run.keys() == ['a'] * 3


def test_without_the_agent(run, java, tls):
    errors = run([*java, tls], '--no-java-agent').stderr
    assert 'Java logs none with --no-java-agent' in errors and '-javaagent' not in errors


@pytest.fixture
def compile_java(run, java, require_tool):
    def compile_source(name, source):
        (run.folder / f'{name}.java').write_text(source)
        run.execute([require_tool('javac'), f'{name}.java'])

    return compile_source


def test_program_chooses_its_log_manager_and_options(run, compile_java):
    source = """class Main { public static void main(String[] a) {
    System.setProperty("java.util.logging.manager", "Own");
    System.out.print(Own.getLogManager().getClass());
    System.out.print(System.getProperty("mine") + System.getenv("JAVA_TOOL_OPTIONS"));
}}
public class Own extends java.util.logging.LogManager {}"""
    compile_java('Own', source)
    done = run(['env', 'JAVA_TOOL_OPTIONS=-Dmine=1', 'java', 'Main'])
    assert done.stdout == 'class Own1-Dmine=1' and '-javaagent' in done.stderr


@pytest.mark.parametrize(('module', 'keys'), [('java.base', False), ('java.instrument', True)])
def test_small_runtime_as_the_child_of_a_script(run, compile_java, require_tool, tls, module, keys):
    compile_java('Replay', SOURCE)
    run.execute([require_tool('jlink'), '--add-modules', f'{module},jdk.crypto.ec', '--output', 'small'])
    errors = run(['sh', '-c', f'small/bin/java Replay {tls} && java Replay {tls}']).stderr
    shutil.rmtree(run.folder / 'small')
    assert run.keys() == (['a', 'a'] if keys else ['a'])
    assert ('lacks the module java.instrument' in errors) != keys


@pytest.mark.parametrize(
    'command',
    ['java @options', 'JDK_JAVA_OPTIONS=$(cat options) java', 'java -XX:ArchiveClassesAtExit=classes.jsa'],
)
def test_options_that_exclude_an_agent(run, compile_java, require_tool, tls, command):
    compile_java('Own', 'public class Own extends ClassLoader { Replay r; public Own(ClassLoader p) { super(p); } }')
    run.execute([require_tool('jar'), 'cf', 'own.jar', 'Own.class', 'Replay.class'])
    (run.folder / 'options').write_text('-Djava.system.class.loader=Own')
    assert 'A JVM got no agent, because with -' in run(['sh', '-c', f'{command} -cp own.jar Replay {tls}']).stderr


def test_forced_agent_with_a_class_loader_that_accepts_it(run, compile_java, tls):
    source = """public class Own extends java.net.URLClassLoader {
    Replay r;
    public Own(ClassLoader p) { super(new java.net.URL[0], p); }
    void appendToClassPathForInstrumentation(String p) throws Exception { addURL(new java.io.File(p).toURI().toURL()); }
}"""
    compile_java('Own', source)
    command = ['java', '-Djava.system.class.loader=Own', 'Replay', tls]
    assert 'Set KAFKASHARK_FORCE_JAVA_AGENT=1' in run(command).stderr
    run(command, variables={'KAFKASHARK_FORCE_JAVA_AGENT': '1'})
    assert run.keys() == ['a']


def test_jvm_without_a_cache_of_classes(run, java):
    assert '-javaagent' in run(['java', '-XX:+IgnoreUnrecognizedVMOptions', '-XX:AOTMode=off', '-version']).stderr


def test_embedded_jvm_that_is_loaded_through_a_link(run, java):
    home = re.search('java.home = (.*)', run.execute(['java', '-XshowSettings:properties', '-version']).stderr)[1]
    (run.folder / 'libjvm.so').symlink_to(f'{home}/lib/server/libjvm.so')
    code = """from ctypes import *
vm, jni, arguments = c_void_p(), c_void_p(), (c_int * 6)(0x10008)
os._exit(CDLL('./libjvm.so').JNI_CreateJavaVM(byref(vm), byref(jni), arguments))"""
    assert '-javaagent' in run(code).stderr


def test_agent_that_fails(run, java):
    """A security manager forbids what the agent does. Java 24 and later do not start with one."""
    command = ['sh', '-c', 'java -Djava.security.manager -version; echo $?']
    assert run(command).stdout.split()[-1] == run.execute(command).stdout.split()[-1]


def test_temporary_folder_with_special_characters(run, java, tls):
    folder = run.folder / 'a=b: "c\''
    folder.mkdir()
    run([*java, tls], variables={'TMPDIR': str(folder)})
    assert run.keys() == ['a']
