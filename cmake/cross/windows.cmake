# Toolchain for Windows. Its C runtime must be the UCRT, as in the official Wireshark: the plugin passes stdout to it.
#
# SPDX-License-Identifier: GPL-2.0-or-later

include(${CMAKE_CURRENT_LIST_DIR}/Clang.cmake)
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_C_COMPILER_TARGET ${KAFKASHARK_CPU}-w64-mingw32)
set(zig_target ${KAFKASHARK_CPU}-windows-gnu)

set(ucrt ${KAFKASHARK_DOWNLOADS}/mingw/usr/${CMAKE_C_COMPILER_TARGET}ucrt)
execute_process(COMMAND ${CMAKE_C_COMPILER_TARGET}-gcc -print-libgcc-file-name OUTPUT_VARIABLE libgcc
    COMMAND_ERROR_IS_FATAL ANY)
cmake_path(GET libgcc PARENT_PATH libgcc)
set(CMAKE_C_FLAGS_INIT "-nostdlibinc -idirafter \"${ucrt}/include\"")
string(APPEND CMAKE_MODULE_LINKER_FLAGS_INIT
    " -B\"${ucrt}/lib\" -L\"${ucrt}/lib\" -L${libgcc} -s -Wl,--gc-sections,--no-insert-timestamp")
