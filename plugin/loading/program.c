/* program.c
 * Runs the steps of a struct
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "program.h"

#include "types/arrays.h"
#include "types/tagged_fields.h"

static bool
is_in(const kafka_reader *r, kafka_versions range)
{
    return r->version >= range.first && r->version <= range.last;
}

static void
run_step(kafka_reader *r, proto_tree *tree, const kafka_step *step)
{
    const kafka_program *outer = r->program;
    bool is_nullable = is_in(r, step->nullable);

    r->program = step->inner;
    if (!step->inner && step->is_array) {
        if (is_nullable)
            kafka_nullable_array(r, tree, *step->hf, step->read, *step->hf_element, step->role);
        else
            kafka_array(r, tree, *step->hf, step->read, *step->hf_element, step->role);
    } else if (step->read_fixed && !is_in(r, step->flexible)) {
        kafka_element read = is_nullable ? step->read_fixed_nullable : step->read_fixed;
        read(r, tree, *step->hf, step->role);
    } else if (!step->inner) {
        kafka_element read = is_nullable ? step->read_nullable : step->read;
        read(r, tree, *step->hf, step->role);
    } else if (step->is_array && is_nullable) {
        kafka_nullable_structs(r, tree, *step->hf, &step->inner->structure);
    } else if (step->is_array) {
        kafka_structs(r, tree, *step->hf, &step->inner->structure);
    } else if (is_nullable && is_in(r, step->tagged)) {
        kafka_nullable_struct_tagged(r, tree, *step->hf, &step->inner->structure);
    } else if (is_nullable) {
        kafka_nullable_struct(r, tree, *step->hf, &step->inner->structure);
    } else {
        kafka_one_struct(r, tree, *step->hf, &step->inner->structure);
    }
    r->program = outer;
}

static int
run_tag(kafka_reader *r, proto_tree *tree, uint32_t tag)
{
    bool is_in_other_versions = false;

    for (unsigned i = 0; i < r->program->step_count; i++) {
        const kafka_step *step = &r->program->steps[i];
        if (step->tag != tag || step->tagged.last < step->tagged.first)
            continue;
        if (is_in(r, step->tagged)) {
            run_step(r, tree, step);
            return *step->hf;
        }
        is_in_other_versions = true;
    }
    return is_in_other_versions ? kafka_misplaced_tag(r, tag) : 0;
}

void
kafka_run_struct(kafka_reader *r, proto_tree *tree)
{
    const kafka_program *program = r->program;

    if (program->decides_late)
        r->decided_role = is_in(r, program->deciding) ? KAFKA_UNDECIDED : program->default_role;
    for (unsigned i = 0; i < program->step_count; i++)
        if (is_in(r, program->steps[i].plain))
            run_step(r, tree, &program->steps[i]);
    kafka_tagged_fields(r, tree, program->has_tags ? run_tag : NULL);
}

void
kafka_run_message(kafka_reader *r, proto_tree *tree)
{
    r->program = r->message->program;
    kafka_run_struct(r, tree);
}
