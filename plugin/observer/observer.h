/* observer.h
 * What the dissector tells the cluster model and an observer, which is the diagnosis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OBSERVER_OBSERVER_H
#define KAFKA_OBSERVER_OBSERVER_H

#include "cluster/connections.h"
#include "cluster/groups.h"
#include "messages.h"

#define KAFKA_ROLES(...) ((const kafka_role[]){ __VA_ARGS__, KAFKA_NO_ROLE })

/** The roles that make the rows of topics and partitions. */
#define KAFKA_PARTITION_ROLES KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID, KAFKA_PARTITION

struct kafka_dissection;

/** Receives a finding: the name of its cause, a severity such as PI_WARN, and its sentence. */
typedef void kafka_finding_visitor(void *data, const char *cause, int severity, const char *text);

/** All members are NULL in a build without the diagnosis. */
typedef struct {
    /** Sets `listener` in the entries of `listeners` for the roles that the observer needs from an API. */
    void (*mark_roles)(int16_t api_key, uint32_t *listeners, uint32_t listener);

    /*
     * The first pass. Messages, segments and frames are passed on only while kafka_analysis_is_active().
     */

    /** After the first frame of tshark's only pass: does any output need the observer's results? */
    bool (*is_needed)(bool are_expert_infos_shown);
    /** With kafka.headers_only: are the records of a message of this size kept for check_message()? */
    bool (*keeps_records)(const kafka_conversation *conversation, uint32_t size);
    /** The endpoint that clients know under a host name for this address, or else the address itself. */
    kafka_broker *(*name_of_address)(kafka_broker *endpoint);
    /** When the summary is complete, and before the model has it. The observer may add violations to it. */
    void (*check_message)(struct kafka_dissection *m);
    /** After the model has the message. `request` and `group` are NULL if they are not known. */
    void (*on_message)(const packet_info *pinfo, kafka_connection *connection, const kafka_message_summary *message,
                       const kafka_request *request, const kafka_group_state *group);
    /** A TCP segment of a connection that has not ended, after the messages that end in it. */
    void (*on_segment)(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment);
    /** A frame that belongs to no connection. `segment` is NULL unless it is TCP. */
    void (*on_other_frame)(packet_info *pinfo, const kafka_tcp_segment *segment);
    void (*on_end)(kafka_connection *connection);
    /** The faults of the connection are final. */
    void (*on_retired)(kafka_connection *connection);
    /** The observer must free its state of the connection. May be called more than once. */
    void (*on_forgotten)(kafka_connection *connection);

    /*
     * Each pass.
     */

    /** Each frame, before all else. */
    void (*begin_frame)(const packet_info *pinfo);
    /** Before the dissector or the postdissector shows a visited frame. `tree` may be NULL. */
    void (*begin_visit)(const packet_info *pinfo, proto_tree *tree);
    /** Has an earlier pass left something for show_message(), which then needs the summary? */
    bool (*will_show)(uint32_t frame, unsigned ordinal);
    /** The severity of the findings about an error code in a frame, such as PI_WARN; 0: there is none yet. */
    int (*severity_of_error)(const packet_info *pinfo, const char *error_name);
    /** Adds to the tree of a message or frame. `tree` may be NULL. */
    void (*show_message)(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message);
    void (*show_frame)(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree);
    /** Passes on the findings that show_frame() reports for the frame as a whole, outside the tree of any message. */
    void (*visit_frame_findings)(const packet_info *pinfo, kafka_finding_visitor *visit, void *data);
} kafka_observer;

/** Set by the diagnosis when it is registered. */
extern kafka_observer kafka_observing;

/** Calls a member of the observer that returns nothing, if there is an observer. */
#define KAFKA_NOTIFY(member, ...) (kafka_observing.member ? kafka_observing.member(__VA_ARGS__) : (void)0)

/** Use kafka_analysis_is_active(). */
extern bool kafka_analysis_is_unused;

/**
 * The model and the observer must see the whole first pass, but somebody may ask for their results only afterwards: in
 * Wireshark's window, in sharkd, or in the second pass of tshark -2. So they run, unless this is tshark's only pass and
 * its first frame shows that no filter, column, tree or statistic uses expert infos or findings.
 */
static inline bool
kafka_analysis_is_active(void)
{
    return !kafka_analysis_is_unused;
}

/** Called once. */
void kafka_register_observation(void);

/** Sets `listener` in the entries of `listeners` for a list of roles, which may be NULL. */
void kafka_mark_roles(const kafka_role *roles, uint32_t *listeners, uint32_t listener);

/** The same for the roles that the model and the observer need from an API. */
void kafka_mark_observed_roles(int16_t api_key, uint32_t *listeners, uint32_t listener);

/** Sets the client and the broker of a connection, and again if its sides have turned out to be the other way round. */
void kafka_identify_connection(kafka_connection *connection);

/** First pass only. If the analysis is not active, this updates only what statistics need. */
void kafka_observe_message(const packet_info *pinfo, const kafka_message_summary *message, bool is_tapped);

/** The connection has ended: lets the observer judge it, and frees its state. Further calls only do the latter. */
void kafka_conclude_connection(kafka_connection *connection);

/** The connection is retired: its faults are final. */
void kafka_retire_connection(kafka_connection *connection);

/** Frees what the model and the observer know of a connection, without judging it. */
void kafka_forget_connection(kafka_connection *connection);

#endif
