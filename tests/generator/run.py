#!/usr/bin/env python3
# run.py
# The generator's tests: what it makes of small schemas, and what it says of bad ones
#
# SPDX-License-Identifier: GPL-2.0-or-later
"""Usage: run.py KAFKA_GEN [--update]

golden/<case>/schemas must give golden/<case>/expected, byte for byte, and
its dump golden/<case>/dump.txt. bad/<rule>/schemas must give exit status 1, the
text of bad/<rule>/expected.txt on standard error, and no file. --update writes
what is there now as expected: read the difference.

warnings/<rule>/schemas must give files, and the text of expected.txt on standard
error; with --strict its warnings are errors, and there are no files.
"""

# Tier: quick

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
failures = []


def check(name, good, why):
    if not good:
        failures.append(name)
        print(f"FAIL {name}: {why}")


def run(generator, *arguments, folder=None, env=None):
    return subprocess.run([generator, *arguments], cwd=folder, env=env, capture_output=True, text=True, timeout=300)


def files(folder):
    return {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}


def times(folder):
    return {path: path.stat().st_mtime_ns for path in folder.rglob("*") if path.is_file()}


def first_difference(made, expected):
    for name in sorted(made.keys() | expected.keys()):
        if name not in made:
            return f"{name} is missing"
        if name not in expected:
            return f"{name} is not expected"
        for number, (a, b) in enumerate(zip(made[name].split("\n"), expected[name].split("\n")), 1):
            if a != b:
                return f"{name}:{number}: {a!r}, expected {b!r}"
        if made[name] != expected[name]:
            return f"{name} ends elsewhere"
    return None


def replace(folder, contents):
    shutil.rmtree(folder, ignore_errors=True)
    for name, text in contents.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def golden(generator, case, scratch, update):
    name = f"golden/{case.name}"
    out = scratch / case.name
    done = run(generator, "generate", "schemas", out, folder=case)
    check(name, done.returncode == 0 and not done.stdout + done.stderr, f"{done.returncode}: {done.stderr}")
    dumped = run(generator, "dump", "schemas", folder=case)
    check(name, dumped.returncode == 0 and not dumped.stderr, f"dump: {dumped.returncode}: {dumped.stderr}")
    if update:
        replace(case / "expected", files(out))
        (case / "dump.txt").write_text(dumped.stdout)
        return
    difference = first_difference(files(out), files(case / "expected"))
    check(name, difference is None, difference)
    difference = first_difference({"dump.txt": dumped.stdout}, {"dump.txt": (case / "dump.txt").read_text()})
    check(name, difference is None, difference)


def bad(generator, case, scratch, update):
    name = f"bad/{case.name}"
    out = scratch / case.name
    done = run(generator, "generate", "schemas", out, folder=case)
    check(name, done.returncode == 1, f"exit status {done.returncode}")
    check(name, not out.exists(), "something was written")
    check(name, not done.stdout, f"standard output: {done.stdout}")
    if update:
        (case / "expected.txt").write_text(done.stderr)
    else:
        expected = (case / "expected.txt").read_text()
        check(name, done.stderr == expected, f"it says\n{done.stderr}expected\n{expected}")


def warnings(generator, case, scratch, update):
    name = f"warnings/{case.name}"
    out = scratch / case.name
    done = run(generator, "generate", "schemas", out, folder=case)
    check(name, done.returncode == 0, f"exit status {done.returncode}")
    check(name, (out / "messages.h").exists(), "nothing was written")
    if update:
        (case / "expected.txt").write_text(done.stderr)
    expected = (case / "expected.txt").read_text()
    check(name, expected and done.stderr == expected, f"it says\n{done.stderr}expected\n{expected}")
    strict = run(generator, "generate", "--strict", "schemas", scratch / "strict", folder=case)
    check(name, strict.returncode == 1, f"exit status {strict.returncode} with --strict")
    check(name, strict.stderr == expected.replace(": warning: ", ": error: "), f"with --strict: {strict.stderr}")
    check(name, not (scratch / "strict").exists(), "something was written with --strict")


def one_line(name, done):
    check(name, done.returncode == 2, f"exit status {done.returncode}")
    check(name, done.stderr.startswith("kafka-gen: ") and done.stderr.count("\n") == 1, f"it says {done.stderr!r}")


def again_and_elsewhere(generator, case, scratch):
    """A second run touches nothing, and neither the place of the folders nor the locale has a bearing."""
    out = scratch / "again"
    run(generator, "generate", case / "schemas", out)
    before = times(out)
    stale = out / "rpc" / "gone_request.c"
    stale.write_text("/* Generated by kafka-gen from schemas/rpc/GoneRequest.json. Do not edit.\n */\n")
    own = out / "rpc" / "own.c"
    own.write_text("/* Ours.\n * Generated by kafka-gen: no. */\n")
    done = run(generator, "generate", case / "schemas", out)
    check("again", done.returncode == 0, f"exit status {done.returncode}")
    check("stale", not stale.exists(), "a file that no schema has was not removed")
    check("foreign", own.exists(), "a file that is not the generator's was removed")
    own.unlink(missing_ok=True)
    check("again", times(out) == before, "files were written though nothing had changed")

    moved = scratch / "else where" / "schemas"
    shutil.copytree(case / "schemas", moved)
    other = scratch / "other"
    run(generator, "generate", "../else where/schemas/", "../other/", folder=make(scratch / "x"))
    difference = first_difference(files(other), files(out))
    check("elsewhere", difference is None, difference)
    third = scratch / "third"
    run(generator, "generate", moved, third, env={**os.environ, "LC_ALL": "tr_TR.UTF-8"})
    difference = first_difference(files(third), files(out))
    check("locale", difference is None, difference)


def make(folder):
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def calls(generator, case, scratch):
    one_line("no arguments", run(generator))
    one_line("unknown command", run(generator, "make", "x"))
    one_line("missing schemas", run(generator, "generate", scratch / "nothing", scratch / "out"))
    one_line("missing schemas", run(generator, "dump", scratch / "nothing"))
    file = scratch / "file"
    file.write_text("")
    one_line("output is a file", run(generator, "generate", case / "schemas", file))
    one_line("output can't be made", run(generator, "generate", case / "schemas", "/proc/kafka-gen/out"))
    if os.path.exists("/dev/full"):
        with open("/dev/full", "w") as full:
            done = subprocess.run([generator, "dump", case / "schemas"], stdout=full, stderr=subprocess.PIPE, text=True)
        one_line("full disk", done)
    done = run(generator, "--help")
    check("help", done.returncode == 0 and "generate" in done.stdout, f"exit status {done.returncode}")


def other_files(generator, case, scratch):
    """Links and pipes among the schemas or in the folder for the code."""
    schemas = scratch / "schemas"
    shutil.copytree(case / "schemas", schemas)
    for name in "ab":
        (schemas / "rpc" / name).symlink_to(".")
    one_line("links to a folder", run(generator, "dump", schemas))
    for name in "ab":
        (schemas / "rpc" / name).unlink()
    for name in ("rpc/Pipe.json", "names.json"):
        (schemas / name).unlink(missing_ok=True)
        os.mkfifo(schemas / name)
        one_line("pipe as schema", run(generator, "dump", schemas))
        (schemas / name).unlink()

    out = make(scratch / "out")
    os.mkfifo(out / "pipe")
    os.mkfifo(out / "index.c")
    done = run(generator, "generate", case / "schemas", out)
    check("pipe beside", done.returncode == 0, f"exit status {done.returncode}: {done.stderr}")
    check("pipe beside", (out / "pipe").exists(), "it was removed")
    check("pipe in the place of a file", (out / "index.c").is_file(), "no file")


def long_names(generator, scratch):
    """A name of 20,000 capitals is an error, and neither it nor a long "entityType" takes long."""
    file = make(scratch / "schemas" / "data") / "Thing.json"
    for name, entity in ("A" * 20000, "topicName"), ("Id", "A" * 20000):
        fields = [{"name": name, "type": "int16", "versions": "0+", "entityType": entity}]
        file.write_text(json.dumps({"type": "data", "name": "Thing", "validVersions": "0", "fields": fields}))
        done = run(generator, "dump", scratch / "schemas")
        check("long names", done.returncode == (len(name) > 200), f"exit status {done.returncode}")
        check("long names", len(name) < 200 or "Thing.json:1: error: invalid name" in done.stderr, done.stderr)


def main():
    arguments = [argument for argument in sys.argv[1:] if argument != "--update"]
    if len(arguments) != 1:
        sys.exit(__doc__)
    generator = pathlib.Path(arguments[0]).resolve()
    update = "--update" in sys.argv
    cases = sorted((HERE / "golden").iterdir())
    first = HERE / "golden" / "names"
    bad_cases = sorted((HERE / "bad").iterdir())
    warning_cases = sorted((HERE / "warnings").iterdir())
    with tempfile.TemporaryDirectory() as folder:
        scratch = pathlib.Path(folder)
        for case in cases:
            golden(generator, case, make(scratch / "golden"), update)
        for case in bad_cases:
            bad(generator, case, make(scratch / "bad"), update)
        for case in warning_cases:
            warnings(generator, case, make(scratch / "warnings"), update)
        again_and_elsewhere(generator, first, make(scratch / "again and elsewhere"))
        calls(generator, first, make(scratch / "calls"))
        other_files(generator, first, make(scratch / "other files"))
        long_names(generator, make(scratch / "long names"))
    print(f"{len(cases)} golden, {len(bad_cases)} bad, {len(warning_cases)} warnings: {len(failures)} failures")
    sys.exit(1 if failures else 0)


main()
