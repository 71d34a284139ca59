"""The test programs that link the plugin ignore the developer's own settings for Wireshark.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import commands
import replaying
from kafkatraffic import Traffic


def test_a_chosen_configuration_folder_is_ignored(tmp_path):
    net = Traffic()
    net.connect().metadata()
    net.write(tmp_path / 'metadata.pcap')
    (tmp_path / 'disabled_protos').write_text('tcp\n')
    job = f'--only-pass\t-zkafka,messages\t{tmp_path}/metadata.pcap\n'
    result = commands.run(replaying.PROGRAM, stdin=job.encode(), variables={'WIRESHARK_CONFIG_DIR': tmp_path})
    assert result.stdout.count('"api":"Metadata"') == 2
