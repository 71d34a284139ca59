"""kafka.lag.total, which is the Lag column of the profile, adds up the partitions of a Fetch response.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import Traffic, batch

INT64_MAX = 2**63 - 1


@pytest.mark.parametrize(('lags', 'total'), [([20, 300, 1], 321), ([2**62, 2**62, 1], INT64_MAX)])
def test_the_total_lag_is_the_sum_over_all_partitions(tmp_path, lags, total):
    requested = [{'Partition': index, 'FetchOffset': 0} for index in range(len(lags))]
    delivered = [
        {'PartitionIndex': index, 'Records': batch(5), 'HighWatermark': 5 + lag} for index, lag in enumerate(lags)
    ]
    net = Traffic()
    client = net.connect().ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': requested}])
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': delivered}])
    assert net.run(tmp_path, '-Tfields', '-ekafka.lag.total').split() == [str(total)]
