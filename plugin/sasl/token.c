/* token.c
 * What the SASL mechanisms share
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "token.h"

#include "types/ascii.h"
#include "wireshark/builtin.h"
#include "wireshark/expert.h"
#include "wireshark/registrar.h"

#define MAX_ATTRIBUTES 100              /* per token */

int hf_kafka_sasl_user = -1;
int hf_kafka_sasl_authorization_id = -1;
int ett_kafka_sasl_part = -1;

static int hf_channel_binding = -1;

static hf_register_info fields[] = {
    { &hf_kafka_sasl_user,
      { "User", "kafka.sasl.user", FT_STRING, BASE_NONE, NULL, 0, "Name of the user who authenticates", HFILL } },
    { &hf_kafka_sasl_authorization_id,
      { "Authorization ID", "kafka.sasl.authorization_id", FT_STRING, BASE_NONE, NULL, 0,
        "Identity to act as, if it is not the user's own", HFILL } },
    { &hf_channel_binding,
      { "Channel binding", "kafka.sasl.gs2_channel_binding", FT_STRING, BASE_NONE, NULL, 0,
        "Channel binding flag: n, y, or p= and the type of channel binding", HFILL } },
};

static int *const trees[] = { &ett_kafka_sasl_part };

void
kafka_register_token(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
}

kafka_token_range
kafka_token_part(const kafka_token *token, uint32_t *at, char separator)
{
    const char *end = (const char *)memchr(token->text + *at, separator, token->length - *at);
    kafka_token_range part = { *at, end ? (uint32_t)(end - token->text) : token->length };

    *at = end ? part.end + 1 : part.end;
    return part;
}

bool
kafka_token_has_part(kafka_token *token, uint32_t at)
{
    if (at >= token->length)
        return false;
    if (token->parts == MAX_ATTRIBUTES)
        kafka_bad_token(token, at, "Too many attributes; the remaining ones are not shown");
    return token->parts++ < MAX_ATTRIBUTES;
}

char *
kafka_part_text(const kafka_token *token, kafka_token_range part)
{
    int32_t length = (int32_t)(part.end - part.start);

    return length > 0 ? (char *)kafka_text_at(token->pinfo->pool, token->tvb, part.start, length)
                      : wmem_strdup(token->pinfo->pool, "");
}

proto_item *
kafka_show_part(const kafka_token *token, int hf, kafka_token_range part, uint32_t behind, const char *text)
{
    return proto_tree_add_string(token->tree, hf, token->tvb, (int)part.start, (int)(behind - part.start), text);
}

void
kafka_unescape_name(char *name)
{
    char *to = name;

    for (const char *from = name; *from; to++) {
        bool comma = strncmp(from, "=2C", 3) == 0, equals = strncmp(from, "=3D", 3) == 0;
        *to = comma ? ',' : equals ? '=' : *from;
        from += comma || equals ? 3 : 1;
    }
    *to = '\0';
}

bool
kafka_show_gs2_header(kafka_token *token, uint32_t *at)
{
    uint32_t behind = *at;
    kafka_token_range binding = kafka_token_part(token, &behind, ',');
    uint32_t begin_of_id = behind;
    kafka_token_range id = kafka_token_part(token, &behind, ',');
    char *text = kafka_part_text(token, binding);

    if (id.end == token->length || (strcmp(text, "n") != 0 && strcmp(text, "y") != 0 && strncmp(text, "p=", 2) != 0))
        return false;
    kafka_show_part(token, hf_channel_binding, binding, begin_of_id, text);

    char *name = kafka_part_text(token, id);
    if (strncmp(name, "a=", 2) == 0) {
        kafka_unescape_name(name + 2);
        kafka_show_part(token, hf_kafka_sasl_authorization_id, id, behind, name + 2);
    }
    *at = behind;
    return true;
}

void
kafka_bad_token(const kafka_token *token, uint32_t offset, const char *what)
{
    kafka_add_expert_info(token->tree, token->pinfo, token->tvb, offset, 0, KAFKA_BAD_TOKEN, "%s", what);
}
