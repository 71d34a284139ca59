"""The imports that Confluent's registry has built in, and therefore never returns.

Field names and numbers are those of Google's well-known types (protobuf.dev), Google's common types (googleapis) and
Confluent's protobuf-types, as in the packages protobuf 7.37, googleapis-common-protos 1.76 and confluent-kafka 2.16.
Files that only describe schemas or define options are left out.

SPDX-License-Identifier: GPL-2.0-or-later
"""


def message(name: str, fields: str) -> str:
    """Return the definition of a message. `fields` is a list such as 'int64 seconds, int32 nanos', numbered from 1."""
    declarations = fields.split(', ') if fields else []
    body = ''.join(f'{declaration} = {number}; ' for number, declaration in enumerate(declarations, 1))
    return f'message {name} {{ {body}}}'


def enum(name: str, values: str) -> str:
    """Return the definition of an enum. `values` is a list such as 'DAY WEEK', numbered from 0."""
    body = ''.join(f'{value} = {number}; ' for number, value in enumerate(values.split()))
    return f'enum {name} {{ {body}}}'


def file_text(path: str, definitions: str) -> str:
    """Return a whole .proto file, whose package is named after its folder."""
    folder, _, _ = path.rpartition('/')
    package = folder.replace('/', '.')
    return f'syntax = "proto3";\npackage {package};\n\n{definitions}\n'


WRAPPED = 'Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32', 'Bool', 'String', 'Bytes'
DEFINITIONS = {
    'confluent/type/decimal': message('Decimal', 'bytes value, uint32 precision, int32 scale'),
    'confluent/type/variant': message('Variant', 'bytes metadata, bytes value'),
    'confluent/types/decimal': 'import "confluent/type/decimal.proto";',  # its other name in the Python client
    'google/protobuf/any': message('Any', 'string type_url, bytes value'),
    'google/protobuf/duration': message('Duration', 'int64 seconds, int32 nanos'),
    'google/protobuf/empty': message('Empty', ''),
    'google/protobuf/field_mask': message('FieldMask', 'repeated string paths'),
    'google/protobuf/source_context': message('SourceContext', 'string file_name'),
    'google/protobuf/struct': """message Struct { map<string, Value> fields = 1; }
message Value {
  oneof kind {
    NullValue null_value = 1;
    double number_value = 2;
    string string_value = 3;
    bool bool_value = 4;
    Struct struct_value = 5;
    ListValue list_value = 6;
  }
}
enum NullValue { NULL_VALUE = 0; }
message ListValue { repeated Value values = 1; }""",
    'google/protobuf/timestamp': message('Timestamp', 'int64 seconds, int32 nanos'),
    'google/protobuf/wrappers': '\n'.join(message(f'{name}Value', f'{name.lower()} value') for name in WRAPPED),
    'google/type/calendar_period': enum(
        'CalendarPeriod', 'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR'
    ),
    'google/type/color': 'import "google/protobuf/wrappers.proto";'
    + message('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha'),
    'google/type/date': message('Date', 'int32 year, int32 month, int32 day'),
    'google/type/datetime': """import "google/protobuf/duration.proto";
message DateTime {
  int32 year = 1; int32 month = 2; int32 day = 3;
  int32 hours = 4; int32 minutes = 5; int32 seconds = 6; int32 nanos = 7;
  oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
}
message TimeZone { string id = 1; string version = 2; }""",
    'google/type/dayofweek': enum(
        'DayOfWeek', 'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY'
    ),
    'google/type/decimal': message('Decimal', 'string value'),
    'google/type/expr': message('Expr', 'string expression, string title, string description, string location'),
    'google/type/fraction': message('Fraction', 'int64 numerator, int64 denominator'),
    'google/type/interval': 'import "google/protobuf/timestamp.proto";'
    + message('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time'),
    'google/type/latlng': message('LatLng', 'double latitude, double longitude'),
    'google/type/localized_text': message('LocalizedText', 'string text, string language_code'),
    'google/type/money': message('Money', 'string currency_code, int64 units, int32 nanos'),
    'google/type/month': enum(
        'Month',
        'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
    ),
    'google/type/phone_number': """message PhoneNumber {
  message ShortCode { string region_code = 1; string number = 2; }
  oneof kind { string e164_number = 1; ShortCode short_code = 2; }
  string extension = 3;
}""",
    'google/type/postal_address': message(
        'PostalAddress',
        'int32 revision, string region_code, string language_code, string postal_code, string sorting_code, '
        'string administrative_area, string locality, string sublocality, repeated string address_lines, '
        'repeated string recipients, string organization',
    ),
    'google/type/quaternion': message('Quaternion', 'double x, double y, double z, double w'),
    'google/type/timeofday': message('TimeOfDay', 'int32 hours, int32 minutes, int32 seconds, int32 nanos'),
}

# The text of each file, by the name under which it is imported
BUILTINS = {f'{path}.proto': file_text(path, definitions) for path, definitions in DEFINITIONS.items()}
