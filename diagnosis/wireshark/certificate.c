/* certificate.c
 * What Wireshark's X.509 dissectors decode in a certificate
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "certificate.h"

#include <wsutil/nstime.h>
#include <wsutil/str_util.h>

#include "wireshark/compat.h"
#include "wireshark/private_tree.h"

/* Object identifiers: RFC 5280, appendix A */
#define COMMON_NAME      "2.5.4.3"
#define SUBJECT_ALT_NAME "2.5.29.17"

#define DATE_AND_TIME 19 /* the length of "2026-12-23 11:34:23" */

/* A UTCTime is a string such as "2026-12-23 11:34:23 (UTC)". RFC 5280, 4.1.2.5.1, allows no other zone. */
static bool
read_time(wmem_allocator_t *pool, const proto_node *choice, int64_t *seconds)
{
    const proto_node *item = kafka_find_item(choice, "x509af.utcTime");
    nstime_t parsed;

    if (!item)
        item = kafka_find_item(choice, "x509af.generalizedTime");
    if (item && item->finfo->hfinfo->type == FT_ABSOLUTE_TIME) {
        *seconds = fvalue_get_time(KAFKA_VALUE_OF(item->finfo))->secs;
        return true;
    }

    const char *text = kafka_item_text(pool, item);
    if (!text || strlen(text) < DATE_AND_TIME || strcmp(text + DATE_AND_TIME, " (UTC)") != 0 ||
        !iso8601_to_nstime(&parsed, wmem_strdup_printf(pool, "%.*sZ", DATE_AND_TIME, text), ISO8601_DATETIME))
        return false;
    *seconds = parsed.secs;
    return true;
}

static bool
is_identifier(wmem_allocator_t *pool, const proto_node *item, const char *filter_name, const char *identifier)
{
    if (!kafka_item_is(item, filter_name))
        return false;

    const char *value = fvalue_to_string_repr(pool, KAFKA_VALUE_OF(item->finfo), FTREPR_DISPLAY, BASE_NONE);
    return g_strcmp0(value, identifier) == 0;
}

/* Each of the string types that an attribute may have is a field of its own. */
static const char *
read_attribute(wmem_allocator_t *pool, const proto_node *attribute)
{
    const char *text = NULL;

    for (const proto_node *item = attribute; item && !text; item = kafka_next_item(attribute, item)) {
        if (item->finfo && g_str_has_prefix(item->finfo->hfinfo->abbrev, "x509sat."))
            text = kafka_item_text(pool, item);
    }
    return text;
}

/* False if a common name was not decoded. */
static bool
read_subject(wmem_allocator_t *pool, const proto_node *subject, kafka_certificate *certificate)
{
    for (const proto_node *item = subject; item; item = kafka_next_item(subject, item)) {
        if (!is_identifier(pool, item, "x509if.oid", COMMON_NAME))
            continue;
        certificate->common_name = read_attribute(pool, item->parent);
        if (!certificate->common_name)
            return false;
    }
    return subject != NULL;
}

/* Other extensions have names of the same types, such as those of the issuer. */
static const proto_node *
find_alternative_names(wmem_allocator_t *pool, const proto_node *root)
{
    for (const proto_node *item = root; item; item = kafka_next_item(root, item)) {
        if (is_identifier(pool, item, "x509af.extension.id", SUBJECT_ALT_NAME))
            return item->parent;
    }
    return NULL;
}

/* False if the extension was not decoded to its end. */
static bool
read_alternative_names(wmem_allocator_t *pool, const proto_node *extension, kafka_certificate *certificate)
{
    wmem_array_t *names = wmem_array_new(pool, sizeof(const char *));
    wmem_array_t *addresses = wmem_array_new(pool, sizeof(const char *));
    const field_info *last = NULL;

    for (const proto_node *item = extension; item; item = kafka_next_item(extension, item)) {
        const char *ip = kafka_item_address(pool, item);
        char *name = kafka_item_is(item, "x509ce.dNSName") ? kafka_item_bytes_as_text(pool, item) : NULL;
        if (ip)
            wmem_array_append_one(addresses, ip);
        if (name) {
            ascii_strdown_inplace(name);
            wmem_array_append_one(names, name);
        }
        if (kafka_item_is(item, "x509ce.GeneralName"))
            last = item->finfo;
    }
    certificate->dns_name_count = wmem_array_get_count(names);
    certificate->dns_names = (const char **)wmem_array_get_raw(names);
    certificate->address_count = wmem_array_get_count(addresses);
    certificate->addresses = (const char **)wmem_array_get_raw(addresses);
    return last && last->start + last->length == extension->finfo->start + extension->finfo->length;
}

void
kafka_read_certificate(wmem_allocator_t *pool, const proto_node *item, kafka_certificate *certificate)
{
    const proto_node *extension = find_alternative_names(pool, item);

    *certificate = (kafka_certificate){ 0 };
    certificate->has_validity = read_time(pool, kafka_find_item(item, "x509af.notBefore"), &certificate->not_before) &&
                                read_time(pool, kafka_find_item(item, "x509af.notAfter"), &certificate->not_after);

    bool has_subject = read_subject(pool, kafka_find_item(item, "x509af.subject"), certificate);
    bool has_alternatives = !extension || read_alternative_names(pool, extension, certificate);
    bool has_signature = kafka_find_item(item, "x509af.encrypted") != NULL; /* it follows the extensions */
    certificate->has_all_names = has_subject && has_alternatives && has_signature;
}
