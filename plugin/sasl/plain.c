/* plain.c
 * PLAIN messages: RFC 4616; passwords for Wireshark's list of credentials
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <epan/tap.h>

#include "mechanisms.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/credentials.h"
#include "wireshark/registrar.h"

static int hf_password = -1;
static int credentials_tap;

static hf_register_info fields[] = {
    { &hf_password,
      { "Password", "kafka.sasl.password", FT_STRING, BASE_NONE, NULL, 0, "Password of the user", HFILL } },
};

void
kafka_register_plain(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    credentials_tap = register_tap("credentials");
}

bool
kafka_credentials_are_listed(void)
{
    return KAFKA_HAS_CREDENTIALS && have_tap_listener(credentials_tap);
}

static void
queue_credential(const kafka_token *token)
{
    tap_credential_t *credential = wmem_new0(token->pinfo->pool, tap_credential_t);

    credential->num = token->pinfo->num;
    credential->username_num = token->pinfo->num;
    credential->password_hf_id = (unsigned)hf_password;
    credential->username = wmem_strdup(token->pinfo->pool, token->user);
    credential->proto = "Kafka";
    credential->info = wmem_strdup(token->pinfo->pool, "SASL PLAIN");
    tap_queue_packet(credentials_tap, token->pinfo, credential);
}

/* Authorization ID, user and password, separated by NUL. */
void
kafka_show_plain(kafka_token *token)
{
    uint32_t at = 0, behind_id, behind_user;

    if (!token->from_client) {
        kafka_bad_token(token, 0, "Unexpected token from the server: PLAIN has only one, from the client");
        return;
    }
    kafka_token_range id = kafka_token_part(token, &at, '\0');
    behind_id = at;
    kafka_token_range user = kafka_token_part(token, &at, '\0');
    behind_user = at;
    if (behind_id == id.end || behind_user == user.end || memchr(token->text + at, '\0', token->length - at)) {
        kafka_bad_token(token, 0, "A PLAIN token must contain exactly two NUL bytes");
        return;
    }

    kafka_token_range password = { behind_user, token->length };
    token->step = "credentials";
    token->user = kafka_part_text(token, user);
    kafka_show_part(token, hf_kafka_sasl_authorization_id, id, behind_id, kafka_part_text(token, id));
    kafka_show_part(token, hf_kafka_sasl_user, user, behind_user, token->user);
    kafka_show_part(token, hf_password, password, password.end, kafka_part_text(token, password));
    if (kafka_credentials_are_listed())
        queue_credential(token);
}
