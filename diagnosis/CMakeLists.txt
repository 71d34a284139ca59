# The diagnosis, which is linked into the plugin's library
#
# SPDX-License-Identifier: GPL-2.0-or-later

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.c)
target_sources(kafka-written PRIVATE ${sources})
target_include_directories(kafka-written PUBLIC ${PROJECT_SOURCE_DIR})      # for "diagnosis/…"
target_compile_definitions(kafka-written PRIVATE KAFKASHARK_DIAGNOSIS)
