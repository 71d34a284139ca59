# Makes the call of an undeclared function an error in all code that uses Wireshark, including its system headers.
#
# Wireshark's headers are system headers, and some of them depend on what was included before. GCC and Clang drop all
# warnings from such headers, even those that -Werror= has turned into errors, and assume a function that returns int.
# The result fails at the link, or when the plugin is loaded, or truncates a pointer. Only -Wsystem-headers changes
# that, and it does so for all warnings. Those that the headers themselves cause with this compiler are therefore turned
# off, for our code too, and CMake names them.
#
# SPDX-License-Identifier: GPL-2.0-or-later

include(${CMAKE_CURRENT_LIST_DIR}/Probe.cmake)

function(kafkashark_check_system_headers)
    get_directory_property(options COMPILE_OPTIONS)
    list(FILTER options INCLUDE REGEX "^-W")
    kafkashark_probe(headers [[
        #include <wireshark.h>
        #include <epan/packet.h>
        #include <epan/dissectors/packet-tcp.h>
        #include <epan/dissectors/packet-tls-utils.h>
        #include <glib/gstdio.h>
        #include <math.h>
        #include <setjmp.h>
        #ifdef _WIN32
        #include <windows.h>
        #endif
        ]] ${options} -Wsystem-headers -Wno-error -fdiagnostics-color=never)

    string(REGEX MATCHALL "\\[-W[^]=]+=?\\]" noise "${headers_output}")
    list(TRANSFORM noise REPLACE "\\[-W([^]=]+)=?\\]" "-Wno-\\1")
    list(REMOVE_DUPLICATES noise)
    list(REMOVE_ITEM noise -Wno-implicit-function-declaration)
    if(noise)
        list(JOIN noise " " text)
        message(STATUS "The system's headers need ${text}")
    endif()
    set_property(TARGET ${wireshark_target} APPEND PROPERTY INTERFACE_COMPILE_OPTIONS
        -Wsystem-headers ${noise} -Werror=implicit-function-declaration)
endfunction()

if(NOT MSVC AND CMAKE_C_COMPILER_ID MATCHES "GNU|Clang")
    kafkashark_check_system_headers()
endif()
