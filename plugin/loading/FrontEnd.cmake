# Adds to the plugin what kafka.message_schemas needs: the front end of the generator
#
# SPDX-License-Identifier: GPL-2.0-or-later

set(generator ${PROJECT_SOURCE_DIR}/generator)
file(GLOB front_end CONFIGURE_DEPENDS
    ${generator}/model/*.c ${generator}/schema/*.c ${generator}/names/*.c ${generator}/overlay/*.c)
list(FILTER front_end EXCLUDE REGEX "/model/(output|print)\\.c$")
foreach(file part places reference sample smallest traits)
    list(APPEND front_end ${generator}/emit/${file}.c)
endforeach()

target_sources(kafka-written PRIVATE ${front_end})
set_source_files_properties(${front_end} loading/compile.c loading/source_tree.c
    PROPERTIES INCLUDE_DIRECTORIES ${generator})
