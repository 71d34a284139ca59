# Drop-in: what the built-in dissector's users do in Wireshark's window, in a program
#
# SPDX-License-Identifier: GPL-2.0-or-later

if(NOT TARGET kafka-written)
    return()
endif()

add_executable(decode-as decode_as.c ${PROJECT_SOURCE_DIR}/tests/lib/wireshark_start.c)
target_include_directories(decode-as PRIVATE ${PROJECT_SOURCE_DIR}/tests/lib)
target_link_libraries(decode-as PRIVATE kafka-written kafka-generated wiretap)
