"""Assembles a small Java class, so that neither the build nor the user needs a Java compiler (JVMS, chapter 4).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

HEADER = struct.pack('>IHH', 0xCAFEBABE, 0, 49)  # the last version that needs no stack maps
UTF8, CLASS, METHOD, NAME_AND_TYPE = b'\x01', b'\x07', b'\x0a', b'\x0c'  # kinds of constants
PUBLIC, PUBLIC_STATIC = b'\0\x01', b'\0\x09'
ALOAD_0, ALOAD_1, ALOAD_3, DUP, ARETURN, RETURN = b'\x2a', b'\x2b', b'\x2d', b'\x59', b'\xb0', b'\xb1'
INVOKEVIRTUAL, INVOKESPECIAL, INVOKESTATIC, NEW = b'\xb6', b'\xb7', b'\xb8', b'\xbb'
MAX_STACK, MAX_LOCALS = 2, 4
OBJECT = 'java/lang/Object'


def table(*entries: bytes) -> bytes:
    return len(entries).to_bytes(2) + b''.join(entries)


class ClassFile:
    def __init__(self, name: str) -> None:
        self.name = name
        self._constants: list[bytes] = []
        self._fields: list[bytes] = []
        self._methods: list[bytes] = []
        self.this, self._parent = self._class(name), self._class(OBJECT)

    def _constant(self, content: bytes) -> bytes:
        self._constants.append(content)
        return len(self._constants).to_bytes(2)

    def _text(self, text: str) -> bytes:
        return self._constant(UTF8 + len(text).to_bytes(2) + text.encode())

    def _class(self, name: str) -> bytes:
        return self._constant(CLASS + self._text(name))

    def call(self, opcode: bytes, owner: str, name: str, descriptor: str = '()V') -> bytes:
        member = self._constant(NAME_AND_TYPE + self._text(name) + self._text(descriptor))
        return opcode + self._constant(METHOD + self._class(owner) + member)

    def add_field(self, access: bytes, name: str, descriptor: str) -> None:
        self._fields.append(access + self._text(name) + self._text(descriptor) + table())

    def add_method(self, access: bytes, name: str, descriptor: str, code: bytes, handler: bytes = b'') -> None:
        """`handler` catches whatever `code` throws."""
        handlers = table(struct.pack('>4H', 0, len(code), len(code), 0)) if handler else table()
        body = struct.pack('>HHI', MAX_STACK, MAX_LOCALS, len(code + handler)) + code + handler + handlers + table()
        attribute = self._text('Code') + len(body).to_bytes(4) + body
        self._methods.append(access + self._text(name) + self._text(descriptor) + table(attribute))

    def encode(self) -> bytes:
        constants = (len(self._constants) + 1).to_bytes(2) + b''.join(self._constants)
        members = table(*self._fields) + table(*self._methods)
        return HEADER + constants + PUBLIC + self.this + self._parent + table() + members + table()
