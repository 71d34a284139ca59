"""Which TCP ports may be those of brokers.

SPDX-License-Identifier: GPL-2.0-or-later
"""

FIRST_UNPRIVILEGED_PORT = 1024
AMAZON_MSK_PORTS = 9194, 9196, 9198, 20092, 20094, 20096, 20098
USUAL_PORTS = {*range(9092, 9100), *range(19092, 19100), *range(29092, 29100), *AMAZON_MSK_PORTS}  # as in the plugin


def may_be_kafka_port(port: int) -> bool:
    is_like_https = port % 1000 == 443  # such as 6443 and 8443
    return port >= FIRST_UNPRIVILEGED_PORT and not is_like_https
