"""Assembles a small Java class, so that neither the build nor the user needs a Java compiler (JVMS, chapter 4).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

HEADER = struct.pack('>IHH', 0xCAFEBABE, 0, 49)  # the last version that needs no stack maps

# Tags in the constant pool
UTF8 = b'\x01'
CLASS = b'\x07'
METHOD = b'\x0a'
NAME_AND_TYPE = b'\x0c'

# Access flags
PUBLIC = b'\0\x01'
PUBLIC_STATIC = b'\0\x09'

# Opcodes
ALOAD_0 = b'\x2a'
ALOAD_1 = b'\x2b'
ALOAD_3 = b'\x2d'
DUP = b'\x59'
ARETURN = b'\xb0'
RETURN = b'\xb1'
INVOKEVIRTUAL = b'\xb6'
INVOKESPECIAL = b'\xb7'
INVOKESTATIC = b'\xb8'
NEW = b'\xbb'

CATCH_ANY = 0
MAX_STACK = 2
MAX_LOCALS = 4
OBJECT = 'java/lang/Object'


def table(*entries: bytes) -> bytes:
    """Return the entries with their count before them."""
    return len(entries).to_bytes(2) + b''.join(entries)


class ClassFile:
    def __init__(self, name: str) -> None:
        self.name = name
        self._constants: list[bytes] = []
        self._fields: list[bytes] = []
        self._methods: list[bytes] = []
        self.this = self._class(name)
        self._parent = self._class(OBJECT)

    def _constant(self, content: bytes) -> bytes:
        """Add an entry to the constant pool, and return its index, which counts from 1."""
        self._constants.append(content)
        return len(self._constants).to_bytes(2)

    def _text(self, text: str) -> bytes:
        return self._constant(UTF8 + len(text).to_bytes(2) + text.encode())

    def _class(self, name: str) -> bytes:
        return self._constant(CLASS + self._text(name))

    def call(self, opcode: bytes, owner: str, name: str, descriptor: str = '()V') -> bytes:
        """Return the instruction with which this class calls a method of the class `owner`."""
        member = self._constant(NAME_AND_TYPE + self._text(name) + self._text(descriptor))
        return opcode + self._constant(METHOD + self._class(owner) + member)

    def add_field(self, access: bytes, name: str, descriptor: str) -> None:
        attributes = table()
        self._fields.append(access + self._text(name) + self._text(descriptor) + attributes)

    def add_method(self, access: bytes, name: str, descriptor: str, code: bytes, handler: bytes = b'') -> None:
        """Add a method with the instructions `code`. Those in `handler` run if it throws anything."""
        exceptions = table()
        if handler:  # the entry has the start and end of the guarded code, and the start of the handler
            exceptions = table(struct.pack('>4H', 0, len(code), len(code), CATCH_ANY))
        instructions = code + handler
        sizes = struct.pack('>HHI', MAX_STACK, MAX_LOCALS, len(instructions))
        inner_attributes = table()
        body = sizes + instructions + exceptions + inner_attributes
        attribute = self._text('Code') + len(body).to_bytes(4) + body
        self._methods.append(access + self._text(name) + self._text(descriptor) + table(attribute))

    def encode(self) -> bytes:
        # The format defines the count of the constant pool as the number of its entries plus 1.
        constants = (len(self._constants) + 1).to_bytes(2) + b''.join(self._constants)
        interfaces = table()
        members = table(*self._fields) + table(*self._methods)
        attributes = table()
        return HEADER + constants + PUBLIC + self.this + self._parent + interfaces + members + attributes
