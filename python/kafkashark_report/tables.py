"""The queries behind the tables. Each has a row limit, and most give the number of rows before the limit in `total`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from .database import Database, Row

MAX_FINDINGS = 50
MAX_FINDINGS_PER_CAUSE = 10
MAX_ROWS = 200
FIRST_CLIENT_ROWS = 8  # below a verdict without problems
MAX_SLOWEST = 50
# Without a limit for each API, long polls would fill the table of the slowest exchanges.
MAX_SLOWEST_PER_API = 10


def findings(data: Database) -> list[Row]:
    """Return the findings to show. `is_first` marks the first one of each cause.

    A finding from several captures is listed once, with the evidence of the capture where it is most frequent. A ring
    buffer counts as one capture. Within a capture, the order is the plugin's `rank`, in which symptoms follow their
    cause. Captures are interleaved by `position`: the severity and rank of a cause, which its symptoms inherit.
    """
    return data.query(f"""
        with merged as (
            select *, coalesce(ring, file) as capture, count(distinct capture) over subject as captures,
                max([list_position(['error', 'warning', 'note'], severity), rank]) filter (symptom_of is null)
                    over (partition by capture order by rank) as position
            from findings window subject as (partition by cause, severity, client, client_id, broker, topic, "group")
            qualify capture = first_value(capture) over (subject order by count desc, capture))
        select *, count(*) over () as total,
            row_number() over (partition by cause, symptom_of is null order by position, capture, rank) = 1 as is_first
        from merged
        qualify row_number() over (partition by cause order by position, capture, rank) <= {MAX_FINDINGS_PER_CAUSE}
        order by position, capture, rank limit {MAX_FINDINGS}
    """)


def response_times(data: Database) -> list[Row]:
    return data.query(f"""
        select api, broker, count(*) as exchanges, percentile(response_ms, 0.5) as p50,
            percentile(response_ms, 0.99) as p99, max(response_ms) as max, avg(send_ms) as send_ms,
            avg(queue_ms) as queue_ms, avg(broker_ms) as broker_ms, avg(receive_ms) as receive_ms,
            count(*) over () as total
        from exchanges where response_ms is not null
        group by api, broker order by exchanges desc, api, broker limit {MAX_ROWS}
    """)


def clients(data: Database) -> list[Row]:
    return data.query(f"""
        select client, client_id, sum(exchanges) as exchanges, sum(bytes) as bytes,
            list_sort(list_distinct(list(broker))) as brokers, list_sort(list_distinct(list("group"))) as groups,
            list_sort(list_distinct(list(client_software))) as software,
            list_sort(list_distinct(list(api || ' v' || version))) as apis, count(*) over () as total
        from (
            select client, client_id, broker, "group", client_software, api, version, count(*) as exchanges,
                coalesce(sum(request_bytes), 0) + coalesce(sum(response_bytes), 0) as bytes
            from exchanges group by all)
        group by client, client_id order by bytes desc, client, client_id limit {MAX_ROWS}
    """)


def latest_lag(name: str) -> str:
    """Return the SQL for a lag and its mark, both from the latest row that has either."""
    has_either = f'filter ({name} is not null or partial_{name})'
    is_partial = f'partial_{name} or has_several_groups'
    return f"""
        arg_max_null({name}, contact_ms) {has_either} as {name},
        arg_max_null({is_partial}, contact_ms) {has_either} as partial_{name}
    """


def client_rows(data: Database) -> list[Row]:
    """Return the rows of `kafkashark clients`, added up over all diagnoses. The lags are from the latest one.

    Of several groups with one client ID, the highest lag is shown as partial.
    Acks and idempotence are null if they varied.
    A client's row without a topic is left out if the client also has rows with topics.
    """
    return data.query(f"""
        with marked as (
            select * replace (max(lag) over same_row as lag, max(commit_lag) over same_row as commit_lag),
                count(distinct "group") over same_row > 1 as has_several_groups
            from outcomes where type = 'client'
            window same_row as (partition by diagnosis, client, client_id, topic, direction)),
        added as (
            select client, client_id, topic, direction, sum(records) as records,
                sum(bytes) as bytes, sum(batches) as batches, max(partitions) as partitions,
                bool_or(partial) as partial, bool_or(follower) as follower,
                if(len(list(distinct idempotent) filter (batches > 0)) = 1, min(idempotent), null) as idempotent,
                if(len(list(distinct acks) filter (batches > 0)) = 1, min(acks), null) as acks,
                {latest_lag('lag')}, {latest_lag('commit_lag')},
                min(begin_ms) as begin_ms, max(end_ms) as end_ms, texts(list("group")) as groups,
                texts(list(software)) as software, texts(list("user")) as users,
                texts(list(transactional_id)) as transactional_ids, texts(list(rack)) as racks,
                texts(list(broker_rack)) as broker_racks, texts(flatten(list(split(compression, ', ')))) as compression,
                texts(flatten(list(removed_versions))) as removed_versions
            from marked group by client, client_id, topic, direction)
        select *, count(*) over () as total
        from (from added qualify topic is not null or count(topic) over (partition by client, client_id) = 0)
        order by follower, greatest(lag, commit_lag, 0) desc, bytes desc, client_id, client, topic, direction
        limit {MAX_ROWS}
    """)


def lacks_client_rows(data: Database) -> bool:
    """Return whether any diagnosis is from a release that did not store the table of clients.

    Such a diagnosis has rows for connections, but none for clients.
    """
    query = "select diagnosis from outcomes group by all having bool_or(type = 'peer') and not bool_or(type = 'client')"
    return bool(data.query(query))


def topic_clients(data: Database) -> list[Row]:
    """Return who produced and fetched each topic, according to the exchanges. Older datasets lack client_rows()."""
    return data.query(f"""
        from (
            select topic, direction, client, client_id, sum(records) as records, sum(bytes) as bytes,
                max(lag) as lag, count(*) over () as total
            from topic_traffic group by topic, direction, client, client_id
            order by bytes desc, records desc, topic, client, client_id limit {MAX_ROWS})
        order by topic, direction desc, bytes desc, client, client_id
    """)


def peers(data: Database) -> list[Row]:
    """Return the TCP counters of each pair of client host and broker.

    The columns that begin with all_ are sums over all pairs, including those beyond the row limit.
    """
    return data.query(f"""
        select *, count(*) over () as total, sum(connections) over () as all_connections,
            sum(failed) over () as all_failed, sum(to_broker) over () as all_to_broker,
            sum(from_broker) over () as all_from_broker, sum(retransmissions) over () as all_retransmissions,
            sum(undecrypted) over () as all_undecrypted
        from (
            select client, broker, sum(connections) as connections, sum(failed_connections) as failed,
                sum(bytes_to_broker) as to_broker, sum(bytes_from_broker) as from_broker,
                to_broker + from_broker as bytes, sum(undecrypted_bytes) as undecrypted,
                sum(retransmissions) as retransmissions, bool_or(encrypted) as encrypted, min(begin_ms) as begin_ms,
                max(end_ms) as end_ms, count(*) as parts, sum(failed_tls) as failed_tls
            from outcomes where type = 'peer' group by client, broker)
        order by bytes desc, client, broker limit {MAX_ROWS}
    """)


def slowest(data: Database) -> list[Row]:
    """Return the slowest exchanges, the slowest first. Equally slow ones are ordered by their API."""
    return data.query(f"""
        select unnest(max_by(struct_pack(
            response_ms, send_ms, queue_ms, broker_ms, receive_ms, api, version, client, client_id, broker, errors,
            incomplete, request_file, request_frame, response_file, response_frame, stream, correlation_id, client_port,
            request_ms := milliseconds(request_time)), response_ms, {MAX_SLOWEST_PER_API}), recursive := true)
        from exchanges where response_ms is not null
        group by exchanges.api order by 1 desc, exchanges.api limit {MAX_SLOWEST}
    """)
