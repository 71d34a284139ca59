"""Where passwords, keys and tokens can be: in the messages of some APIs, and in names. A test checks the list of APIs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

NAMES = frozenset(
    {
        'AlterConfigs',
        'AlterUserScramCredentials',
        'CreateDelegationToken',
        'CreateTopics',
        'DescribeConfigs',
        'DescribeDelegationToken',
        'Envelope',
        'ExpireDelegationToken',
        'FetchSnapshot',
        'IncrementalAlterConfigs',
        'RenewDelegationToken',
        'SaslAuthenticate',
        'StreamsGroupDescribe',
        'StreamsGroupHeartbeat',
    }
)
# Its records hold the dynamic configuration and the SCRAM credentials of a KRaft cluster.
METADATA_TOPIC = '__cluster_metadata'

# A member ID is a client ID followed by a UUID, which must stay to tell the members apart.
BEFORE_UUID = r'-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$'
# A secret that was configured as a user name, a client ID or another name. It is the only group that matches. The
# plugin has the same pattern in plugin/types/safe_text.c.
IN_NAME = re.compile(
    # in a connection string, a JAAS configuration or the query of a signed URL
    r'(?i:(?:access|account|api|private|secret)[._-]?key|secret|passw(?:or)?d|pwd|token|signature|\bsig)='
    rf"""(?:"([^"]+)|'([^']+)|([^;&\s"']+?)(?={BEFORE_UUID}|[;&\s"']|$))"""
    # the password in a URL
    r'|://[^/\s:]*:([^/\s]+)(?=@)'
    # a JSON Web Token, or an API secret of Confluent Cloud
    rf'|\b(?:eyJ(?=[\w.-]{{16}})|cflt(?=[\w+/]{{60}}))([\w.+/-]+?)(?={BEFORE_UUID}|[^\w.+/-]|$)',
    re.ASCII,
)
MARK = re.compile('=|://|eyJ|cflt')  # is in every match of IN_NAME, and much faster to look for


def secrets_in(name: str) -> list[str]:
    return [match[match.lastindex or 0] for match in IN_NAME.finditer(name)]


def concealed(name: str) -> str:
    """Return a name with an asterisk in place of each secret."""
    return IN_NAME.sub(lambda match: name[match.start() : match.start(match.lastindex or 0)] + '*', name)


def is_known(api: str | None) -> bool:
    """Return whether the plugin has named the API of a message. Any other message may hold anything."""
    return bool(api and re.fullmatch(r'(?!Unknown)[A-Za-z]+', api))
