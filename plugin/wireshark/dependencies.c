/* dependencies.c
 * The frames that an export must keep with a frame
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "dependencies.h"

#include "compat.h"
#include "export_filter.h"
#include "passes.h"

/*
 * Wireshark 4.0 forgets a frame's dependencies after each dissection, and does not follow them from frame to frame, so
 * all are kept here. Later versions do both. Then only those of deferred messages are marked from here, whose frames
 * are out of reach. The others are kept for kafka_list_needed_frames(), if the program may export.
 */
#define WIRESHARK_FOLLOWS (KAFKA_WIRESHARK >= 402)

typedef struct {
    uint32_t frame;
    uint32_t next : 29; /* 0: none */
    uint32_t is_segment : 1;
    uint32_t is_only_listed : 1; /* Wireshark follows it itself, or it was found after the first pass */
    uint32_t is_taken : 1;       /* see kafka_take_needed_frames() */
} need;

#define GROWTH_STEP 256 /* frames */

static GArray *needs;      /* lists; the index 0 is unused. NULL: there are none */
static GArray *first_need; /* uint32_t, by frame */
static uint32_t completed; /* the last frame of the first pass so far */
static bool has_late_needs;

/* A message asks for each of its topics whether a need is kept already, so the list of its frame gets an index. */
static GArray *needed_by; /* uint32_t, by frame: the last indexed frame that needs it. It may be NULL. */
static uint32_t indexed;

static uint32_t
first_need_of(uint32_t frame)
{
    return needs && frame < first_need->len ? g_array_index(first_need, uint32_t, frame) : 0;
}

static void
keep(uint32_t dependent, uint32_t frame, bool is_segment, bool is_only_listed)
{
    const need added = { frame, first_need_of(dependent), is_segment, is_only_listed, false };

    if (!needs) {
        needs = g_array_set_size(g_array_new(false, true, sizeof(need)), 1);
        first_need = g_array_new(false, true, sizeof(uint32_t));
    }

    const need *last = &g_array_index(needs, need, added.next);
    if (last->frame == frame && last->is_segment == is_segment && last->is_only_listed == is_only_listed)
        return; /* as for each topic of a message */
    if (dependent >= first_need->len)
        g_array_set_size(first_need, dependent + GROWTH_STEP);
    g_array_index(first_need, uint32_t, dependent) = needs->len;
    g_array_append_val(needs, added);
}

typedef enum {
    ALL_NEEDS,
    NEEDS_TO_MARK,
    UNTAKEN_NEEDS /* They count as taken afterwards. */
} need_choice;

/* Lists what is kept here for `start`, directly or not. */
static wmem_array_t *
list_needs_of(packet_info *pinfo, uint32_t start, need_choice choice)
{
    wmem_array_t *frames = wmem_array_new(pinfo->pool, sizeof(uint32_t));

    if (first_need_of(start) == 0)
        return frames;

    wmem_map_t *followed = wmem_map_new(pinfo->pool, g_direct_hash, g_direct_equal);
    wmem_stack_t *open = wmem_stack_new(pinfo->pool);
    wmem_stack_push(open, GUINT_TO_POINTER(start));
    while (wmem_stack_count(open) > 0) {
        need *next;
        for (uint32_t at = first_need_of(GPOINTER_TO_UINT(wmem_stack_pop(open))); at != 0; at = next->next) {
            next = &g_array_index(needs, need, at);
            void *key = GUINT_TO_POINTER(next->frame);
            if (next->is_only_listed && choice == NEEDS_TO_MARK)
                continue;
            if (choice == UNTAKEN_NEEDS) {
                if (next->is_taken) /* A list grows at its head, so the rest is taken too. */
                    break;
                next->is_taken = true;
            }
            wmem_array_append_one(frames, next->frame);
            if (!next->is_segment && first_need_of(next->frame) != 0 && !wmem_map_insert(followed, key, key))
                wmem_stack_push(open, key);
        }
    }
    return frames;
}

static void
mark_needs_of(packet_info *pinfo, uint32_t start)
{
    if (first_need_of(start) == 0)
        return;

    wmem_array_t *frames = list_needs_of(pinfo, start, NEEDS_TO_MARK);
    for (unsigned i = 0; i < wmem_array_get_count(frames); i++) {
        uint32_t frame = *(uint32_t *)wmem_array_index(frames, i);
        if (frame < pinfo->num)
            kafka_depend_on_frame(pinfo, frame);
    }
}

wmem_array_t *
kafka_list_needed_frames(packet_info *pinfo)
{
    return list_needs_of(pinfo, pinfo->num, ALL_NEEDS);
}

wmem_array_t *
kafka_take_needed_frames(packet_info *pinfo)
{
    return list_needs_of(pinfo, pinfo->num, UNTAKEN_NEEDS);
}

/* Is this the window, or a tshark that writes filtered frames in two passes? */
static bool
may_export(void)
{
    return kafka_export_filter() || kafka_has_gui();
}

bool
kafka_has_late_needs(void)
{
    return has_late_needs;
}

static void
depend(packet_info *pinfo, uint32_t frame, bool is_segment)
{
    if (kafka_is_only_pass || frame == 0 || frame >= pinfo->num)
        return;

    bool is_followed = WIRESHARK_FOLLOWS && pinfo->num > completed;
    if (!PINFO_FD_VISITED(pinfo) && (!is_followed || may_export()))
        keep(pinfo->num, frame, is_segment, is_followed);
    if (WIRESHARK_FOLLOWS) {
        kafka_depend_on_frame(pinfo, frame);
        mark_needs_of(pinfo, frame);
    }
}

void
kafka_depend_on(packet_info *pinfo, uint32_t frame)
{
    depend(pinfo, frame, false);
}

static uint32_t *
index_entry(uint32_t frame)
{
    if (!needed_by)
        needed_by = g_array_new(false, true, sizeof(uint32_t));
    if (frame >= needed_by->len)
        g_array_set_size(needed_by, frame + GROWTH_STEP);
    return &g_array_index(needed_by, uint32_t, frame);
}

static void
index_needs_of(uint32_t dependent)
{
    const need *next;

    for (uint32_t at = first_need_of(dependent); at != 0; at = next->next) {
        next = &g_array_index(needs, need, at);
        if (!next->is_segment)
            *index_entry(next->frame) = dependent;
    }
    indexed = dependent;
}

static void
keep_late_need(uint32_t dependent, uint32_t frame)
{
    if (indexed != dependent)
        index_needs_of(dependent);
    if (*index_entry(frame) == dependent)
        return;
    *index_entry(frame) = dependent;
    keep(dependent, frame, false, true);
    has_late_needs = true;
}

void
kafka_depend_on_any_pass(packet_info *pinfo, uint32_t frame)
{
    if (frame == 0 || frame == pinfo->num)
        return;
    if (!PINFO_FD_VISITED(pinfo) && frame < pinfo->num)
        depend(pinfo, frame, false);
    else if (may_export())
        keep_late_need(pinfo->num, frame);
}

void
kafka_add_earlier_dependent(const packet_info *pinfo, uint32_t dependent)
{
    if (!may_export())
        return;
    keep(dependent, pinfo->num, true, true);
    has_late_needs = true;
}

/* The mark is a dependency of the frame on itself, which has no other effect. */
void
kafka_expect_late_need(const packet_info *pinfo)
{
    if (!PINFO_FD_VISITED(pinfo) && may_export())
        keep(pinfo->num, pinfo->num, false, true);
}

bool
kafka_is_late_need_expected(const packet_info *pinfo)
{
    const need *next;

    for (uint32_t at = first_need_of(pinfo->num); at != 0; at = next->next) {
        next = &g_array_index(needs, need, at);
        if (next->frame == pinfo->num && !next->is_segment)
            return true;
    }
    return false;
}

void
kafka_depend_on_segment(packet_info *pinfo, uint32_t frame)
{
    depend(pinfo, frame, true);
}

void
kafka_depend_on_deferred(packet_info *pinfo, uint32_t home)
{
    if (kafka_is_only_pass || home >= pinfo->num)
        return;
    kafka_depend_on_frame(pinfo, home);
    mark_needs_of(pinfo, home);
}

/* Keeps the frames that TCP, TLS or IP have marked. */
static void
keep_reassembled_frames(packet_info *pinfo)
{
#if WIRESHARK_FOLLOWS
    GHashTableIter marked;
    void *frame;

    if (!pinfo->fd->dependent_frames)
        return;
    g_hash_table_iter_init(&marked, pinfo->fd->dependent_frames);
    while (g_hash_table_iter_next(&marked, &frame, NULL))
        keep(pinfo->num, GPOINTER_TO_UINT(frame), true, true);
#else
    for (const GSList *marked = pinfo->dependent_frames; marked; marked = marked->next)
        depend(pinfo, GPOINTER_TO_UINT(marked->data), true);
#endif
}

void
kafka_complete_dependencies(packet_info *pinfo, const proto_tree *tree, bool (*is_concerned)(packet_info *pinfo))
{
    if (kafka_is_only_pass)
        return;
    if (!PINFO_FD_VISITED(pinfo)) {
        completed = pinfo->num;
        if (!WIRESHARK_FOLLOWS || (may_export() && is_concerned(pinfo)))
            keep_reassembled_frames(pinfo);
    }
    if (tree && !(PINFO_FD_VISITED(pinfo) && kafka_is_tshark()))
        mark_needs_of(pinfo, pinfo->num);
}

void
kafka_allow_dependents(packet_info *pinfo, const proto_tree *tree, bool (*is_concerned)(packet_info *pinfo))
{
    /* Frames that have passed the filter are not marked, and tshark leaves this flag at its initial value, true. */
    if (WIRESHARK_FOLLOWS && tree && !kafka_is_only_pass && !PINFO_FD_VISITED(pinfo) && kafka_is_tshark() &&
        is_concerned(pinfo))
        pinfo->fd->passed_dfilter = false;
}

void
kafka_forget_dependencies(void)
{
    g_clear_pointer(&needs, g_array_unref);
    g_clear_pointer(&first_need, g_array_unref);
    g_clear_pointer(&needed_by, g_array_unref);
    indexed = 0;
    completed = 0;
    has_late_needs = false;
}
