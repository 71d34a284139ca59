# Golden texts: a second plugin, which changes the labels of the first
#
# SPDX-License-Identifier: GPL-2.0-or-later

add_library(relabel MODULE relabel.c)
set_target_properties(relabel PROPERTIES PREFIX "")
target_link_libraries(relabel PRIVATE epan)
