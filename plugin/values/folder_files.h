/* folder_files.h
 * Learns schemas from the files of the schema folder
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_FOLDER_FILES_H
#define KAFKA_VALUES_FOLDER_FILES_H

#include "folder_listing.h"

/** Reads all listed files, and adds their errors to the listing. docs/schemas.md describes the formats. */
void kafka_read_schema_files(kafka_listing *listing);

#endif
