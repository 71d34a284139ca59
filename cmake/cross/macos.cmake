# Toolchain for macOS 11 or later, with Apple's open-source headers as Zig ships them. The plugin finds the symbols of
# Wireshark, GLib and Libgcrypt in the process that loads it.
#
# SPDX-License-Identifier: GPL-2.0-or-later

include(${CMAKE_CURRENT_LIST_DIR}/Clang.cmake)
set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_C_COMPILER_TARGET ${KAFKASHARK_CPU}-apple-macos11)
set(CMAKE_INSTALL_NAME_TOOL /bin/false)         # CMake requires one, but does not run it
string(REPLACE arm64 aarch64 zig_target ${KAFKASHARK_CPU}-macos.11.0)

set(libc ${KAFKASHARK_DOWNLOADS}/zig/ziglang/lib/libc)
file(READ ${libc}/darwin/libSystem.tbd stub)
string(REPLACE arm64e.x1- arm64e- stub "${stub}")       # an architecture that lld 19 does not know
file(WRITE ${CMAKE_BINARY_DIR}/system/libSystem.tbd "${stub}")
set(CMAKE_C_FLAGS_INIT "-nostdlibinc -idirafter \"${libc}/include/any-darwin-any\"")
string(APPEND CMAKE_MODULE_LINKER_FLAGS_INIT " -L\"${CMAKE_BINARY_DIR}/system\" -mlinker-version=711"
    " -Wl,-undefined,dynamic_lookup,-dead_strip,-x,-adhoc_codesign '-Wl,-exported_symbol,_plugin_*'")
