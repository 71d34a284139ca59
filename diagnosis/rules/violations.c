/* violations.c
 * The rules of the protocol, and the violations in a message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "violations.h"

#define MAX_VIOLATIONS 32 /* of a message */

/* Kafka's releases differ in which of these they return for a bad batch. */
#define BAD_BATCH "INVALID_RECORD CORRUPT_MESSAGE UNKNOWN_SERVER_ERROR"

/* clang-format off */
DIAG_OFF_CLANG(missing-field-initializers) /* most rules are for the sender to mend, which is 0 */
/* clang-format on */

/* The comments name the classes of Kafka that enforce the rules below them. */
const kafka_rule kafka_rules[KAFKA_RULES] = {
    /* NetworkClient, AbstractResponse.parseResponse */
    [KAFKA_RULE_ORDER] = { KAFKA_CLOSES, "",
                           "A broker must answer the requests of a connection in the order in which they were sent. "
                           "The Java client fails on any other order." },
    [KAFKA_RULE_CORRELATION_ID] = { KAFKA_CLOSES, "",
                                    "A response must repeat the correlation ID of its request. The Java client fails "
                                    "on any other ID, and librdkafka waits until the request times out." },
    [KAFKA_RULE_NO_RESPONSE] = { KAFKA_CLOSES, "",
                                 "A broker must not answer a Produce request with acks=0. The Java client takes such a "
                                 "response for that of its next request, and fails." },
    /* SaslServerAuthenticator.handleKafkaRequest */
    [KAFKA_RULE_LOGIN] = { KAFKA_CLOSES, "",
                           "On a SASL listener, only ApiVersions may precede the login. Kafka closes the connection "
                           "at any other request." },
    /* NetworkReceive.readFrom */
    [KAFKA_RULE_SIZE] = { KAFKA_CLOSES, "",
                          "The size of a message must count only the bytes after the size field. The receiver waits "
                          "for the missing bytes, or takes them from the next message." },
    /* RequestContext.parseRequest, and the generated readers */
    [KAFKA_RULE_OFFERED_VERSION] = { KAFKA_CLOSES, "UNSUPPORTED_VERSION",
                                     "A client may use only the APIs and versions in the broker's ApiVersions "
                                     "response. Kafka closes the connection at one that it does not support." },
    [KAFKA_RULE_HEADER_VERSION] = { KAFKA_CLOSES, "",
                                    "The header has tagged fields exactly if the version of the message is flexible "
                                    "(KIP-482), except that an ApiVersions response never has them in its header." },
    [KAFKA_RULE_SCHEMA] = { KAFKA_MISREADS, "",
                            "A message must match the schema of its API version. Kafka closes the connection at a "
                            "request that it cannot parse, and acts on the wrong values of one that it misreads. It "
                            "accepts any negative length as null." },
    [KAFKA_RULE_UNREADABLE] = { KAFKA_CLOSES, "",
                                "A message must match the schema of its API version. Kafka and the Java client cannot "
                                "parse this one." },
    [KAFKA_RULE_BODY_VERSION] = { KAFKA_MISREADS, "",
                                  "A message must have the version that the request's header names. Kafka and the Java "
                                  "client read it in that version, act on the wrong values that result, and ignore "
                                  "the bytes that are left." },
    [KAFKA_RULE_UNREADABLE_VERSION] = { KAFKA_CLOSES, "",
                                        "A message must have the version that the request's header names. In that "
                                        "version, this one has null in a field that is not nullable, so Kafka and the "
                                        "Java client cannot parse it." },
    [KAFKA_RULE_COMPACT_LENGTH] = { KAFKA_CLOSES, "",
                                    "In a flexible version, the count of an array and the length of a string or of "
                                    "bytes are written as N + 1, because 0 means null (KIP-482). The receiver misreads "
                                    "all that follows." },
    [KAFKA_RULE_LENGTH_TYPE] = { KAFKA_CLOSES, "",
                                 "In a flexible version, the count of an array and the length of a string or of bytes "
                                 "are an unsigned varint of N + 1 (KIP-482). In other versions, a string has an int16 "
                                 "length, and the others have an int32. The receiver misreads all that follows." },
    [KAFKA_RULE_CLIENT_ID] = { KAFKA_CLOSES, "",
                               "The client ID in a request header has an int16 length, also in a flexible version. "
                               "The broker misreads all that follows." },
    [KAFKA_RULE_TAG_COUNT] = { KAFKA_CLOSES, "",
                               "In a flexible version, every struct ends with the count of its tagged fields, even if "
                               "that is 0 (KIP-482). This includes the elements of arrays, and the structs in tagged "
                               "fields. Kafka and the Java client take the next byte for the count." },
    [KAFKA_RULE_TAG_SIZE] = { KAFKA_TOLERATES, "",
                              "The size of a tagged field must be that of its content. Kafka accepts a wrong size if "
                              "it knows the tag, but a receiver that does not know the tag misreads all that "
                              "follows." },
    [KAFKA_RULE_TAG_ORDER] = { KAFKA_TOLERATES, "",
                               "The tags of a struct must ascend (KIP-482). Kafka accepts them in any order, and uses "
                               "the last value of a repeated tag." },
    [KAFKA_RULE_MARKER] = { KAFKA_CLOSES, "",
                            "A nullable struct begins with a marker byte, which is -1 for null and 1 otherwise "
                            "(KIP-893). Kafka and the Java client expect the fields of the struct after any byte that "
                            "is not negative." },
    [KAFKA_RULE_ODD_MARKER] = { KAFKA_TOLERATES, "",
                                "The marker of a nullable struct must be -1 for null and 1 otherwise (KIP-893). Kafka "
                                "accepts any negative marker as null, and any other as a struct that is present." },
    [KAFKA_RULE_ODD_NULL] = { KAFKA_TOLERATES, "",
                              "The length of a null must be -1. Kafka accepts any negative length as null." },
    /* ApiVersionsResponse.parse */
    [KAFKA_RULE_REFUSAL] = { KAFKA_TOLERATES, "",
                             "A broker must refuse a version of ApiVersions with a response of v0 (KIP-511). The "
                             "Java client reads the error code of another one, but a client that expects v0, such as "
                             "franz-go, fails on it and cannot connect." },
    [KAFKA_RULE_NULL] = { KAFKA_CLOSES, "",
                          "Only a field that is nullable in this version may be null; send an empty value instead. "
                          "Kafka and the Java client cannot parse such a message." },
    /* the generated readers */
    [KAFKA_RULE_STRING_LENGTH] = { KAFKA_CLOSES, "",
                                   "A string may have at most 32,767 bytes, also in a flexible version. Kafka and the "
                                   "Java client cannot parse a message with a longer one.",
                                   .of_request = KAFKA_APPLICATION },
    [KAFKA_RULE_TAG_VERSION] = { KAFKA_CLOSES, "",
                                 "A tagged field may be sent only in the versions that have it. Kafka and the Java "
                                 "client skip a tag that they do not know, but cannot parse a message with a known tag "
                                 "in another version." },
    [KAFKA_RULE_TRAILING_BYTES] = { KAFKA_TOLERATES, "",
                                    "Nothing should follow the last field of a message, or the batch of a partition. "
                                    "Kafka and the Java client ignore these bytes." },
    /* ApiVersionsRequest.isValid, Topic.validate, ReplicaManager.isValidRequiredAcks */
    [KAFKA_RULE_SOFTWARE_NAME] = { KAFKA_REJECTS, "INVALID_REQUEST",
                                   "The name and version of the client's software must consist of ASCII letters, "
                                   "digits, '.' and '-', and begin and end with a letter or digit (KIP-511)." },
    [KAFKA_RULE_TOPIC_NAME] = { KAFKA_REJECTS, "INVALID_TOPIC_EXCEPTION UNKNOWN_TOPIC_OR_PARTITION missing_topic",
                                "A topic name must consist of 1 to 249 ASCII letters, digits, '.', '_' and '-', and "
                                "must not be \".\" or \"..\".",
                                .of_request = KAFKA_APPLICATION },
    [KAFKA_RULE_INTERNAL_TOPIC] = { KAFKA_REJECTS, "INVALID_TOPIC_EXCEPTION",
                                    "Only the coordinators may write to Kafka's internal topics.",
                                    .of_request = KAFKA_APPLICATION },
    [KAFKA_RULE_ACKS] = { KAFKA_REJECTS, "INVALID_REQUIRED_ACKS", "Acks must be -1, 0 or 1.",
                          .of_request = KAFKA_APPLICATION },
    /* CreateAclsRequest.validate, and the same in the other messages with ACLs */
    [KAFKA_RULE_ACL] = { KAFKA_CLOSES, "",
                         "The resource type, pattern type, operation and permission type of an ACL or of a filter must "
                         "not be 0, which means UNKNOWN; a filter uses ANY instead. Kafka and the Java client cannot "
                         "parse such a message." },
    /* ConsumerProtocol.deserializeSubscription */
    [KAFKA_RULE_SUBSCRIPTION] = { KAFKA_TOLERATES, "",
                                  "The metadata of a group member must have all fields of the version that it names. "
                                  "The broker does not read it, so a group with only this library may work. A Java "
                                  "member fails on it whenever it leads the group.",
                                  .of_response = KAFKA_MEMBER },
    /* ProduceRequest.validateRecords, ByteBufferLogInputStream */
    [KAFKA_RULE_ONE_BATCH] = { KAFKA_REJECTS, BAD_BATCH,
                               "From v3 on, a Produce request must have exactly one record batch for each partition." },
    [KAFKA_RULE_AFTER_BATCH] = { KAFKA_REJECTS, BAD_BATCH,
                                 "Nothing should follow the batch of a partition. Kafka reads such bytes as the header "
                                 "of a second batch, and rejects the partition if its length or format is invalid." },
    [KAFKA_RULE_BATCH_LENGTH] = { KAFKA_REJECTS, BAD_BATCH,
                                  "The length of a batch must count the bytes after the length field, and a produced "
                                  "batch must be complete.",
                                  .of_response = KAFKA_DISK },
    /* FetchCollector.handleInitializeSuccess */
    [KAFKA_RULE_WHOLE_BATCH] = { KAFKA_REJECTS, "",
                                 "From Fetch v3 on, the records that a consumer gets for a partition must be empty or "
                                 "begin with a whole batch (KIP-74). The Java consumer fails on any others.",
                                 .of_response = KAFKA_DISK },
    [KAFKA_RULE_MAGIC] = { KAFKA_REJECTS, BAD_BATCH,
                           "The magic byte must name the message format 0, 1 or 2. A Produce request must have the "
                           "same format in all messages of a partition, and format 2 from v3 on.",
                           .of_response = KAFKA_DISK },
    /* UnifiedLog.analyzeAndValidateRecords, LogValidator, KafkaApis.handleProduceRequest */
    [KAFKA_RULE_BASE_OFFSET] = { KAFKA_REJECTS, BAD_BATCH,
                                 "The baseOffset of a produced batch must be 0, because the broker assigns offsets." },
    [KAFKA_RULE_RECORD_COUNT] = { KAFKA_REJECTS, BAD_BATCH,
                                  "A produced batch must have at least one record, and its lastOffsetDelta must be "
                                  "the number of records minus 1." },
    [KAFKA_RULE_CONTROL] = { KAFKA_REJECTS, BAD_BATCH, "Only a broker may write a control batch." },
    [KAFKA_RULE_TIMESTAMP_TYPE] = { KAFKA_REJECTS, "INVALID_TIMESTAMP",
                                    "A produced batch must have the timestamp type CreateTime. Kafka rejects another "
                                    "type if the topic has message.timestamp.type=LogAppendTime, and otherwise "
                                    "accepts the batch and replaces its type." },
    [KAFKA_RULE_PRODUCER] = { KAFKA_REJECTS, BAD_BATCH " TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
                              "A batch with a producer ID needs a sequence number. A transactional batch needs a "
                              "transactional ID in its request." },
    [KAFKA_RULE_TRANSACTION] = { KAFKA_REJECTS, "UNKNOWN_SERVER_ERROR",
                                 "A transactional batch needs a producer ID. Kafka accepts a batch without one, but "
                                 "rejects it if the topic's compression.type makes it rewrite the batch." },
    [KAFKA_RULE_COMPRESSION] = { KAFKA_REJECTS, BAD_BATCH " UNSUPPORTED_COMPRESSION_TYPE",
                                 "Records must be compressed with the codec that the batch names: gzip, snappy, lz4, "
                                 "or zstd, which needs message format 2 and Produce v7 (KIP-110).",
                                 .of_response = KAFKA_PRODUCER },
    /* Lz4BlockInputStream, Lz4BlockOutputStream.FLG */
    [KAFKA_RULE_LZ4_FRAME] = { KAFKA_REJECTS, BAD_BATCH,
                               "All records of a batch must be in one LZ4 frame with independent blocks. Kafka "
                               "rejects linked blocks, and does not read a second frame.",
                               .of_response = KAFKA_PRODUCER },
    [KAFKA_RULE_AFTER_LZ4] = { KAFKA_MISREADS, "",
                               "Nothing should follow the LZ4 frame of a batch. Kafka accepts such bytes, but a "
                               "consumer that reads them as another frame fails.",
                               .of_response = KAFKA_PRODUCER },
    [KAFKA_RULE_KEY] = { KAFKA_REJECTS, "INVALID_RECORD",
                         "Each record for a topic with cleanup.policy=compact must have a key. Kafka rejects the "
                         "whole batch otherwise.",
                         .of_request = KAFKA_APPLICATION, .of_response = KAFKA_APPLICATION },
    [KAFKA_RULE_CRC] = { KAFKA_REJECTS, BAD_BATCH,
                         "A batch must have the CRC-32C (Castagnoli) of its bytes from the attributes on. A message "
                         "of format 0 or 1 must have the CRC-32 of its bytes from the magic byte on." },
    /* UnifiedLog.analyzeAndValidateRecords, CompletedFetch.maybeEnsureValid */
    [KAFKA_RULE_DAMAGE] = { KAFKA_MISREADS, "",
                            "Kafka checks the CRC before it stores a batch, so this one has changed since. The Java "
                            "consumer fails at it, unless check.crcs is false.",
                            .of_response = KAFKA_DISK },
    /* DefaultRecordBatch.RecordIterator, DefaultRecord.readFrom */
    [KAFKA_RULE_RECORD_FORMAT] = { KAFKA_REJECTS, BAD_BATCH,
                                   "A batch must contain exactly as many records as it declares, and the fields of "
                                   "each record must fill its length exactly. Kafka rejects other records, but it "
                                   "accepts any negative length of a key or value as null.",
                                   .of_response = KAFKA_PRODUCER },
    /* AbstractLegacyRecordBatch.DeepRecordsIterator, LegacyRecord, LogValidator.validateRecord */
    [KAFKA_RULE_MESSAGE_FORMAT] = { KAFKA_REJECTS, BAD_BATCH,
                                    "The key and the value of a message of format 0 or 1 must lie within its size, and "
                                    "its timestamp must be at least -1. A compressed message must contain one or more "
                                    "whole, uncompressed messages of its own format, each with its CRC-32. In format "
                                    "1, its offset must be 0, or at least that of the last one in it.",
                                    .of_response = KAFKA_PRODUCER },
    /* CompletedFetch.nextFetchedRecord */
    [KAFKA_RULE_OFFSET_DELTAS] = { KAFKA_REJECTS, BAD_BATCH,
                                   "The offset deltas of a batch must ascend, from 0 up to its lastOffsetDelta. Kafka "
                                   "4.4 rejects other ones in a compressed batch that keeps its codec, and renumbers "
                                   "them if the topic has another codec. Otherwise it accepts and stores them, and the "
                                   "Java consumer skips each record whose offset it has passed.",
                                   .of_response = KAFKA_PRODUCER },
    [KAFKA_RULE_BATCH_ORDER] = { KAFKA_MISREADS, "",
                                 "The batches of a fetched partition must have ascending offsets that do not overlap. "
                                 "The Java consumer skips each record whose offset it has passed." },
    /* KafkaApis.handleFetchRequest, up to Kafka 3.9 */
    [KAFKA_RULE_FETCH_FORMAT] = { KAFKA_REJECTS, "",
                                  "A broker must convert records for an old consumer: message format 1 needs Fetch v2, "
                                  "and format 2 needs Fetch v4. A newer consumer can read this format." },
    [KAFKA_RULE_FETCH_ZSTD] = { KAFKA_TOLERATES, "",
                                "A consumer says with Fetch v10 that it can read zstd (KIP-110). Kafka refuses an "
                                "older Fetch only if the topic has compression.type=zstd, and otherwise passes on "
                                "what the producer has compressed. The Java consumer before 2.1 fails on it, but "
                                "other libraries may read it." },
};

/* clang-format off */
DIAG_ON_CLANG(missing-field-initializers)
/* clang-format on */

void
kafka_add_violation(kafka_message_summary *message, wmem_allocator_t *pool, kafka_rule_id rule,
                    const kafka_topic_row *topic, uint32_t at, const char *format, ...)
{
    kafka_violation **last = &message->violations;
    va_list arguments;

    for (unsigned count = 1; *last; last = &(*last)->next, count++)
        if (count == MAX_VIOLATIONS || ((*last)->rule == rule && (*last)->topic == topic))
            return;
    *last = wmem_new(pool, kafka_violation);
    va_start(arguments, format);
    **last = (kafka_violation){ NULL, rule, topic, at, wmem_strdup_vprintf(pool, format, arguments), format };
    va_end(arguments);
}
