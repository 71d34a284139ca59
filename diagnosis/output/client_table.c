/* client_table.c
 * The table of clients as text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "formats.h"

#include "client_lag.h"
#include "client_members.h"
#include "diagnosis/core/format.h"
#include "short_names.h"
#include "terminal.h"
#include "wireshark/passes.h"

#define TABLE_WIDTH  150
#define WINDOW_WIDTH 108 /* in Wireshark */
#define FIRST_ROWS   8
#define GAP          2
#define MOST_NAMES   3  /* of a detail */
#define NARROWEST    9  /* of a name that is shortened */
#define READABLE     24 /* a terminal loses columns before a name becomes narrower than this */
#define INDENT       "    "

enum {
    CLIENT_ID,
    ADDRESS,
    DIRECTION,
    TOPIC,
    GROUP,
    PARTITIONS,
    RECORDS,
    BYTES,
    FIRST,
    LAST,
    LAG,
    COMMIT_LAG,
    COLUMNS
};

static const struct {
    const char *title;
    bool is_name;      /* it may be shortened */
    bool is_essential; /* it is also on the page and in the window */
} columns[COLUMNS] = {
    { "Client ID", true, true },      { "Address", false, true }, { "Direction", false, true },
    { "Topic", true, true },          { "Group", true, true },    { "Partitions", false, false },
    { "Records", false, true },       { "Bytes", false, false },  { "First progress", false, false },
    { "Last progress", false, true }, { "Lag", false, true },     { "Commit lag", false, true },
};

static int
table_width(void)
{
    if (kafka_has_gui())
        return WINDOW_WIDTH;
    return kafka_terminal_width() ? kafka_terminal_width() : TABLE_WIDTH;
}

/* The cell of a row without progress says "none" only if the capture would have shown any. */
static const char *
explain_no_progress(const kafka_usage *sum)
{
    if (sum->gaps & ~KAFKA_GAP_END)
        return "unknown";
    if (sum->flow == KAFKA_PRODUCED && sum->unacknowledged < sum->records)
        return "unknown";
    return "none";
}

static void
fill_cells(char **cells, const kafka_client_row *row)
{
    const kafka_usage *sum = &row->sum;

    cells[CLIENT_ID] = g_strdup(sum->client->id);
    cells[ADDRESS] = g_strdup(sum->client->host);
    cells[DIRECTION] = g_strdup(kafka_flow_name(sum->flow));
    cells[TOPIC] = row->probable_topic ? g_strconcat(row->probable_topic, "?", NULL) : g_strdup(row->topic);
    cells[GROUP] = kafka_join_texts(row->details[KAFKA_USED_GROUP], MOST_NAMES);
    cells[PARTITIONS] = g_strdup_printf("%u", g_hash_table_size(row->partitions));
    uint64_t records = kafka_records_of_usage(sum);
    cells[RECORDS] = g_strdup_printf("%" PRIu64 "%s%s", records, sum->gaps ? "+" : "",
                                     row->repeated + sum->unacknowledged + sum->aborted > 0 ? "*" : "");
    cells[BYTES] = g_strdup_printf("%" PRIu64, sum->bytes);
    if (sum->first_progress.frame != 0 && !sum->is_older)
        cells[FIRST] =
            g_strdup_printf("after %.1f s", kafka_seconds(MAX(sum->first_progress.ns - sum->first_contact.ns, 0)));
    if (row->details[KAFKA_USED_ACKS]->len > 0 && sum->acks == 0) /* no response shows what became of its last write */
        cells[LAST] = g_strdup("acks=0");
    else if (sum->last_progress.frame != 0)
        cells[LAST] = g_strdup(kafka_format_position(sum->last_progress.ns).text);
    else
        cells[LAST] = g_strdup(explain_no_progress(sum));
    cells[LAG] = kafka_format_lag(row->lag);
    cells[COMMIT_LAG] = kafka_format_lag(row->commit_lag);
}

/* ---------------------------------------------------------------------------------------------------------- details */

static void add_detail(GPtrArray *details, const char *format, ...) G_GNUC_PRINTF(2, 3);

static void
add_detail(GPtrArray *details, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_ptr_array_add(details, g_strdup_vprintf(format, arguments));
    va_end(arguments);
}

static void
add_list(GPtrArray *details, const char *label, const GPtrArray *names, unsigned most)
{
    char *joined = kafka_join_texts(names, most);

    if (joined)
        add_detail(details, "%s%s", label, joined);
    g_free(joined);
}

/* A value that only some records had is followed by their number. */
static void
add_setting(GPtrArray *details, const char *label, const kafka_client_row *row, kafka_detail detail)
{
    const GPtrArray *values = kafka_counted_values(row, detail);
    GPtrArray *texts = g_ptr_array_new_with_free_func(g_free);
    bool is_mixed = kafka_is_mixed(row, detail);

    for (unsigned i = 0; i < values->len; i++) {
        const char *value = values->pdata[i];
        uint64_t records = kafka_detail_count(row->counts[detail], value);
        if (row->is_inherited[detail])
            add_detail(texts, "%s (in other requests)", value);
        else if (is_mixed)
            add_detail(texts, "%s (%s%" PRIu64 " record%s)", value, row->sum.gaps ? "at least " : "", records,
                       KAFKA_PLURAL(records));
        else
            add_detail(texts, "%s", value);
    }
    add_list(details, label, texts, MOST_NAMES);
    g_ptr_array_unref(texts);
}

static void
add_unknown_lag(GPtrArray *details, const char *name, kafka_lag_sum lag)
{
    if (kafka_is_lag_partial(lag))
        add_detail(details, "%s unknown in at least %" PRId64 " partition%s", name, lag.unknown,
                   KAFKA_PLURAL(lag.unknown));
}

/* Explains the marks in the row's cells. */
static void
describe_marks(GPtrArray *details, const kafka_client_row *row)
{
    const kafka_usage *sum = &row->sum;

    if (row->repeated > 0)
        add_detail(details, "at least %" PRIu64 " delivered again", row->repeated);
    if (sum->unacknowledged > 0)
        add_detail(details, "%s%" PRIu64 " not acknowledged", sum->gaps || sum->has_gaps ? "at least " : "",
                   sum->unacknowledged);
    if (sum->aborted > 0)
        add_detail(details, "%s%" PRIu64 " in aborted transactions", sum->gaps ? "at least " : "", sum->aborted);
    if (row->may_mix_groups) {
        add_detail(details, "may include the fetches of several groups");
        return;
    }
    if (row->has_loaded)
        add_detail(details, "it had read to the end; the lag is of later records");
    add_unknown_lag(details, "lag", row->lag);
    if (!kafka_is_lag_partial(row->lag) || row->commit_lag.unknown > row->lag.unknown)
        add_unknown_lag(details, "commit lag", row->commit_lag);
}

static void
describe_producer(GPtrArray *details, const kafka_client_row *row)
{
    const kafka_usage *sum = &row->sum;

    add_setting(details, "acks=", row, KAFKA_USED_ACKS);
    add_list(details, "compression ", row->codecs, UINT_MAX);
    add_setting(details, "", row, KAFKA_USED_IDEMPOTENCE);
    if (kafka_has_batch_size(sum))
        add_detail(details, "%.1f records per batch", kafka_records_per_batch(sum));
}

static void
describe_acknowledgements(GPtrArray *details, const kafka_ack_counts *counts)
{
    add_detail(details, "%s%" PRIu64 " accepted, %" PRIu64 " released, %" PRIu64 " rejected",
               counts->is_partial ? "at least " : "", counts->records[KAFKA_ACKNOWLEDGE_ACCEPT],
               counts->records[KAFKA_ACKNOWLEDGE_RELEASE], counts->records[KAFKA_ACKNOWLEDGE_REJECT]);
}

static void
describe_traffic(GPtrArray *details, const char *before, const kafka_usage *sum)
{
    bool is_partial = sum->has_gaps || sum->gaps;
    char requests[64] = "";

    if (sum->all.requests > 0 || !is_partial)
        snprintf(requests, sizeof requests, "%s%" PRIu64 " request%s, ", is_partial ? "at least " : "",
                 sum->all.requests, KAFKA_PLURAL(sum->all.requests));
    add_detail(details, "%s%s%" PRIu64 " connection%s, %s", before, requests, sum->all.connections,
               KAFKA_PLURAL(sum->all.connections), kafka_format_size(sum->all.bytes).text);
}

static void
describe_row(GPtrArray *details, const kafka_client_row *row, char *const *cells, const int *widths)
{
    int64_t age;

    if (widths[PARTITIONS] == 0 && row->topic)
        add_detail(details, "%s partition%s", cells[PARTITIONS], KAFKA_PLURAL(g_hash_table_size(row->partitions)));
    if (widths[BYTES] == 0 && row->topic)
        add_detail(details, "%s bytes", cells[BYTES]);
    if (widths[FIRST] == 0 && cells[FIRST])
        add_detail(details, "first progress %s", cells[FIRST]);
    if (row->probable_topic)
        add_detail(details, "topic ID %s", row->topic);
    if (row->sum.is_share_consumer)
        describe_acknowledgements(details, &row->acknowledged);
    describe_marks(details, row);
    add_setting(details, "", row, KAFKA_USED_SOFTWARE);
    add_setting(details, "user ", row, KAFKA_USED_USER);
    add_setting(details, "transactional ID ", row, KAFKA_USED_TRANSACTION);
    if (row->sum.is_follower)
        add_detail(details, "follower");
    if (row->sum.flow == KAFKA_PRODUCED)
        describe_producer(details, row);
    add_setting(details, "rack ", row, KAFKA_USED_RACK);
    if (row->sum.flow == KAFKA_FETCHED)
        add_setting(details, "broker rack ", row, KAFKA_USED_BROKER);
    if (kafka_record_age(row, &age) && age >= KAFKA_SECOND / KAFKA_MILLISECOND)
        add_detail(details, "last record %.1f s old when %s", (double)age / 1000, kafka_flow_name(row->sum.flow));
    add_list(details, "client's API versions removed from Kafka: ", row->removed_versions, UINT_MAX);
    if (row->sum.flow != KAFKA_NO_FLOW)
        describe_traffic(details, "client's total: ", &row->sum);
}

/* Joins the details with semicolons. On a terminal, a detail that does not fit the line begins the next one. */
static void
append_details(GString *table, const GPtrArray *details)
{
    int terminal = kafka_terminal_width();
    int margin = (int)strlen(INDENT);
    GString *line = g_string_new(NULL);

    for (unsigned i = 0; i < details->len; i++) {
        const char *detail = details->pdata[i];
        if (terminal &&
            margin + kafka_columns_of(line->str) + (int)strlen("; ") + kafka_columns_of(detail) > terminal) {
            kafka_append_wrapped(table, "", margin, table_width(), line->str);
            g_string_truncate(line, 0);
        }
        if (line->len > 0)
            g_string_append(line, "; ");
        g_string_append(line, detail);
    }
    kafka_append_wrapped(table, "", margin, table_width(), line->str);
    g_string_free(line, true);
}

/* ----------------------------------------------------------------------------------------------------------- layout */

static int
length_of(const char *cell)
{
    return cell ? kafka_columns_of(cell) : 1;
}

/* By how much a row is too wide if no name is wider than `longest`. */
static int
excess_of(const int *widths, int longest)
{
    int excess = -GAP - table_width();

    for (unsigned column = 0; column < COLUMNS; column++)
        if (widths[column] > 0)
            excess += GAP + (columns[column].is_name ? MIN(widths[column], longest) : widths[column]);
    return excess;
}

/* A column that is left out has the width 0. Names in a pipe stay whole, so that they can be given to selectors. */
static void
choose_widths(int *widths, char *const *cells, unsigned lines, bool is_narrow)
{
    static const unsigned giving_way[] = { FIRST, BYTES, PARTITIONS, GROUP, ADDRESS, COMMIT_LAG, LAST };

    for (unsigned column = 0; column < COLUMNS; column++) {
        widths[column] = 0;
        for (size_t line = 0; line < lines && (!is_narrow || columns[column].is_essential); line++)
            widths[column] = MAX(widths[column], length_of(cells[line * COLUMNS + column]));
    }
    for (unsigned i = 0; i < array_length(giving_way) && kafka_terminal_width(); i++)
        if (excess_of(widths, columns[giving_way[i]].is_essential ? READABLE : INT_MAX) > 0)
            widths[giving_way[i]] = 0;
    for (int excess = kafka_has_gui() || kafka_terminal_width() ? excess_of(widths, INT_MAX) : 0; excess > 0;
         excess--) {
        unsigned widest = CLIENT_ID;
        for (unsigned column = 0; column < COLUMNS; column++)
            if (columns[column].is_name && widths[column] > widths[widest])
                widest = column;
        if (widths[widest] > NARROWEST)
            widths[widest]--;
    }
}

static void
choose_cuts(int *cuts, char *const *cells, unsigned lines, const int *widths)
{
    for (unsigned column = 0; column < COLUMNS; column++) {
        GPtrArray *names = g_ptr_array_new();
        for (size_t line = 0; line < lines && columns[column].is_name; line++)
            g_ptr_array_add(names, cells[line * COLUMNS + column]);
        cuts[column] = kafka_choose_cut(names, widths[column]);
        g_ptr_array_unref(names);
    }
}

static void
append_cell(GString *table, const char *cell, int width, int cut, bool is_number)
{
    char *shown = kafka_shorten_name(cell ? cell : "-", width, cut);
    int spaces = width - kafka_columns_of(shown);

    if (is_number)
        g_string_append_printf(table, "%*s%s", spaces, "", shown);
    else
        g_string_append_printf(table, "%s%*s", shown, spaces, "");
    g_free(shown);
}

static const char *
explain_no_topic(const kafka_usage *sum)
{
    if (sum->is_legacy)
        return "topics of Kafka 0.7 are not counted here";
    if (sum->gaps && sum->all.requests == 0)
        return "its requests could not be read";
    if (sum->gaps || sum->has_gaps)
        return "some messages could not be read";
    if (sum->has_flow[KAFKA_PRODUCED])
        return "Produce and Fetch without a topic";
    return "no Produce or Fetch request";
}

/* `row` is NULL for the titles. A client without a topic has a remark in place of its empty columns. */
static void
append_row(GString *table, const kafka_client_row *row, char *const *cells, const int *widths, const int *cuts,
           bool is_page)
{
    unsigned count = row && !row->topic && row->sum.flow == KAFKA_NO_FLOW ? DIRECTION : COLUMNS;
    GPtrArray *details = g_ptr_array_new_with_free_func(g_free);

    for (unsigned column = 0; column < count; column++) {
        if (widths[column] > 0) {
            g_string_append_printf(table, "%*s", column > 0 ? GAP : 0, "");
            append_cell(table, cells[column], widths[column], cuts[column], column >= PARTITIONS);
        }
        /* A cell for which there is no room is shown in full among the details. */
        const char *title = columns[column].title, *cell = columns[column].is_essential ? cells[column] : NULL;
        if (row && cell && kafka_columns_of(cell) > widths[column])
            add_detail(details, "%c%s %s", g_ascii_tolower(*title), title + 1, cell);
    }
    if (count < COLUMNS) {
        g_string_append_printf(table, "  %s", explain_no_topic(&row->sum));
        unsigned first = details->len; /* a shortened name stays below the row */
        describe_traffic(details, "", &row->sum);
        add_list(details, "group ", row->details[KAFKA_USED_GROUP], MOST_NAMES);
        if (!kafka_terminal_width()) { /* the row itself has room for them */
            for (unsigned i = first; i < details->len; i++)
                g_string_append_printf(table, "; %s", (const char *)details->pdata[i]);
            g_ptr_array_set_size(details, (int)first);
        }
    }
    g_string_append_c(table, '\n');
    if (row && !is_page)
        describe_row(details, row, cells, widths);
    append_details(table, details);
    g_ptr_array_unref(details);
}

static void
append_table(GString *table, const GPtrArray *rows, unsigned count, bool is_page)
{
    size_t cell_count = ((size_t)count + 1) * COLUMNS;
    char **cells = g_new0(char *, cell_count);
    int widths[COLUMNS], cuts[COLUMNS];
    GHashTable *members = is_page ? NULL : kafka_index_members();
    unsigned gaps = 0;
    bool has_partial_lag = false;
    bool has_attempts = false, has_aborted = false, has_probable = false, has_id = false, has_first = false,
         has_last = false;

    for (unsigned column = 0; column < COLUMNS; column++)
        cells[column] = g_strdup(columns[column].title);
    for (size_t i = 0; i < count; i++) {
        fill_cells(&cells[(i + 1) * COLUMNS], rows->pdata[i]);
        const kafka_client_row *row = rows->pdata[i];
        if (row->sum.flow != KAFKA_NO_FLOW)
            gaps |= row->sum.gaps;
        if (g_strcmp0(row->topic, row->topic_id) == 0)
            has_id = true;
        if (row->repeated + row->sum.unacknowledged > 0)
            has_attempts = true;
        if (row->sum.aborted > 0)
            has_aborted = true;
        if (kafka_is_lag_partial(row->lag) || kafka_is_lag_partial(row->commit_lag))
            has_partial_lag = true;
        if (row->probable_topic != NULL)
            has_probable = true;
        if (cells[(i + 1) * COLUMNS + FIRST] != NULL)
            has_first = true;
        if (row->sum.last_progress.frame != 0)
            has_last = true;
    }
    choose_widths(widths, cells, count + 1, is_page || kafka_has_gui());
    choose_cuts(cuts, cells, count + 1, widths);
    for (size_t i = 0; i <= count; i++) {
        if (!is_page && i > 1 && widths[GROUP] == 0) /* the details take several lines */
            g_string_append_c(table, '\n');
        if (!is_page && kafka_has_gui())
            g_string_append_printf(table, "%c ", i > 0 && i <= KAFKA_NUMBERED_ROWS ? (int)('0' + i) : ' ');
        append_row(table, i > 0 ? rows->pdata[i - 1] : NULL, &cells[i * COLUMNS], widths, cuts, is_page);
        if (members && i > 0)
            kafka_append_members(table, rows->pdata[i - 1], members, (int)strlen(INDENT), table_width());
    }
    if (members)
        g_hash_table_unref(members);
    for (size_t i = 0; i < cell_count; i++)
        g_free(cells[i]);
    g_free((void *)cells);
    if (has_last && !is_page)
        g_string_append(table, "Progress means that records were acknowledged or newly delivered.\n"
                               "A last progress of \"N of M s\" was in second N of an M-second capture.\n");
    if (has_first && !is_page)
        g_string_append(table, "The time to the first progress counts from the client's first contact.\n");
    for (unsigned gap = 1; gap <= gaps; gap <<= 1)
        if (gaps & gap)
            g_string_append_printf(table, "+: The count is partial: %s.\n", kafka_gap_text(gap));
    if (has_partial_lag)
        g_string_append(table, "A lag that leaves out partitions has a +, or is \"unknown\" instead of 0.\n");
    if (has_attempts)
        g_string_append(table, "*: The count includes records that were not acknowledged, or were delivered again.\n");
    if (has_aborted)
        g_string_append(table, "*: The count includes aborted records, which a read_committed consumer discards.\n");
    if (has_probable)
        g_string_append(table,
                        "?: The name is probable: the fetches have only a topic ID, and their group uses this name.\n");
    if (has_id && !is_page)
        g_string_append_printf(table, "%s gives topic IDs their names.\n",
                               kafka_has_gui() ? "The Kafka preference \"Topic names file\""
                                               : "--topic-names (the preference kafka.topic_names)");
}

char *
kafka_format_clients(const GPtrArray *rows, const char *heading)
{
    GString *table = g_string_new(rows->len == 0 ? "No clients.\n" : heading);

    if (rows->len > 0)
        append_table(table, rows, rows->len, false);
    return g_string_free(table, false);
}

void
kafka_append_first_clients(GString *page)
{
    GPtrArray *rows = kafka_list_client_rows(0);

    if (rows->len > 0) {
        g_string_append(page, "\nCompare who writes and reads what with what you expect:\n");
        append_table(page, rows, MIN(rows->len, FIRST_ROWS), true);
        if (rows->len > FIRST_ROWS)
            g_string_append_printf(page, "All %u rows", rows->len);
        else
            g_string_append(page, "More columns");
        g_string_append(page, kafka_has_gui() ? ": Statistics > Kafka Clients.\n"
                                              : ": kafkashark clients (tshark: -z kafka,clients).\n");
    }
    g_ptr_array_unref(rows);
}
