# Adds to the plugin what kafka.message_schemas needs: the front end of the generator, and some files of schemas/
#
# SPDX-License-Identifier: GPL-2.0-or-later

set(generator ${PROJECT_SOURCE_DIR}/generator)
file(GLOB front_end CONFIGURE_DEPENDS
    ${generator}/model/*.c ${generator}/schema/*.c ${generator}/names/*.c ${generator}/overlay/*.c)
list(FILTER front_end EXCLUDE REGEX "/model/(output|print)\\.c$")
foreach(file part reference sample smallest traits)
    list(APPEND front_end ${generator}/emit/${file}.c)
endforeach()

# Byte by byte, because MSVC limits the length of a string.
set(texts "")
foreach(file names aliases rpc/RequestHeader rpc/ResponseHeader records/RecordBatch)
    set(path ${PROJECT_SOURCE_DIR}/schemas/${file}.json)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
    get_filename_component(name ${file} NAME)
    file(READ ${path} bytes HEX)
    string(REGEX REPLACE "(................................)" "\\1\n" bytes "${bytes}")
    string(REGEX REPLACE "([0-9a-f][0-9a-f])" "'\\\\x\\1'," bytes "${bytes}")
    string(APPEND texts "const char kafka_text_of_${name}[] = {\n${bytes} 0 };\n")
endforeach()
file(CONFIGURE OUTPUT schema_texts.c CONTENT "${texts}" @ONLY)

target_sources(kafka-written PRIVATE ${front_end} ${CMAKE_CURRENT_BINARY_DIR}/schema_texts.c)
set_source_files_properties(${front_end} loading/compile.c loading/source_tree.c
    PROPERTIES INCLUDE_DIRECTORIES ${generator})
