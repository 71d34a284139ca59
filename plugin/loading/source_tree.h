/* source_tree.h
 * Reads the schemas in a folder with the generator's front end
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOADING_SOURCE_TREE_H
#define KAFKA_LOADING_SOURCE_TREE_H

#include "catalog.h"

/** The files of a folder, as they were at one time. */
typedef struct kafka_source_tree kafka_source_tree;

/** Never fails: what cannot be read is among the problems of kafka_compile_source_tree(). */
kafka_source_tree *kafka_read_source_tree(const char *folder);
void kafka_free_source_tree(kafka_source_tree *tree);

/** A checksum of the folder's path, and of the names and contents of its files. */
uint64_t kafka_source_tree_checksum(const kafka_source_tree *tree);

/**
 * Returns the layers of the folder and sets `errors`, both for kafka_install_overlay(). `problems` becomes a text for
 * the user, which may be empty, and is freed with g_free().
 */
const kafka_layer *kafka_compile_source_tree(kafka_source_tree *tree, const value_string **errors, char **problems);

/** Returns the smallest messages or the schemas of the folder's layers as a JSON array, for g_free(). */
char *kafka_describe_source_tree(kafka_source_tree *tree, bool is_reference);

#endif
