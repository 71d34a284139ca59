# Reads the environment variable KAFKASHARK_TSHARK, which chooses the Wireshark for the build as it does for the command.
# Sets chosen_tshark, its series chosen_series, and chosen_prefix, where it is installed. All are empty without a choice.
#
# SPDX-License-Identifier: GPL-2.0-or-later

set(chosen_tshark "")
set(chosen_series "")
set(chosen_prefix "")
if("$ENV{KAFKASHARK_TSHARK}" STREQUAL "" OR CMAKE_CROSSCOMPILING)
    return()
endif()

cmake_path(SET name NORMALIZE "$ENV{KAFKASHARK_TSHARK}")
cmake_path(GET name FILENAME file)
cmake_path(GET name PARENT_PATH folder)
if(EXISTS "${folder}/install-personal")         # scripts/tshark of a checkout, which runs the tshark on PATH
    return()
elseif(folder)
    find_program(program NAMES "${file}" PATHS "${folder}" NO_DEFAULT_PATH NO_CACHE)
else()
    find_program(program NAMES "${file}" PATHS ENV PATH NO_DEFAULT_PATH NO_CACHE)
endif()
execute_process(COMMAND "${program}" --version OUTPUT_VARIABLE output ERROR_QUIET)
if(NOT output MATCHES "TShark [^0-9]*([0-9]+\\.[0-9]+)")
    message(FATAL_ERROR "KAFKASHARK_TSHARK is ${name}, which is not a tshark that runs. Set it to PREFIX/bin/tshark.")
endif()
set(chosen_series ${CMAKE_MATCH_1})
set(chosen_tshark "${name}")

file(REAL_PATH "${program}" program)
cmake_path(GET program PARENT_PATH folder)
cmake_path(GET folder PARENT_PATH chosen_prefix)
