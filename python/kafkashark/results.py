"""The types of what exchanges() yields. docs/json.md explains the keys.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import Literal, TypedDict


class ExchangeError(TypedDict):
    error: str
    topic: str | None
    partition: int | None
    group: str | None
    message: str | None


class Exchange(TypedDict):
    time: str
    seconds: float
    request_frame: int | None
    response_frame: int | None
    request_file: str | None
    response_file: str | None
    stream: int
    client: str
    client_port: int
    client_id: str | None
    broker: str
    second_leg: bool
    api: str | None
    api_key: int | None
    api_version: int | None
    probable_api: bool
    assumed_version: int | None
    correlation_id: int | None
    response_ms: float | None
    max_wait_ms: int | None
    queue_ms: float | None
    request: str | None
    response: str | None
    outcome: Literal['ok', 'error', 'unanswered', 'not_due', 'no_response_expected', 'unknown']
    unpaired: str | None
    after_close: bool
    routine: bool
    errors: list[ExchangeError]
