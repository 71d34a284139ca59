# One start of tshark and of Python for many tests: see server.c and python_server.py
#
# SPDX-License-Identifier: GPL-2.0-or-later

if(CMAKE_SYSTEM_NAME STREQUAL Linux AND NOT (CMAKE_CROSSCOMPILING OR KAFKASHARK_SANITIZE))
    add_executable(shared-start-python client.c)
    set_target_properties(shared-start-python PROPERTIES OUTPUT_NAME python)
    target_compile_definitions(shared-start-python PRIVATE KAFKA_PYTHON="${PROJECT_BINARY_DIR}/python/bin/python")
endif()

if(NOT (wireshark_series STREQUAL "4.0" AND CMAKE_LIBRARY_ARCHITECTURE MATCHES "-linux-gnu")
        OR CMAKE_CROSSCOMPILING OR KAFKASHARK_SANITIZE OR KAFKASHARK_COVERAGE)
    file(REMOVE ${CMAKE_CURRENT_BINARY_DIR}/server.so ${CMAKE_CURRENT_BINARY_DIR}/tshark)     # of an earlier Wireshark
    return()
endif()

add_library(shared-start-server MODULE server.c)
set_target_properties(shared-start-server PROPERTIES OUTPUT_NAME server PREFIX "" C_VISIBILITY_PRESET default)
target_compile_definitions(shared-start-server PRIVATE _GNU_SOURCE KAFKA_SHARED_START)
target_link_libraries(shared-start-server PRIVATE epan ${CMAKE_DL_LIBS})

# The plugin takes its shortcuts only in a program with this name.
add_executable(shared-start-client client.c)
set_target_properties(shared-start-client PROPERTIES OUTPUT_NAME tshark)
