/* message_schemas.c
 * The preference kafka.message_schemas, and tshark -z kafka,overlay
 *
 * The internal statistic kafka,overlay prints the smallest messages of the versions that the preference adds or
 * changes.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_schemas.h"

#include <wsutil/report_message.h>

#include "install.h"
#include "source_tree.h"
#include "statistics/statistics.h"
#include "types/json_line.h"
#include "wireshark/compat.h"
#include "wireshark/lazy_fields.h"
#include "wireshark/passes.h"
#include "wireshark/preference_changes.h"

static const char *folder = ""; /* the preference */
static char *loaded_folder;     /* NULL: none */
static uint64_t loaded_checksum;
static const value_string *loaded_errors; /* the codes that it adds or renames */

static void
load(kafka_source_tree *tree)
{
    g_autofree char *problems = NULL;
    const kafka_layer *layers = kafka_compile_source_tree(tree, &loaded_errors, &problems);

    kafka_install_overlay(layers, loaded_errors);
    if (*problems)
        report_warning("Not all of kafka.message_schemas could be loaded:\n%s", problems);
}

/* In the window, the files are read again for each capture and reload, so that an edit takes effect. */
static void
update(void)
{
    const char *wanted = folder && *folder ? folder : NULL;

    if (g_strcmp0(wanted, loaded_folder) == 0 && !(wanted && kafka_has_gui()))
        return;
    g_free(loaded_folder);
    loaded_folder = g_strdup(wanted);
    if (!wanted) {
        loaded_checksum = 0;
        kafka_install_overlay(kafka_generated_layers, kafka_generated_errors);
        return;
    }

    kafka_source_tree *tree = kafka_read_source_tree(wanted);
    uint64_t checksum = kafka_has_gui() ? kafka_source_tree_checksum(tree) : 0;
    if (checksum == 0 || checksum != loaded_checksum) {
        loaded_checksum = checksum;
        load(tree);
    }
    kafka_free_source_tree(tree);
}

static void
update_for_field(const char *name _U_)
{
    if (!loaded_folder)
        update();
}

/* With ",reference", this prints the schemas instead of the smallest messages. */
static void
print_overlay(const char *argument _U_, const char *rest)
{
    if (loaded_folder) {
        kafka_source_tree *tree = kafka_read_source_tree(loaded_folder);
        g_autofree char *json = kafka_describe_source_tree(tree, g_str_has_suffix(rest, ",reference"));
        wmem_strbuf_t *line = kafka_new_typed_line("overlay");
        kafka_add_json(line, "layers", g_strdelimit(json, "\n", ' '));
        kafka_add_json(line, "errors", "[");
        for (const value_string *error = loaded_errors; error->strptr; error++) {
            kafka_add_json(line, NULL, "{");
            kafka_add_json_number(line, "code", (int32_t)error->value);
            kafka_add_json_text(line, "name", error->strptr);
            wmem_strbuf_append_c(line, '}');
        }
        wmem_strbuf_append_c(line, ']');
        kafka_print_json_line(line);
        kafka_free_source_tree(tree);
    }
}

void
kafka_register_message_schemas(module_t *module)
{
    static const kafka_statistic overlay = { .name = "kafka,overlay", .start = print_overlay, .reads_options = true };

    prefs_register_directory_preference(module, "message_schemas", "Protocol schemas of a fork or a newer Kafka",
                                        "A checkout of Kafka, an unpacked jar, or a folder of its JSON schemas. The "
                                        "APIs, versions, tagged fields and error codes of a fork or a newer release "
                                        "are then decoded. After you edit a schema, reload the capture",
                                        &folder);
    prefs_set_preference_effect_fields(module, "message_schemas");
    kafka_register_statistic(&overlay);

    /* tshark applies preferences before it looks up the fields of -e, -Y and columns. */
    if (!kafka_call_when_applied(module, update))
        kafka_register_lazy_fields(update_for_field);
}

void
kafka_handoff_message_schemas(void)
{
    if (kafka_generated_layers[0].message || kafka_generated_errors[0].strptr)
        kafka_install_overlay(kafka_generated_layers, kafka_generated_errors);
    register_init_routine(update); /* sharkd does not apply preferences */
}
