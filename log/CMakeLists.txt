# kafkashark-log: a broker's files to packets
#
# SPDX-License-Identifier: GPL-2.0-or-later

# What tests/fuzz has, too:
add_library(log-reading OBJECT batch.c content.c convert.c files.c history.c index.c metadata_log.c output.c
    record_times.c replacement.c segment.c)
target_include_directories(log-reading PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/plugin)
target_compile_definitions(log-reading PRIVATE _GNU_SOURCE)     # SEEK_DATA
target_link_libraries(log-reading PUBLIC wiretap epan)      # in this order, however epan was found

add_executable(kafkashark-log extcap.c follow.c main.c reporter.c timestamp.c
    ${PROJECT_SOURCE_DIR}/plugin/compression/decompress.c)
set_source_files_properties(main.c PROPERTIES COMPILE_DEFINITIONS KAFKASHARK_VERSION="${KAFKASHARK_VERSION}")
target_link_libraries(kafkashark-log PRIVATE log-reading kafka-codecs)

install(TARGETS kafkashark-log)
install(FILES ${PROJECT_SOURCE_DIR}/docs/man/kafkashark-log.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
# A second copy is the capture interface. In a private prefix, `kafkashark install` takes it from the folder log.
kafkashark_folder(KAFKASHARK_EXTCAP_DIR ${wireshark_extcaps} log "Where the extcap program is installed")
install(TARGETS kafkashark-log RUNTIME DESTINATION ${KAFKASHARK_EXTCAP_DIR})
