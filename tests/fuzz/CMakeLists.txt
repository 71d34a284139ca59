# The dissector in a program of its own, fed with changed messages
#
# SPDX-License-Identifier: GPL-2.0-or-later

if(NOT TARGET kafka-written)
    return()
endif()

option(KAFKASHARK_LIBFUZZER "Build tests/fuzz for libFuzzer (clang only)" OFF)

add_executable(fuzz fuzz.c captures.c corpus.c input.c mutate.c network.c session.c settings.c
    ${PROJECT_SOURCE_DIR}/tests/lib/wireshark_start.c)
target_include_directories(fuzz PRIVATE ${PROJECT_SOURCE_DIR}/tests/lib)
target_link_libraries(fuzz PRIVATE kafka-written kafka-generated wiretap)

# The same for files, which kafkashark-log turns into packets
add_executable(fuzz-logs fuzz.c corpus.c logs.c mutate.c session.c ${PROJECT_SOURCE_DIR}/tests/lib/wireshark_start.c)
target_include_directories(fuzz-logs PRIVATE ${PROJECT_SOURCE_DIR}/tests/lib)
target_link_libraries(fuzz-logs PRIVATE kafka-written kafka-generated log-reading wiretap)

# The same for the schemas of kafka.message_schemas
add_executable(fuzz-overlay overlay.c mutate.c session.c ${PROJECT_SOURCE_DIR}/tests/lib/wireshark_start.c)
target_include_directories(fuzz-overlay PRIVATE ${PROJECT_SOURCE_DIR}/tests/lib)
target_link_libraries(fuzz-overlay PRIVATE kafka-written kafka-generated wiretap)

# The record layer of TLS and its reader of key logs, without Wireshark's dissection
file(GLOB record_layer CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/plugin/tls/*.c)
add_executable(fuzz-tls tls_records.c tls_sender.c ${record_layer})
add_executable(fuzz-key-logs key_logs.c ${PROJECT_SOURCE_DIR}/plugin/tls/key_log.c)
foreach(target fuzz-tls fuzz-key-logs)
    target_sources(${target} PRIVATE mutate.c ${PROJECT_SOURCE_DIR}/plugin/wireshark/file_status.c)
    target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR}/plugin)
    target_link_libraries(${target} PRIVATE epan kafka-gcrypt)
endforeach()

# The recorder's reader of ELF files
if(TARGET run-recorder)
    add_executable(fuzz-symbols symbols.c mutate.c ${PROJECT_SOURCE_DIR}/recorder/symbols.c)
    target_include_directories(fuzz-symbols PRIVATE ${PROJECT_SOURCE_DIR})
    target_compile_definitions(fuzz-symbols PRIVATE _GNU_SOURCE)
    target_link_libraries(fuzz-symbols PRIVATE epan)        # for GLib
endif()

if(KAFKASHARK_LIBFUZZER)
    target_compile_definitions(fuzz PRIVATE KAFKASHARK_LIBFUZZER)
    target_compile_options(kafka-written PRIVATE -fsanitize=fuzzer-no-link)
    target_compile_options(kafka-generated PRIVATE -fsanitize=fuzzer-no-link)
    target_link_options(fuzz PRIVATE -fsanitize=fuzzer)

    # Parts by themselves.
    target_compile_options(kafka-gen-lib PRIVATE -fsanitize=fuzzer-no-link)
    foreach(part schemas jar)
        add_executable(fuzz-${part} ${part}.c)
        target_link_libraries(fuzz-${part} PRIVATE kafka-gen-lib)
        target_link_options(fuzz-${part} PRIVATE -fsanitize=fuzzer)
    endforeach()

    add_executable(fuzz-headers headers.c
        ${PROJECT_SOURCE_DIR}/plugin/wireshark/frame_headers.c ${PROJECT_SOURCE_DIR}/plugin/wireshark/tcp_segment.c)
    target_include_directories(fuzz-headers PRIVATE ${PROJECT_SOURCE_DIR}/plugin)
    target_compile_options(fuzz-headers PRIVATE -fsanitize=fuzzer)
    target_link_libraries(fuzz-headers PRIVATE epan)
    target_link_options(fuzz-headers PRIVATE -fsanitize=fuzzer)

    foreach(codec gzip snappy lz4 zstd zlib)
        string(TOUPPER KAFKA_${codec} constant)
        add_executable(fuzz-${codec} decompress.c ${PROJECT_SOURCE_DIR}/plugin/compression/decompress.c)
        target_include_directories(fuzz-${codec} PRIVATE ${PROJECT_SOURCE_DIR}/plugin)
        target_compile_definitions(fuzz-${codec} PRIVATE CODEC=${constant})
        target_compile_options(fuzz-${codec} PRIVATE -fsanitize=fuzzer)
        target_link_libraries(fuzz-${codec} PRIVATE PkgConfig::GLIB kafka-codecs)
        target_link_options(fuzz-${codec} PRIVATE -fsanitize=fuzzer)
    endforeach()
endif()
