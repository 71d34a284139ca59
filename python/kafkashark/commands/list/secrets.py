"""Conceals the secrets in the lines of `tshark -z kafka,list`.

The plugin conceals only the summaries. This module handles names and error messages. An error message may quote a
setting of any earlier request, so the plugin also prints those settings.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.concealing.message_secrets import Concealer, concealed_name
from kafkashark.tshark import channel


def concealed_if_any(name: str | None) -> str | None:
    return concealed_name(name) if name else name


class Secrets:
    def __init__(self) -> None:
        self._concealer = Concealer()

    def add_settings(self, line: channel.Settings) -> None:
        """Let the concealer remember the secret values among the settings of a request."""
        self._concealer.conceal({'settings': line['settings']})

    def conceal(self, line: channel.Exchange) -> None:
        """Change the line of an exchange in place. It gets the key `has_mask` if an error message has changed."""
        line['client_id'] = concealed_if_any(line['client_id'])
        for error in line.get('errors', ()):
            self._conceal_message(line, error)
            error['subjects'] = [
                [concealed_if_any(topic), partition, concealed_if_any(group)]
                for topic, partition, group in error['subjects']
            ]

    def _conceal_message(self, line: channel.Exchange, error: channel.ExchangeError) -> None:
        # If the request's settings are unknown, an error message about settings is concealed as a whole.
        concealer = self._concealer if line['settings_known'] else Concealer(sees_requests=False)
        # The concealer takes whole messages, so the text is wrapped in a minimal response.
        response = {'api': line['api'], 'errorMessage': error['message']}
        if concealer.conceal(response):
            error['message'] = response['errorMessage']
            line['has_mask'] = True
