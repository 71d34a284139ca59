"""The preferences of Wireshark's TCP dissector with which the commands read a capture.

The plugin puts segments in order itself. These preferences matter only for display filters, and for the cipher suites
that Wireshark decrypts, such as CBC. The user's options follow them, and so can override them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# With this reassembly, Wireshark stalls at a missing segment. So it is off even if a profile turns it on.
REASSEMBLY = 'tcp.reassemble_out_of_order'
# Needs the least time and memory.
STREAMING = ['-otcp.analyze_sequence_numbers:FALSE', f'-o{REASSEMBLY}:FALSE']
# With these, Wireshark's decryption survives repeated segments, and sequence numbers that wrap around.
ANALYZING = ['-otcp.analyze_sequence_numbers:TRUE', f'-o{REASSEMBLY}:FALSE']


def choose(options: list[str], may_have_keys: bool) -> list[str]:
    """Return the preferences that precede `options`. If those ask for the reassembly, it needs the analysis too."""
    if may_have_keys or any(REASSEMBLY in word for word in options):
        return ANALYZING
    return STREAMING
