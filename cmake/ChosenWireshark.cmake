# Reads the environment variable KAFKASHARK_TSHARK, which chooses the Wireshark for the build as it does for the command.
# Sets chosen_tshark, its series chosen_series, and chosen_prefix, where its headers are installed, or leaves them empty.
# A build folder keeps its choice while the variable is unset, as it may be when Ninja runs CMake again.
#
# SPDX-License-Identifier: GPL-2.0-or-later

set(chosen_tshark "")
set(chosen_series "")
set(chosen_prefix "")

block(PROPAGATE chosen_tshark chosen_series chosen_prefix)
    set(name "$ENV{KAFKASHARK_TSHARK}")
    if(name STREQUAL "")
        set(name "$CACHE{KAFKASHARK_CHOSEN_TSHARK}")
    endif()
    cmake_path(GET name PARENT_PATH folder)
    # scripts/tshark of a checkout runs the tshark on PATH.
    if(name STREQUAL "" OR CMAKE_CROSSCOMPILING OR EXISTS "${folder}/install-personal")
        return()
    endif()

    if(folder STREQUAL "")
        find_program(program NAMES "${name}" PATHS ENV PATH NO_DEFAULT_PATH NO_CACHE)
    elseif(IS_ABSOLUTE "${name}")
        set(program "${name}")
    else()
        message(FATAL_ERROR "KAFKASHARK_TSHARK is the relative path ${name}. Set it to an absolute one.")
    endif()
    execute_process(COMMAND "${program}" --version OUTPUT_VARIABLE output ERROR_QUIET)
    if(NOT output MATCHES "TShark [^0-9]*([0-9]+\\.[0-9]+)")
        message(FATAL_ERROR "KAFKASHARK_TSHARK is ${name}, which is not a tshark that runs. Set it to PREFIX/bin/tshark.")
    endif()
    set(chosen_series ${CMAKE_MATCH_1})
    set(chosen_tshark "${name}")
    set(KAFKASHARK_CHOSEN_TSHARK "${program}" CACHE INTERNAL "What KAFKASHARK_TSHARK has last named")

    file(REAL_PATH "${program}" program)
    cmake_path(GET program PARENT_PATH folder)
    cmake_path(GET folder PARENT_PATH prefix)
    if(IS_DIRECTORY "${prefix}/include/wireshark")      # A script or Wireshark's own build folder has none.
        set(chosen_prefix "${prefix}")
    endif()
endblock()
