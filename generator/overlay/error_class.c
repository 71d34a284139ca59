/* error_class.c
 * Reads the error codes in Errors.class, by chapters 4.4 and 6 of the Java Virtual Machine Specification
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "error_class.h"

#define POOL_OFFSET 8

enum {
    TAG_UTF8 = 1,
    TAG_LONG = 5,
    TAG_DOUBLE = 6,
    TAG_STRING = 8
};

enum {
    OP_ICONST_M1 = 0x02,
    OP_ICONST_0 = 0x03,
    OP_ICONST_5 = 0x08,
    OP_BIPUSH = 0x10,
    OP_SIPUSH = 0x11,
    OP_LDC = 0x12,
    OP_LDC_W = 0x13,
    OP_DUP = 0x59,
    OP_NEW = 0xbb
};

typedef struct {
    const source_file *file;
    gsize at; /* may be after the end, where all bytes read as 0 */
} class_reader;

static unsigned
take(class_reader *r, unsigned size)
{
    unsigned value = 0;

    for (; size > 0; size--, r->at++)
        value = value << 8 | (r->at < r->file->length ? (guint8)r->file->text[r->at] : 0);
    return value;
}

/* Stores the offset of each entry of the constant pool at its index. */
static void
read_pool(class_reader *r, gsize *pool)
{
    static const guint8 sizes[256] = { [3] = 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, [15] = 3, 2, 4, 4, 2, 2 }; /* by tag */

    for (unsigned count = take(r, 2), i = 1; i < count; i++) {
        pool[i] = r->at;
        unsigned tag = take(r, 1);
        unsigned size = tag == TAG_UTF8 ? take(r, 2) : sizes[tag];
        r->at += size;
        i += tag == TAG_LONG || tag == TAG_DOUBLE;
    }
}

static bool
take_number(class_reader *r, int *number)
{
    int op = (int)take(r, 1);

    *number = op == OP_BIPUSH ? (gint8)take(r, 1) : op == OP_SIPUSH ? (gint16)take(r, 2) : op - OP_ICONST_0;
    return r->at <= r->file->length &&
           (op == OP_BIPUSH || op == OP_SIPUSH || (op >= OP_ICONST_M1 && op <= OP_ICONST_5));
}

/* javac creates a constant with new and dup, and then loads its name, its ordinal and its first argument. */
static void
add_constant(GString *source, class_reader r, const gsize *pool)
{
    int ordinal, code;

    if (take(&r, 1) != OP_NEW || take(&r, 2) == 0 || take(&r, 1) != OP_DUP)
        return;

    unsigned load = take(&r, 1);
    class_reader name = { r.file, pool[take(&r, load == OP_LDC ? 1 : 2)] };
    if ((load != OP_LDC && load != OP_LDC_W) || take(&name, 1) != TAG_STRING || !take_number(&r, &ordinal) ||
        !take_number(&r, &code))
        return;
    name.at = pool[take(&name, 2)];

    unsigned tag = take(&name, 1), length = take(&name, 2);
    if (tag == TAG_UTF8 && name.at + length <= r.file->length)
        g_string_append_printf(source, "%.*s(%d,\n", (int)length, r.file->text + name.at, code);
}

char *
error_class_source(const source_file *file)
{
    gsize *pool = g_new0(gsize, G_MAXUINT16 + 1);
    GString *source = g_string_new(NULL);
    class_reader r = { file, POOL_OFFSET };

    for (read_pool(&r, pool); r.at < file->length && source->len < SOURCE_MAX_SIZE; r.at++)
        add_constant(source, r, pool);
    g_free(pool);
    return g_string_free(source, FALSE);
}
