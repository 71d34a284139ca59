# Stands in for an installed Wireshark of the series KAFKASHARK_SERIES in a cross-build. The headers are Debian's. The
# import libraries for Windows list what Debian's libraries export, under the names of the official DLLs.
#
# SPDX-License-Identifier: GPL-2.0-or-later

set(debian ${KAFKASHARK_DOWNLOADS}/wireshark-${KAFKASHARK_SERIES}/usr)
set(Wireshark_VERSION ${KAFKASHARK_SERIES}.0)
set(Wireshark_PLUGIN_INSTALL_DIR /plugins/${KAFKASHARK_SERIES})
add_library(wiretap INTERFACE IMPORTED)
add_library(epan INTERFACE IMPORTED)
target_include_directories(epan INTERFACE ${debian}/include/wireshark)

function(kafkashark_import dll shared_object)
    set(stem ${CMAKE_BINARY_DIR}/imports/${dll})
    if(NOT EXISTS ${stem}.a)
        execute_process(COMMAND llvm-nm -D --defined-only ${shared_object} OUTPUT_VARIABLE symbols
            COMMAND_ERROR_IS_FATAL ANY)
        string(REGEX REPLACE "[0-9a-f]+ [^T] ([^\n]+)" "\\1 DATA" symbols "${symbols}")
        string(REGEX REPLACE "[0-9a-f]+ T " "" symbols "${symbols}")
        file(WRITE ${stem}.def "LIBRARY ${dll}\nEXPORTS\n${symbols}")
        execute_process(COMMAND llvm-dlltool -m i386:x86-64 -d ${stem}.def -l ${stem}.a COMMAND_ERROR_IS_FATAL ANY)
    endif()
    target_link_libraries(epan INTERFACE ${stem}.a)
endfunction()

if(WIN32)
    foreach(name libwireshark libwiretap libwsutil)
        kafkashark_import(${name}.dll ${debian}/lib/x86_64-linux-gnu/${name}.so)
    endforeach()
    kafkashark_import(glib-2.0-0.dll ${KAFKASHARK_DOWNLOADS}/glib/usr/lib/x86_64-linux-gnu/libglib-2.0.so.0)
endif()

# Wireshark's headers, with windows.h, are most of the work for a file.
foreach(target kafka-written kafka-generated)
    cmake_language(EVAL CODE
        "cmake_language(DEFER CALL target_precompile_headers ${target} PRIVATE <wireshark.h> <epan/packet.h>)")
endforeach()
