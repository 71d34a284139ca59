"""The released name of commands.fetch_schemas.command.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.commands.fetch_schemas.command import *
from kafkashark.commands.fetch_schemas.writing import *

if __name__ == '__main__':
    main()
