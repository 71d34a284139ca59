"""Decides whether a dump is a request or a response. Many other bytes also begin with a plausible request header.

A small correlation ID looks like the API key and version of Produce, and a response's first topic like a client ID.
So such a dump is a request only if its body has a name, or if it was tried as each response and none fits.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Callable

from .dumps import Dump, is_likely, uint32
from .framing import (
    MAX_SIZE_ERROR,
    PRODUCE,
    Attempt,
    Header,
    best_attempt,
    client_id_in,
    has_size,
    is_evident_request,
    names_api,
    request_in,
)
from .guessing import MAX_GUESSES, Guess, Guesses
from .links import Link

# A structure that begins with its record type may seem to be a large request that is cut. So it is no evidence that a
# request decodes, if its size field promises this many further bytes.
MAX_MISSING = 1 << 15
MAX_NEW_HEADERS = 8  # Up to this many dumps are tried as responses if no earlier request has had their header.
COUNT_AND_PARTITION = 8  # bytes
MAX_PARTITIONS = 10_000  # A topic rarely has so many, and a usual timeout in milliseconds is larger.
API_VERSIONS = 18  # Clients send versions of this API that neither the broker nor the dissector may know.


class Candidate:
    """A dump that may be a message, with all that is known about it.

    `hint` is True if the text says that the dump is a request, False for a response, and None if it says neither.
    `link` is the connection to which the dump would belong, and `tried` says how it decodes in each of its framings.
    """

    def __init__(self, dump: Dump, link: Link, hint: bool | None, tried: list[Attempt]) -> None:
        self.dump = dump
        self.link = link
        self.hint = hint
        # The words of a log may mislead, but the direction of a stream is certain.
        self.must_be_request = dump.is_stream and hint is True
        self.must_be_response = dump.is_stream and hint is False
        self._was_tried = bool(tried)
        if self.must_be_request or self.must_be_response:
            tried = [attempt for attempt in tried if attempt.framing.is_request == hint]
        # `request` is the best attempt to read the dump as the request that its own header states.
        # `named` is the best attempt to read it as the message that --request or --response names.
        self.request = best_attempt(dump, [attempt for attempt in tried if not attempt.framing.is_named])
        self.named = best_attempt(dump, [attempt for attempt in tried if attempt.framing.is_named])

    def hint_or(self, default: bool) -> bool:
        """Return whether the text says that the dump is a request, or the default if it says nothing."""
        return default if self.hint is None else self.hint

    def is_request_without_trial(self) -> bool:
        """Return whether the dump is so evidently a request that no framing had to be tried."""
        return not self._was_tried and not self.must_be_response and is_evident_request(self.dump)

    def begins_with_known_header(self) -> bool:
        """Return whether the dump begins, without a size, with a request header that the link has already had."""
        data = self.dump.data
        client_id = client_id_in(data, 0)
        if client_id and client_id == self.link.client_id:
            return True
        if not self.link.lacked_size or has_size(self.dump):
            return False
        # Without a client ID, the API key, the version and the correlation ID must all be the same.
        heads = self.link.unanswered.get(data[4:8])
        return heads is not None and data.startswith(heads[-1][4:])

    def is_request_despite_id(self) -> bool:
        """Return whether the dump is a request, even if its API key and version equal an awaited correlation ID.

        A request has those two fields at the offset where a response has its correlation ID.
        """
        attempt = self.request
        if not attempt:
            return False
        header = request_in(self.dump.data, attempt.framing.start)
        if not header:
            return False
        is_same_client = header.client == self.link.client_id
        if self.hint and header.client and is_same_client:
            return True
        fits = attempt.verdict.fits and attempt.is_significant(self.dump)
        return fits and (is_same_client or attempt.framing.missing == 0)

    def is_request(self, guesses: Guesses, known_headers: set[Header]) -> bool:
        """Return whether there is enough evidence for the attempt `request`.

        `known_headers` are those of the earlier requests in the text.
        """
        dump = self.dump
        attempt = self.request
        if not attempt or not is_likely(dump):
            return False
        header = request_in(dump.data, attempt.framing.start)
        if not attempt.framing.kind or not header:  # It was tried as a request of Kafka 0.7.
            return attempt.verdict.fits
        is_significant = attempt.is_significant(dump)
        if self.link.is_legacy and not (header.client and is_significant):
            return False  # The responses of Kafka 0.7 begin with zeros, as Produce v0 does.
        if header.client and (header.is_distinct or self._is_head_of_produce(attempt, header)):
            return True
        if attempt.is_exact and self._is_recognized(attempt, header):
            if header.is_distinct or header.client or self.hint is True:
                return True
            # A response with a member's assignment may have exactly the layout of a Produce request without records.
            guess = guesses.within(MAX_GUESSES, dump)
            return not (guess and guess.is_exact and guess.responses)
        named = self.named
        if named and (named.verdict.fits or not is_significant or named.decoded(dump) >= attempt.decoded(dump)):
            return False  # What the user has named explains the bytes at least as well.
        return self._is_request_on_balance(attempt, header, guesses, known_headers)

    def _is_head_of_produce(self, attempt: Attempt, header: Header) -> bool:
        """Return whether a dump that is cut before any topic, as strace cuts it, begins like a Produce request.

        In a response, a count of topics would be in the place of the correlation ID, and the supposed client ID would
        be followed by a count of partitions and by the number of the first one.
        """
        framing, verdict = attempt
        is_cut = framing.has_size_field and framing.missing > MAX_SIZE_ERROR
        if not is_cut or not verdict.fits or verdict.has_name or self.hint is False:
            return False
        body = self.dump.data[framing.start + header.length :]
        if len(body) >= COUNT_AND_PARTITION:
            return max(uint32(body, 0), uint32(body, 4)) >= MAX_PARTITIONS
        return any(body[:2]) or uint32(self.dump.data, framing.start + 4) > 1

    def _is_recognized(self, attempt: Attempt, header: Header) -> bool:
        """Return whether the header or the body has something that a response is unlikely to have by chance."""
        return header.is_distinct or (attempt.is_significant(self.dump) and attempt.verdict.has_clean_name)

    def _is_request_on_balance(
        self, attempt: Attempt, header: Header, guesses: Guesses, known_headers: set[Header]
    ) -> bool:
        """Return whether the dump is a request, although neither its header nor its body proves that alone."""
        dump = self.dump
        framing = attempt.framing
        fits = attempt.verdict.fits
        is_recognized = self._is_recognized(attempt, header)
        is_sized = framing.has_size_field and has_size(dump)
        if is_sized and header.kind.key == API_VERSIONS:
            return True
        if fits and is_recognized and (header.client or (is_sized and header.is_distinct)):
            return True
        has_some_evidence = header.client or (fits and framing.missing < MAX_MISSING) or (is_sized and not self.named)
        if not has_some_evidence:
            return False
        if self.must_be_request:
            return True
        if dump.is_stream and not header.client:
            return False

        is_known = header in known_headers
        guess = guesses.within(MAX_GUESSES if is_known else MAX_NEW_HEADERS, dump)
        if not guess:  # A trial that was not made is no evidence.
            return is_known or is_recognized or self.hint is True
        return self._outweighs(guess, attempt, header)

    def _outweighs(self, guess: Guess, attempt: Attempt, header: Header) -> bool:
        """Return whether a request explains the dump better than the responses and structures that it also fits."""
        framing = attempt.framing
        fits = attempt.verdict.fits
        is_recognized = self._is_recognized(attempt, header)
        is_sized = framing.has_size_field and has_size(self.dump)
        # A part of a request may decode as some response by chance, so only a structure counts against its header.
        is_part = framing.has_size_field and framing.missing != 0
        is_recognized_part = is_part and is_recognized and (header.is_distinct or header.client)
        if guess.structures or (guess.is_exact and not is_recognized_part):
            return self.hint is True and fits and is_sized
        if is_recognized and (fits or not is_sized or not guess.responses):
            return True
        if guess.responses or guess.is_nearly_response:
            return self.hint is True and fits
        if attempt.is_significant(self.dump):
            return True
        # The trials cannot rule out a cut response without a name. Such a response has no right size, and nothing that
        # looks like a client ID.
        return self.hint_or(is_sized or bool(header.client) or attempt.is_exact)

    def may_be_faulty_response(self) -> bool:
        """Return whether the dump is a faulty request only because no response fits it either."""
        attempt = self.request
        if not attempt or attempt.verdict.fits or self.hint is True:
            return False
        header = request_in(self.dump.data, attempt.framing.start)
        return header is not None and header.kind.key == PRODUCE and not self._is_recognized(attempt, header)

    def is_other_response(self) -> bool:
        """Return whether nothing shows that the dump is a request, or a cut or faulty form of the named response."""
        dump = self.dump
        named = self.named
        if not named or named.framing.is_request or dump.is_stream:
            return False
        if self.hint is True or (has_size(dump) and names_api(dump.data)):
            return False
        is_cut = named.verdict.fits and (has_size(dump) or dump.is_abridged)
        return not is_cut and not named.verdict.has_clean_name

    def is_unknown_request(self, guess_for: Callable[[Dump], Guess]) -> bool:
        """Return whether a message that has no whole request header and answers no request is a request."""
        dump = self.dump
        link = self.link
        if self.hint is not None and (dump.is_stream or link.is_legacy):
            return self.hint
        has_api_key = not link.is_legacy and names_api(dump.data)
        is_sent_first = link.last_was_request is None and dump.direction == 'sent'
        if not has_api_key and not self.hint_or(is_sent_first):
            return False
        return not guess_for(dump).responses
