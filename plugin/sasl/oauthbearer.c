/* oauthbearer.c
 * OAUTHBEARER messages: RFC 7628, KIP-255; JSON Web Tokens: RFC 7519
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "mechanisms.h"
#include "avro/json.h"
#include "compression/budget.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/registrar.h"
#include "wireshark/subdissector.h"

#define SEPARATOR '\001'                /* after each key/value pair */
#define SCHEME "Bearer "
#define CLAIMS_BUDGET (4u << 20)        /* A broker accepts SASL messages of 512 KiB by default. */

static int hf_pair = -1;
static int hf_key = -1;
static int hf_value = -1;
static int hf_token = -1;
static int hf_header = -1;
static int hf_claims = -1;
static int hf_signature = -1;
static int hf_failure = -1;

static hf_register_info fields[] = {
    { &hf_pair,
      { "Key/value pair", "kafka.sasl.oauthbearer.pair", FT_NONE, BASE_NONE, NULL, 0,
        "Key/value pair of the client's message", HFILL } },
    { &hf_key,
      { "Key", "kafka.sasl.oauthbearer.key", FT_STRING, BASE_NONE, NULL, 0,
        "Key: auth, or the name of an extension", HFILL } },
    { &hf_value,
      { "Value", "kafka.sasl.oauthbearer.value", FT_STRING, BASE_NONE, NULL, 0, "Value of the key", HFILL } },
    { &hf_token,
      { "Bearer token", "kafka.sasl.oauthbearer.token", FT_STRING, BASE_NONE, NULL, 0,
        "Token that identifies the client", HFILL } },
    { &hf_header,
      { "JWT header", "kafka.sasl.oauthbearer.jwt.header", FT_STRING, BASE_NONE, NULL, 0,
        "Decoded header of the JSON Web Token: its type and signature algorithm", HFILL } },
    { &hf_claims,
      { "JWT claims", "kafka.sasl.oauthbearer.jwt.claims", FT_STRING, BASE_NONE, NULL, 0,
        "Decoded claims of the JSON Web Token", HFILL } },
    { &hf_signature,
      { "JWT signature", "kafka.sasl.oauthbearer.jwt.signature", FT_BYTES, BASE_NONE, NULL, 0,
        "Decoded signature of the JSON Web Token", HFILL } },
    { &hf_failure,
      { "Failure", "kafka.sasl.oauthbearer.failure", FT_STRING, BASE_NONE, NULL, 0,
        "Reason why the server rejected the token", HFILL } },
};

void
kafka_register_oauthbearer(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}

/* ------------------------------------------------------------------------------------------------- JSON Web Tokens */

/* Decodes a part as base64url without padding (RFC 4648), and appends a NUL; NULL if it is not valid. */
static uint8_t *
decode_base64url(const kafka_token *token, kafka_token_range part, size_t *length)
{
    uint32_t size = part.end - part.start;
    char *text = (char *)wmem_alloc(token->pinfo->pool, size + 4);

    if (size % 4 == 1)
        return NULL;
    memcpy(text, token->text + part.start, size);
    for (uint32_t i = 0; i < size; i++) {
        if (!g_ascii_isalnum(text[i]) && text[i] != '-' && text[i] != '_')
            return NULL;
        text[i] = text[i] == '-' ? '+' : text[i] == '_' ? '/' : text[i];
    }
    while (size % 4 != 0)
        text[size++] = '=';
    text[size] = '\0';

    gsize decoded_length;
    unsigned char *decoded = g_base64_decode(text, &decoded_length);
    uint8_t *copy = (uint8_t *)wmem_alloc(token->pinfo->pool, decoded_length + 1);
    memcpy(copy, decoded, decoded_length);
    copy[decoded_length] = 0;
    g_free(decoded);
    *length = decoded_length;
    return copy;
}

static bool
is_object(const uint8_t *bytes, size_t length)
{
    return length >= 2 && bytes[0] == '{' && g_utf8_validate((const char *)bytes, (gssize)length, NULL);
}

/* The claim that contains the user's name, unless the broker has another sasl.oauthbearer.sub.claim.name. */
static const char *
find_user(const kafka_token *token, const uint8_t *claims, size_t length)
{
    bool is_refused;
    size_t budget = CLAIMS_BUDGET;
    kafka_json *all = kafka_json_parse_within(&budget, SIZE_MAX, (const char *)claims, length, &is_refused);
    const char *subject = kafka_json_string(all, "sub");
    const char *user = subject ? wmem_strdup(token->pinfo->pool, subject) : NULL;

    kafka_json_free(all);
    return user;
}

static void
show_json(const kafka_token *token, proto_item *item, const char *name, const uint8_t *bytes, size_t length)
{
    tvbuff_t *tvb = tvb_new_child_real_data(token->tvb, bytes, (unsigned)length, (int)length);

    kafka_add_data_source(token->pinfo, tvb, name);
    kafka_call_subdissector("json", tvb, token->pinfo, proto_item_add_subtree(item, ett_kafka_sasl_part), NULL);
}

/* Dissects a JSON Web Token; false if it is none. */
static bool
show_jwt(kafka_token *token, proto_tree *tree, kafka_token_range whole)
{
    kafka_token_range parts[3];
    uint8_t *bytes[3];
    size_t lengths[3];
    uint32_t at = whole.start;

    for (unsigned i = 0; i < 3; i++) {
        const char *dot = at < whole.end ? (const char *)memchr(token->text + at, '.', whole.end - at) : NULL;
        if ((dot != NULL) != (i < 2))
            return false;
        parts[i] = (kafka_token_range){ at, dot ? (uint32_t)(dot - token->text) : whole.end };
        bytes[i] = decode_base64url(token, parts[i], &lengths[i]);
        if (!bytes[i] || (i < 2 && !is_object(bytes[i], lengths[i])))
            return false;
        at = parts[i].end + 1;
    }
    token->user = find_user(token, bytes[1], lengths[1]);
    if (!tree)
        return true;

    kafka_token below = *token;
    below.tree = tree;
    proto_item *header = kafka_show_part(&below, hf_header, parts[0], parts[1].start, (const char *)bytes[0]);
    proto_item *claims = kafka_show_part(&below, hf_claims, parts[1], parts[2].start, (const char *)bytes[1]);
    show_json(token, header, "JWT header", bytes[0], lengths[0]);
    show_json(token, claims, "JWT claims", bytes[1], lengths[1]);
    if (lengths[2] > 0)
        proto_tree_add_bytes_with_length(tree, hf_signature, token->tvb, (int)parts[2].start,
                                         (int)(parts[2].end - parts[2].start), bytes[2], (int)lengths[2]);
    return true;
}

/* ------------------------------------------------------------------------------------------------- key/value pairs */

static void
show_value(kafka_token *token, proto_tree *tree, const char *key, kafka_token_range value)
{
    kafka_token below = *token;
    char *text = kafka_part_text(token, value);

    below.tree = tree;
    kafka_show_part(&below, hf_value, value, value.end, text);
    if (strcmp(key, "auth") != 0 || g_ascii_strncasecmp(text, SCHEME, strlen(SCHEME)) != 0)
        return;

    token->step = "bearer token";

    kafka_token_range bearer = { value.start + (uint32_t)strlen(SCHEME), value.end };
    proto_item *item = kafka_show_part(&below, hf_token, bearer, bearer.end, text + strlen(SCHEME));
    show_jwt(token, tree ? proto_item_add_subtree(item, ett_kafka_sasl_part) : NULL, bearer);
}

static void
show_pair(kafka_token *token, kafka_token_range part, uint32_t behind)
{
    const char *equals = (const char *)memchr(token->text + part.start, '=', part.end - part.start);

    if (!equals) {
        kafka_bad_token(token, part.start, "Key without a value");
        return;
    }

    kafka_token_range key = { part.start, (uint32_t)(equals - token->text) };
    kafka_token_range value = { key.end + 1, part.end };
    const char *name = kafka_part_text(token, key);
    proto_item *item = proto_tree_add_item(token->tree, hf_pair, token->tvb, (int)part.start,
                                           (int)(behind - part.start), ENC_NA);
    proto_tree *tree = token->tree ? proto_item_add_subtree(item, ett_kafka_sasl_part) : NULL;
    kafka_token below = *token;

    below.tree = tree;
    proto_item_append_text(item, ": %s", name);
    kafka_show_part(&below, hf_key, key, value.start, name);
    show_value(token, tree, name, value);
}

/* The status in a server's error (RFC 7628, 3.2.2). Only the codes of RFC 6750 are repeated, which hold no secret. */
static const char *
status_of(const kafka_token *token)
{
    static const char *const codes[] = { "invalid_token", "insufficient_scope", "invalid_request" };

    for (unsigned i = 0; i < G_N_ELEMENTS(codes); i++)
        if (strstr(token->text, codes[i]))
            return codes[i];
    return "an error";
}

static void
show_failure(kafka_token *token)
{
    kafka_token_range all = { 0, token->length };
    proto_item *item = kafka_show_part(token, hf_failure, all, all.end, token->text);

    token->step = "error from the server";
    if (token->text[0] == '{')
        token->refusal = status_of(token);
    if (token->tree && token->text[0] == '{')
        kafka_call_subdissector("json", token->tvb, token->pinfo, proto_item_add_subtree(item, ett_kafka_sasl_part),
                                NULL);
}

void
kafka_show_oauthbearer(kafka_token *token)
{
    uint32_t at = 0;

    if (!token->from_client) {
        show_failure(token);
        return;
    }
    if (!kafka_show_gs2_header(token, &at) && token->text[0] != SEPARATOR) {    /* or the answer to a failure */
        kafka_bad_token(token, 0, "Does not start like an OAUTHBEARER message");
        return;
    }
    while (kafka_token_has_part(token, at)) {
        kafka_token_range part = kafka_token_part(token, &at, SEPARATOR);
        if (part.end > part.start)
            show_pair(token, part, at);
    }
}
