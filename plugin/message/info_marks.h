/* info_marks.h
 * Where each part of an Info text begins, and what it says
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_INFO_MARKS_H
#define KAFKA_MESSAGE_INFO_MARKS_H

#include <epan/wmem_scopes.h>

#include "types/line.h"

/*
 * The kind of a part is the name of its role under "info" in schemas/names.json, such as "group_id", or one of these.
 */
#define KAFKA_MARK_TITLE      "title"      /* what the message is, if its API does not say so */
#define KAFKA_MARK_UNDECODED  "undecoded"  /* why the message was not decoded completely */
#define KAFKA_MARK_ERROR_CODE "error_code" /* only its name */
#define KAFKA_MARK_PLACES     "places"     /* topics and partitions, or whatever else an error applies to */
#define KAFKA_MARK_PARTITION  "partition"  /* the name of one that has no error and is not part of an assignment */
#define KAFKA_MARK_CONTENT    "content"    /* the records, the offset or the state of that partition */
#define KAFKA_MARK_NOTE       "note"       /* the same for the partition with an error that ends the previous part */
#define KAFKA_MARK_QUORUM     "quorum"     /* the leader of the quorum and its epoch, which a response mentions */
#define KAFKA_MARK_REMARK     "remark"     /* a step of SASL, or the first fields of a message without roles */
#define KAFKA_MARK_COUNT      "count"      /* of entries, or of what is left out */
#define KAFKA_MARK_SEPARATOR  "separator"  /* What follows is about another entry, or has another error. */
#define KAFKA_MARK_SUCCESSES  "successes"  /* What follows has no error. */
#define KAFKA_MARK_CUT        "cut"        /* what remains of the last part of a text that was too long */

/** A part includes the space or comma before it, and ends at the next mark. It may be empty. */
typedef struct {
    size_t start; /* in the line */
    const char *kind;
    int64_t number; /* the error code, or the value of the first field with the role; otherwise 0 */
} kafka_info_mark;

/** Begins a part at the end of the line. `marks` is an array of kafka_info_mark, or NULL if nobody wants them. */
static inline void
kafka_mark_info_part(wmem_array_t *marks, const kafka_line *line, const char *kind, int64_t number)
{
    if (G_UNLIKELY(marks)) {
        kafka_info_mark mark = { line->length, kind, number };
        wmem_array_append_one(marks, mark);
    }
}

/** Adjusts the marks to a line that was cut and ends with an ellipsis. The parts after the cut become empty. */
void kafka_cut_marks(wmem_array_t *marks, const kafka_line *line);

#endif
