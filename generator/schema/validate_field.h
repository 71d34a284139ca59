/* validate_field.h
 * The rules about one field
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_VALIDATE_FIELD_H
#define KAFKA_GEN_VALIDATE_FIELD_H

#include "model/model.h"

/** The fields of a message or of one of its structs. */
typedef struct {
    diag *diag;
    const message *message;
    const GPtrArray *fields;
    versions present;                   /* of the message or struct */
    const char *where;                  /* for diag_error */
} scope;

/** All rules about one field; in an overlay, those that concern its bytes. */
void validate_field(const scope *s, const field *f);

#endif
