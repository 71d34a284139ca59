# Makes a test of each row in programs.txt, and writes the paths that test_programs.py needs to run the same commands.
#
# SPDX-License-Identifier: GPL-2.0-or-later

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS programs.txt)
file(STRINGS programs.txt rows REGEX "^[^#]")
set(paths "python ${Python3_EXECUTABLE}")

function(kafkashark_program_test name)
    set(command "")
    foreach(word ${ARGN})
        if(word MATCHES "^{(.*)}$")
            if(NOT TARGET ${CMAKE_MATCH_1})
                message(STATUS "The test ${name} is left out, because ${CMAKE_MATCH_1} is not built")
                return()
            endif()
            list(APPEND paths "${word} $<TARGET_FILE:${CMAKE_MATCH_1}>")
            if(command)
                set(word $<TARGET_FILE:${CMAKE_MATCH_1}>)
            else()
                set(word ${CMAKE_MATCH_1})      # by its name, so that ctest uses the emulator of a cross build
            endif()
        elseif(command STREQUAL "python")
            set(command ${Python3_EXECUTABLE} -B)
            set(word ${PROJECT_SOURCE_DIR}/${word})
        elseif(command STREQUAL "bash")
            set(word ${PROJECT_SOURCE_DIR}/${word})
        endif()
        list(APPEND command ${word})
    endforeach()
    kafkashark_test(${name} ${command})
    if(ARGV1 MATCHES "^(python|bash)$")
        kafkashark_read_tier(${name} ${PROJECT_SOURCE_DIR}/${ARGV2})
    endif()
    set(paths ${paths} PARENT_SCOPE)
endfunction()

foreach(row ${rows})
    string(REGEX MATCHALL "[^ \t]+" words ${row})
    kafkashark_program_test(${words})
endforeach()

if(NOT CMAKE_CONFIGURATION_TYPES)       # with several configurations, a target has several paths
    list(REMOVE_DUPLICATES paths)
    list(JOIN paths "\n" paths)
    file(GENERATE OUTPUT program-paths.txt CONTENT "${paths}\n")
endif()
