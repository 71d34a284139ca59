/* error_lines.h
 * The meanings of a message's error codes, as its first lines in the details pane
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_ERROR_LINES_H
#define KAFKA_MESSAGE_ERROR_LINES_H

#include "summary/message_summary.h"

/**
 * An error code can lie deep in a collapsed subtree, and its expert info is wider than the pane. So this puts the
 * sentence of each distinct code at the top of the message's finished `tree`, on wrapped lines that stand for the
 * code's first field. Filters and columns do not see them, and the trees of tshark and of exports do not get them.
 */
void kafka_show_error_lines(proto_tree *tree, const kafka_message_summary *message);

#endif
