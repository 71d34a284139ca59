# Tests for what Wireshark's development branch has changed since 4.6. Its version number does not tell which of the
# changes a build has. plugin/wireshark/compat.h uses the macros.
#
# SPDX-License-Identifier: GPL-2.0-or-later

if(wireshark_series VERSION_LESS_EQUAL 4.6)     # the API of a released series does not change
    return()
endif()
include(${CMAKE_CURRENT_LIST_DIR}/Probe.cmake)

# Defines the macro `name` if `statement` compiles after `header`.
function(kafkashark_test_api name header statement)
    kafkashark_probe(found "
        #include <wireshark.h>
        #include <${header}>
        #pragma GCC diagnostic error \"-Wincompatible-pointer-types\"
        #pragma GCC diagnostic error \"-Wimplicit-function-declaration\"
        void probe(void) { ${statement}; }
        ")
    if(found)
        message(STATUS "Wireshark's API: ${name}")
        add_compile_definitions(${name})
    endif()
endfunction()

# The requests to the main window have moved from libwireshark to a library of their own, which does not need Qt.
kafkashark_probe(has_ui_library "#include <wireshark.h>\n#include <uiqt/plugin_if.h>\n")
if(has_ui_library)
    find_library(ui_library NAMES uiqt_plugin libuiqt_plugin HINTS ${Wireshark_LIB_DIR} ${WIRESHARK_LIBRARY_DIRS}
        NO_CACHE REQUIRED)
    set_property(TARGET ${wireshark_target} APPEND PROPERTY INTERFACE_LINK_LIBRARIES ${ui_library})
endif()

# Only kafkashark-log and the test programs start Wireshark's libraries themselves.
if(NOT KAFKASHARK_PLUGIN_ONLY)
    kafkashark_test_api(KAFKA_HAVE_LOG_TITLE wsutil/wslog.h [[ws_log_init(NULL, "title")]])
    kafkashark_test_api(KAFKA_HAVE_WTAP_EXTENSIONS wiretap/wtap.h [[wtap_init(false, "WIRESHARK", NULL, 0)]])
    kafkashark_test_api(KAFKA_HAVE_WS_COMPRESSION wiretap/wtap.h "(void)WS_FILE_UNCOMPRESSED")
    kafkashark_test_api(KAFKA_HAVE_EPAN_APP_DATA epan/epan.h "(void)sizeof(epan_app_data_t)")
    kafkashark_test_api(KAFKA_HAVE_CONFIGURATION_NAME wsutil/filesystem.h [[configuration_init("program", "name")]])
endif()
