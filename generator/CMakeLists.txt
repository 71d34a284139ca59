# kafka-gen: makes the code in generated/ from the schemas
#
# SPDX-License-Identifier: GPL-2.0-or-later

pkg_check_modules(GENERATOR REQUIRED IMPORTED_TARGET glib-2.0 json-c>=0.15 libarchive)

file(GLOB sources CONFIGURE_DEPENDS */*.c)

# A library of its own, for the unit tests.
add_library(kafka-gen-lib STATIC ${sources})
target_include_directories(kafka-gen-lib PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(kafka-gen-lib PUBLIC PkgConfig::GENERATOR)

# It reads the files of an overlay as the plugin does.
add_executable(kafka-gen main.c ../plugin/wireshark/file_status.c ../plugin/wireshark/text_file.c)
target_include_directories(kafka-gen PRIVATE ${PROJECT_SOURCE_DIR})
set_source_files_properties(main.c PROPERTIES COMPILE_DEFINITIONS KAFKASHARK_VERSION="${KAFKASHARK_VERSION}")
target_link_libraries(kafka-gen PRIVATE kafka-gen-lib)

install(TARGETS kafka-gen)
install(FILES ${PROJECT_SOURCE_DIR}/docs/man/kafka-gen.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
