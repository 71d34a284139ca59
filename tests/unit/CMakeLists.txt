# Unit tests of the generator: each test_<x>.c is a program and the test unit-<x>
#
# SPDX-License-Identifier: GPL-2.0-or-later

file(GLOB tests CONFIGURE_DEPENDS test_*.c)
foreach(file ${tests})
    string(REGEX REPLACE ".*/test_(.*)\\.c$" "\\1" name ${file})
    string(REPLACE "_" "-" name ${name})
    add_executable(unit-${name} ${file})
    target_link_libraries(unit-${name} PRIVATE kafka-gen-lib)
    add_test(NAME unit-${name} COMMAND unit-${name})
    set_tests_properties(unit-${name} PROPERTIES LABELS quick)
endforeach()

# The part of the plugin that needs no Wireshark.
pkg_check_modules(CODECS REQUIRED IMPORTED_TARGET zlib snappy liblz4 libzstd)
foreach(name codecs bombs)
    target_sources(unit-${name} PRIVATE ${PROJECT_SOURCE_DIR}/plugin/compression/decompress.c)
    target_include_directories(unit-${name} PRIVATE ${PROJECT_SOURCE_DIR}/plugin)
    target_link_libraries(unit-${name} PRIVATE PkgConfig::CODECS)
endforeach()
