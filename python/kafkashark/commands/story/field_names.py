"""The names of fields that a story treats specially, in whichever API they occur.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

NO_TOPIC_ID = 'A' * 22  # the UUID zero, in Base64
NO_BYTES = '0 bytes'  # `-z kafka,outlines` prints only the size of a field of bytes.

# These are left out: bookkeeping of the protocol, what the story's heading or a row's counts, times and sizes say,
# and what another field repeats. The plugin has left out the sessions and epochs of a Fetch already.
SKIPPED = re.compile(
    r'@\w+|apiKeys|\w*Features\w*|clientSoftware\w+|authBytes|shareSessionEpoch|\w*LeaderEpoch|nodeId|rack'
    r'|\w*[aA]uthorizedOperations|assignments|forgottenTopicsData|metrics|clientInstanceId|subscriptionId'
    r'|acceptedCompressionTypes|telemetryMaxBytes|deltaTemporality|protocolType|isInternal|controllerId|userData'
    r'|abortedTransactions|partitionIndexes|offlineReplicas|groupId|transactionalId|ownedPartitions|version|protocol'
    r'|member_id|synonyms|leader|currentLeader|lastOffset|batchIndex|logAppendTimeMs|_unknownTaggedFields'
)
# These are left out of requests, in which a client only repeats what it has received or what the response names.
SKIPPED_IN_REQUESTS = re.compile(r'member(Id|Epoch)|generationId\w*|topicPartitions|protocolName|logStartOffset')
# Beside an error code, only these are kept. The others have default values.
KEPT_WITH_ERRORS = {'errorMessage', 'acknowledgeErrorMessage', 'recordErrors', 'leaderId'}
# The first of these in a struct distinguishes it from the other elements of its list.
LABELS = 'key', 'nodeId', 'resourceName', 'name', 'entityName'
# An empty list whose name ends in one of these is shown as `nothing`. Other empty lists become ''.
LISTS_OF_PARTITIONS = 'topicPartitions', 'assignedPartitions', 'Tasks'
# The group protocols have different names for a member's partitions, and a story uses one.
RENAMED = {'assignedPartitions': 'assignment', 'topicPartitions': 'assignment'}
# A request with one of these values has a row of its own.
PURPOSES: dict[str, dict[object, str]] = {
    'committed': {False: 'abort'},
    'memberEpoch': {'JOIN_GROUP': 'join', 'LEAVE_GROUP': 'leave', 'LEAVE_GROUP_STATIC_MEMBER': 'leave'},
}

# These are written as first→last.
COUNTER = re.compile(r'\w*(Offset|Watermark|Sequence)|offset|producerEpoch|generationId|memberEpoch')
# A field that always has one of these values is left out, unless it is MEANINGFUL.
EMPTY_VALUES = {'', 0, -1, 2**31 - 1, 2**63 - 1, 'NONE', 'CONSUMER', 'GROUP', NO_BYTES, NO_TOPIC_ID}
MEANINGFUL = re.compile(
    r'acks|leaderId|committed|compression|baseSequence|config .*'
    r'|(committed|fetch|base|earliest|latest|timed|config)Offset'
)
# These identifiers are shown only if they change.
OPAQUE = {'clusterId', 'topicId', 'memberId', 'metadata', 'committedMetadata'}
# A change of these is routine, and gets no row.
NO_CHANGE_ROW = re.compile(
    r'reason|timeoutMs|name|members?(Id)?|keyType|coordinatorKeys|allowAuto\w+|\w*[mM]e(tadata|ssage)'
)
# These are shown once for all APIs.
SHARED = {'producerId', 'producerEpoch', 'groupInstanceId', 'protocolName', 'rackId'}
# Each of these is shown only if it differs from the field that it maps to.
USUALLY_EQUAL = {'lastStableOffset': 'highWatermark'}
# A constant field of requests normally moves to the line `Settings`. These stay in their row.
NEVER_SETTINGS = {'subscription', 'subscribedTopicNames', 'subscribedTopicRegex', 'reason', 'committed', 'topicNames'}
