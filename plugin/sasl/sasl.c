/* sasl.c
 * SASL: the mechanism of a connection, and its tokens
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "sasl.h"

#include <epan/proto_data.h>
#include <wsutil/pint.h>
#include <wsutil/str_util.h>

#include "conversation/layout.h"
#include "mechanisms.h"
#include "types/text.h"
#include "types/wire_view.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/dependencies.h"
#include "wireshark/registrar.h"
#include "wireshark/subdissector.h"

#define GSSAPI "GSSAPI"
#define GSSAPI_TOKEN    0x60            /* first byte of the initial GSSAPI token: RFC 2743, 3.1 */
#define MAX_NAME_LENGTH 255             /* longer names are shown, but not remembered */
#define MAX_IN_LABEL    80              /* bytes of a name */
#define MAX_TOKENS      16              /* of a login that an export keeps together; mechanisms need up to 6 */
#define SPNEGO_INIT 0xa0                /* first bytes of SPNEGO tokens without a GSSAPI header: RFC 4178, 4.2 */
#define SPNEGO_RESPONSE 0xa1
#define KERBEROS_WRAP   0x05            /* first byte of a wrap token: RFC 4121, 4.2.6.2 */

int hf_kafka_sasl_token = -1;

static int hf_mechanism = -1;
static int hf_delegation_token = -1;
static int ett_token = -1;

static hf_register_info fields[] = {
    { &hf_kafka_sasl_token,
      { "Token", "kafka.sasl.token", FT_BYTES, BASE_NONE, NULL, 0,
        "SASL token without a Kafka header, as after SaslHandshake v0", HFILL } },
    { &hf_mechanism,
      { "Mechanism", "kafka.sasl.mechanism", FT_STRING, BASE_NONE, NULL, 0,
        "SASL mechanism that the client chose in the handshake", HFILL } },
    { &hf_delegation_token,
      { "Delegation token", "kafka.sasl.delegation_token", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "The user name is the ID of a delegation token", HFILL } },
};

static int *const trees[] = { &ett_token };

void
kafka_register_sasl(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
    kafka_register_token();
    kafka_register_plain();
    kafka_register_scram();
    kafka_register_oauthbearer();
}

void
kafka_handoff_sasl(void)
{
    find_dissector_add_dependency("gssapi", proto_kafka);
    find_dissector_add_dependency("spnego", proto_kafka);
    find_dissector_add_dependency("json", proto_kafka);
}

/* ------------------------------------------------------------------------------------ tokens without a Kafka header */

bool
kafka_is_gssapi_token(const uint8_t *bytes, uint32_t length)
{
    if (length < 2 || bytes[0] != GSSAPI_TOKEN)
        return false;
    if (bytes[1] < 0x80)
        return length == 2u + bytes[1];
    if (bytes[1] == 0x81)
        return length >= 3 && length == 3u + bytes[2];
    return bytes[1] == 0x82 && length >= 4 && length == 4u + pntoh16(bytes + 2);
}

static bool
is_request(const uint8_t *bytes, uint32_t length)
{
    const kafka_api *api = length >= KAFKA_REQUEST_FIXED ? kafka_api_of((int16_t)pntoh16(bytes)) : NULL;

    return api && kafka_version_to_read(api->request, (int16_t)pntoh16(bytes + 2)) >= 0;
}

static bool
begins_with(const uint8_t *bytes, uint32_t length, const char *prefix)
{
    return length >= strlen(prefix) && memcmp(bytes, prefix, strlen(prefix)) == 0;
}

/* Is this a client's token of PLAIN, SCRAM or OAUTHBEARER? PLAIN has three texts, of which the first may be empty. */
static bool
is_text_token(const uint8_t *bytes, uint32_t length)
{
    unsigned zeros = 0;

    if (begins_with(bytes, length, "n,,") || begins_with(bytes, length, "n,a=") || begins_with(bytes, length, "c=biws,"))
        return true;
    for (uint32_t i = 0; i < length; i++) {
        if (bytes[i] == 0 && i + 1 < length && bytes[i + 1] != 0)
            zeros++;
        else if (g_ascii_iscntrl(bytes[i]))
            return false;
    }
    return zeros == 2 && length > KAFKA_REQUEST_FIXED;
}

/* Without its handshake, which the capture may lack, a token is known by its form. */
static bool
expects_from_client(kafka_conversation *conversation, const uint8_t *bytes, uint32_t length)
{
    kafka_sasl_state *sasl = &conversation->sasl;

    if (!sasl->raw && sasl->tokens == 0 && kafka_is_gssapi_token(bytes, length)) {
        sasl->raw = true;
        sasl->mechanism = GSSAPI;
    } else if (sasl->last_frame == 0 && is_text_token(bytes, length)) {
        sasl->raw = true;
    }
    if (sasl->raw && is_request(bytes, length))
        sasl->raw = false;
    return sasl->raw;
}

/* Could the bytes be a server's token of this mechanism? This tells a response apart if its request was lost. */
static bool
fits_mechanism(const char *mechanism, const uint8_t *bytes, uint32_t length)
{
    if (length == 0 || g_strcmp0(mechanism, GSSAPI) != 0)
        return true;
    return bytes[0] == GSSAPI_TOKEN || bytes[0] == KERBEROS_WRAP || bytes[0] == SPNEGO_RESPONSE;
}

/* The last GSSAPI token of a client gets no answer, so the first response after the tokens ends the wait for one. */
static bool
expects_from_server(kafka_conversation *conversation, const uint8_t *bytes, uint32_t length)
{
    kafka_sasl_state *sasl = &conversation->sasl;

    if (!sasl->unanswered || g_queue_is_empty(sasl->unanswered))
        return false;

    const kafka_exchange *token = (const kafka_exchange *)g_queue_peek_head(sasl->unanswered);
    const kafka_exchange *request =
        length >= KAFKA_RESPONSE_FIXED ? kafka_waiting(conversation, (int32_t)pntoh32(bytes), NULL, NULL) : NULL;
    if (!request && fits_mechanism(sasl->mechanism, bytes, length))
        return true;
    if (!request || request->number > token->number) {
        while (!g_queue_is_empty(sasl->unanswered))
            kafka_release_exchange((const kafka_exchange *)g_queue_pop_head(sasl->unanswered));
    }
    return false;
}

bool
kafka_sasl_expects_token(kafka_conversation *conversation, bool to_server, const uint8_t *bytes, uint32_t length)
{
    return to_server ? expects_from_client(conversation, bytes, length)
                     : expects_from_server(conversation, bytes, length);
}

static kafka_sasl_step *
new_step(kafka_conversation *conversation, bool raw)
{
    kafka_sasl_step *step = wmem_new0(wmem_file_scope(), kafka_sasl_step);

    step->mechanism = conversation->sasl.mechanism;
    step->raw = raw;
    return step;
}

kafka_exchange *
kafka_sasl_token_seen(kafka_conversation *conversation, packet_info *pinfo, unsigned ordinal, bool to_server)
{
    kafka_sasl_state *sasl = &conversation->sasl;
    kafka_exchange *exchange = kafka_exchange_of(pinfo, ordinal, to_server);

    if (exchange)
        return exchange;
    sasl->last_raw = kafka_now;
    if (!to_server) {
        exchange = (kafka_exchange *)g_queue_pop_head(sasl->unanswered);
        exchange->response_frame = pinfo->num;
        kafka_depend_on(pinfo, exchange->request_frame);
        kafka_keep_exchange(pinfo, ordinal, false, exchange);
        kafka_release_exchange(exchange);
        return exchange;
    }
    exchange = kafka_new_exchange();
    exchange->number = ++conversation->requests;
    exchange->request_frame = pinfo->num;
    exchange->request_time = pinfo->abs_ts;
    exchange->sasl = new_step(conversation, true);
    kafka_keep_exchange(pinfo, ordinal, true, exchange);
    if (!sasl->unanswered)
        sasl->unanswered = g_queue_new();
    g_queue_push_tail(sasl->unanswered, exchange);
    kafka_hold_exchange(exchange);
    return exchange;
}

void
kafka_sasl_handshake(kafka_conversation *conversation, kafka_exchange *exchange, kafka_reader *r,
                     const kafka_value *value)
{
    if (PINFO_FD_VISITED(r->pinfo) || value->length < 0)
        return;
    conversation->sasl.mechanism =
        value->length > MAX_NAME_LENGTH
            ? NULL
            : kafka_keep_text(
                  (const char *)tvb_get_string_enc(r->pinfo->pool, r->tvb, (int)value->offset, value->length, ENC_UTF_8));
    conversation->sasl.user = conversation->sasl.service = conversation->sasl.refusal = NULL;
    conversation->sasl.is_delegation = false;
    conversation->sasl.last_frame = r->pinfo->num;
    conversation->sasl.tokens = 0;
    conversation->sasl.raw = exchange->api_version == 0;
}

/* ------------------------------------------------------------------------------------------------------- all tokens */

static void
show_gssapi(kafka_token *token)
{
    uint8_t first = (uint8_t)token->text[0];
    bool is_spnego = first == SPNEGO_INIT || first == SPNEGO_RESPONSE;

    token->step = "token";
    if (token->from_client && !PINFO_FD_VISITED(token->pinfo))
        token->service = kafka_service_in_ticket(token);
    kafka_call_subdissector(is_spnego ? "spnego" : "gssapi", token->tvb, token->pinfo, token->tree, NULL);
}

/* Tokens of unknown mechanisms, some of which are JSON. */
static void
show_other(kafka_token *token)
{
    if (token->text[0] == '{')
        kafka_call_subdissector("json", token->tvb, token->pinfo, token->tree, NULL);
}

static const struct {
    const char *prefix;
    void (*show)(kafka_token *token);
} mechanisms[] = {
    { "PLAIN", kafka_show_plain },
    { "SCRAM-", kafka_show_scram },
    { "OAUTHBEARER", kafka_show_oauthbearer },
    { GSSAPI, show_gssapi },
    { "GSS-SPNEGO", show_gssapi },
    { "SPNEGO", show_gssapi },
};

static void
show(kafka_token *token, const char *mechanism)
{
    for (unsigned i = 0; i < array_length(mechanisms); i++) {
        if (strncmp(mechanism, mechanisms[i].prefix, strlen(mechanisms[i].prefix)) == 0) {
            mechanisms[i].show(token);
            return;
        }
    }
    show_other(token);
}

/* The mechanism, as determined from a client's token if the handshake was not captured; NULL if unknown. */
static const char *
guess_mechanism(const kafka_token *token)
{
    const char *text = token->text, *zero = (const char *)memchr(text, '\0', token->length);

    if (kafka_is_gssapi_token((const uint8_t *)text, token->length))
        return GSSAPI;
    if (strncmp(text, "n,", 2) == 0)
        return strstr(text, "\001auth=") ? "OAUTHBEARER" : strstr(text, "n=") ? "SCRAM-" : NULL;
    if (zero && memchr(zero + 1, '\0', token->length - (uint32_t)(zero + 1 - text)) &&
        g_utf8_validate(zero + 1, -1, NULL) && g_ascii_isalnum(zero[1]))
        return "PLAIN";
    return NULL;
}

/* Remembers what a token says about the login, for the tokens that follow and for the diagnosis. */
static void
remember(kafka_conversation *conversation, kafka_exchange *exchange, const kafka_token *token)
{
    if (PINFO_FD_VISITED(token->pinfo))
        return;
    if (!token->from_client) {
        conversation->sasl.refusal = exchange->sasl->refusal = token->refusal;
        return;
    }
    if (token->service && strlen(token->service) <= MAX_NAME_LENGTH)
        conversation->sasl.service = kafka_keep_text(token->service);
    conversation->sasl.is_delegation |= token->is_delegation;
    if (token->user && strlen(token->user) <= MAX_NAME_LENGTH)
        conversation->sasl.user = kafka_keep_text(token->user);
    exchange->sasl->user = conversation->sasl.user;
    exchange->sasl->is_delegation = token->is_delegation;
}

static kafka_token
token_of(kafka_reader *r, bool from_client, const kafka_value *value)
{
    uint32_t length = (uint32_t)value->length;
    char *text = (char *)wmem_alloc(r->pinfo->pool, length + 1);

    tvb_memcpy(r->tvb, text, (int)value->offset, length);
    text[length] = '\0';
    return (kafka_token){
        .pinfo = r->pinfo,
        .tvb = tvb_new_subset_length(r->tvb, (int)value->offset, (int)length),
        .tree = value->item ? proto_item_add_subtree(value->item, ett_token) : NULL,
        .text = text,
        .length = length,
        .from_client = from_client,
    };
}

static void
show_content(kafka_conversation *conversation, kafka_exchange *exchange, kafka_token *token)
{
    kafka_sasl_step *step = exchange->sasl;

    if (!step->mechanism && token->from_client)
        step->mechanism = conversation->sasl.mechanism = guess_mechanism(token);
    if (!step->mechanism)
        return;
    if (token->tree)
        proto_item_set_generated(proto_tree_add_string(token->tree, hf_mechanism, token->tvb, 0, 0, step->mechanism));
    show(token, step->mechanism);
    if (token->is_delegation)
        proto_item_set_generated(proto_tree_add_boolean(token->tree, hf_delegation_token, token->tvb, 0, 0, true));
    remember(conversation, exchange, token);
}

/* "AuthBytes: SCRAM-SHA-256 client-first message, user alice". The wire view keeps the bytes. */
static void
describe(const kafka_token *token, const char *mechanism, const kafka_reader *r, proto_item *item)
{
    kafka_line line;

    if (!token->step || !is_visible(token->tree))
        return;
    kafka_keep_wire_row(item);
    kafka_begin_line(&line, kafka_escape(r, mechanism, MAX_IN_LABEL));
    if (strcmp(mechanism, "SCRAM-") == 0) /* a guess, without the hash function */
        line.length--;
    kafka_append(&line, " ");
    kafka_append(&line, token->step);
    if (token->user) {
        kafka_append(&line, token->is_delegation ? ", delegation token " : ", user ");
        kafka_append(&line, kafka_escape(r, token->user, MAX_IN_LABEL));
    }
    kafka_set_named_label(item, PITEM_FINFO(item)->hfinfo->name, "", kafka_line_text(&line));
}

const char *
kafka_sasl_show_token(kafka_conversation *conversation, kafka_exchange *exchange, kafka_reader *r, bool from_client,
                      const kafka_value *value)
{
    if (!exchange->sasl)
        exchange->sasl = new_step(conversation, false);
    if (!PINFO_FD_VISITED(r->pinfo)) {
        kafka_depend_on(r->pinfo, conversation->sasl.last_frame);
        if (conversation->sasl.tokens++ < MAX_TOKENS)
            conversation->sasl.last_frame = r->pinfo->num;
    }
    if (value->length > 0) {
        kafka_token token = token_of(r, from_client, value);
        show_content(conversation, exchange, &token);
        describe(&token, exchange->sasl->mechanism, r, value->item);
    }

    const kafka_sasl_step *step = exchange->sasl;
    const char *remark = step->mechanism; /* Stored golden texts have it in the title of a raw token. */
    if (remark && step->user)
        remark = wmem_strconcat(r->pinfo->pool, remark, " user=", step->user, NULL);
    if (remark && step->refusal && !from_client)
        remark = wmem_strconcat(r->pinfo->pool, "refused with ", step->refusal, ": ", remark, NULL);
    return remark;
}
