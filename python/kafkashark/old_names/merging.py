"""The released name of capture.merging.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.capture.merging import *
from kafkashark.capture.writing import *
