"""The APIs whose messages can hold passwords, keys or tokens. A test compares this list with the schemas.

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


def is_known(api: str | None) -> bool:
    """Return whether the plugin has named the API of a message. Any other message may hold anything."""
    return bool(api and re.fullmatch(r'(?!Unknown)[A-Za-z]+', api))
