"""fetch-schemas reads the .proto files that protoc accepts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.commands.fetch_schemas.proto_parser import ProtoFile


def test_the_name_of_a_type_may_be_wrapped_at_a_dot():
    [message] = ProtoFile('message M { shop.\n Item a = 1; repeated .shop\n .Item b = 2; }').root.nested
    assert [(field.label, field.type) for field in message.fields] == [('', 'shop.Item'), ('repeated', '.shop.Item')]
