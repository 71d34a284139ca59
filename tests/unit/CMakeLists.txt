# Unit tests of the generator: each test_<x>.c is the program unit-<x>, which has a row in ../programs.txt
#
# SPDX-License-Identifier: GPL-2.0-or-later

file(GLOB tests CONFIGURE_DEPENDS test_*.c)
foreach(file ${tests})
    string(REGEX REPLACE ".*/test_(.*)\\.c$" "\\1" name ${file})
    string(REPLACE "_" "-" name ${name})
    add_executable(unit-${name} ${file})
    target_link_libraries(unit-${name} PRIVATE kafka-gen-lib)
endforeach()

# The part of the plugin that needs no Wireshark.
foreach(name codecs bombs)
    target_sources(unit-${name} PRIVATE ${PROJECT_SOURCE_DIR}/plugin/compression/decompress.c)
    target_include_directories(unit-${name} PRIVATE ${PROJECT_SOURCE_DIR}/plugin)
    target_link_libraries(unit-${name} PRIVATE kafka-codecs)
endforeach()
target_sources(unit-hash-index PRIVATE ${PROJECT_SOURCE_DIR}/plugin/state/hash_index.c)
target_include_directories(unit-hash-index PRIVATE ${PROJECT_SOURCE_DIR}/plugin)
