"""Conceals the secret settings that a broker's error message repeats. Such a repetition is called an echo.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from .secret_apis import MASK

MIN_ECHO = 4  # A secret below this length would match too many ordinary words.
# How Kafka's ConfigException and JaasConfig quote what they reject
REJECTED_VALUE = re.compile(r"(?<=Invalid value ).*(?= for configuration )|(?<=for key ').*(?=' in JAAS config)", re.S)


class Echoes:
    """Remembers the secrets of a capture. With a limit, it keeps only that many of the latest ones."""

    def __init__(self, limit: int | None = None) -> None:
        self._limit = limit
        self._secrets: dict[str, None] = {}  # the oldest comes first

    def remember(self, secret: str) -> None:
        if len(secret) < MIN_ECHO:
            return
        self._secrets[secret] = None
        if self._limit is not None and len(self._secrets) > self._limit:
            del self._secrets[next(iter(self._secrets))]

    def concealed(self, error_message: str) -> str:
        """Return an error message without the values that it rejects, and without the remembered secrets."""
        text = REJECTED_VALUE.sub(MASK, error_message)
        repeated = [secret for secret in self._secrets if secret in text]
        for secret in sorted(repeated, key=len, reverse=True):  # A longer secret may contain a shorter one.
            text = text.replace(secret, MASK)
        return text
