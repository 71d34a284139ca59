# Compiles a piece of C against Wireshark's headers, to learn what they offer.
#
# SPDX-License-Identifier: GPL-2.0-or-later

include_guard()
pkg_check_modules(GLIB REQUIRED IMPORTED_TARGET glib-2.0 gmodule-2.0)

# kafkashark_probe(RESULT SOURCE [OPTION]...) sets RESULT to whether SOURCE compiles, and RESULT_output to the compiler's
# messages. Nothing is linked, and nothing is cached, because Wireshark may have been upgraded since the last run.
function(kafkashark_probe result source)
    set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
    try_compile(compiles SOURCE_FROM_VAR probe.c source NO_CACHE
        COMPILE_DEFINITIONS ${ARGN}
        LINK_LIBRARIES ${wireshark_target} PkgConfig::GLIB
        OUTPUT_VARIABLE output)
    set(${result} ${compiles} PARENT_SCOPE)
    set(${result}_output "${output}" PARENT_SCOPE)
endfunction()
