/* parse.h
 * JSON schemas to messages, types not yet tied
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_PARSE_H
#define KAFKA_GEN_PARSE_H

#include "model/model.h"

/** Where a schema comes from decides how much is tolerated. */
typedef enum {
    ORIGIN_OWN,                         /* schemas/: nothing */
    ORIGIN_RELEASE,                     /* a jar of Apache's: a key repeated with its value, data without a "type" */
    ORIGIN_OVERLAY                      /* any Kafka's: also unknown keys, and all that Kafka's own reader accepts */
} schema_origin;

/**
 * Reads one schema. Errors name it as `file`; `folder` becomes message.folder. NULL after errors, of which as many as
 * possible are noted. "validVersions": "none" is no error. "headerVersions" are sorted, but not checked for gaps.
 * A field's "versions" default to its "taggedVersions".
 */
message *parse_message(diag *d, const char *file, const char *folder, const char *text, gsize length,
                       schema_origin origin);

/**
 * Reads all schemas in the folders data, embedded, legacy, records and rpc of `schemas_dir`, in that order and by file
 * name. Messages with errors or without valid versions are left out. NULL with `error` set if a file can't be read.
 */
model *parse_schemas(diag *d, const char *schemas_dir, GError **error);

#endif
