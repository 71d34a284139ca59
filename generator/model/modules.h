/* modules.h
 * The modules of Kafka's source that have message schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_MODULES_H
#define KAFKA_GEN_MODULES_H

/** Where a module has the content of its jar, in a checkout. */
#define MODULE_RESOURCES "src/main/resources/"

#define MODULE_METADATA_TOPIC "__cluster_metadata"

typedef struct {
    const char *name;          /* of its folder in a checkout. Its jar is kafka-NAME. */
    const char *folder;        /* of its schemas in that jar: one of module_folders */
    const char *first_release; /* from which its schemas are imported */
    const char *topic;         /* the internal topic whose records it defines, or NULL */
    const char *record_types;  /* the class that lists the types of those records, and so identifies the jar */
} module;

/** The list ends with a module without a name. */
extern const module modules[];

/** The folders in which any module has its schemas. The list ends with NULL. */
extern const char *const module_folders[];

#endif
