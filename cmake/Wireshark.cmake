# Finds Wireshark as it tells CMake itself: a build from source and Debian's wireshark-dev install a package for
# find_package. Where there is none, pkg-config knows it; CMAKE_DISABLE_FIND_PACKAGE_Wireshark=ON asks that alone.
# Makes the targets epan and wiretap, and sets wireshark_series (4.0), wireshark_prefix, and the folders of its plugins
# and extcap programs, wireshark_plugins and wireshark_extcaps. epan may be an alias of the target wireshark_target.
#
# SPDX-License-Identifier: GPL-2.0-or-later

function(kafkashark_check_wireshark version)
    if(version VERSION_LESS 4.0)
        message(FATAL_ERROR "Kafkashark requires Wireshark 4.0 or later, but found ${version}.")
    endif()
endfunction()

find_package(Wireshark CONFIG QUIET)
if(Wireshark_FOUND)
    kafkashark_check_wireshark(${Wireshark_VERSION})
    set(wireshark_target epan)
    set(wireshark_version ${Wireshark_VERSION})
    set(wireshark_prefix ${Wireshark_INSTALL_PREFIX})
    set(wireshark_plugins ${Wireshark_PLUGIN_INSTALL_DIR})
    set(wireshark_extcaps ${Wireshark_EXTCAP_INSTALL_DIR})
    message(STATUS "Found Wireshark ${wireshark_version}: ${Wireshark_CONFIG}")
else()
    unset(WIRESHARK_FOUND CACHE)                # or what it was at the first time counts
    pkg_check_modules(WIRESHARK REQUIRED IMPORTED_TARGET wireshark)
    kafkashark_check_wireshark(${WIRESHARK_VERSION})
    set(wireshark_target PkgConfig::WIRESHARK)
    add_library(epan ALIAS PkgConfig::WIRESHARK)
    # gmodule's --export-dynamic, which is for programs that load plugins
    set_property(TARGET PkgConfig::WIRESHARK PROPERTY INTERFACE_LINK_OPTIONS)
    find_library(WIRETAP wiretap HINTS ${WIRESHARK_LIBRARY_DIRS} REQUIRED)      # wireshark.pc leaves it out
    add_library(wiretap UNKNOWN IMPORTED)
    set_target_properties(wiretap PROPERTIES IMPORTED_LOCATION ${WIRETAP})
    set(wireshark_version ${WIRESHARK_VERSION})
    pkg_get_variable(wireshark_prefix wireshark prefix)
    pkg_get_variable(wireshark_plugins wireshark plugindir)
    # wireshark.pc does not tell the folder of extcap programs. Newer releases have it in libexec.
    set(wireshark_extcaps ${wireshark_prefix}/${CMAKE_INSTALL_LIBEXECDIR}/wireshark/extcap)
    if(NOT IS_DIRECTORY ${wireshark_extcaps})
        cmake_path(SET wireshark_extcaps NORMALIZE ${wireshark_plugins}/../../extcap)
    endif()
endif()
if(NOT wireshark_plugins)
    message(FATAL_ERROR "This Wireshark was built without support for plugins")
endif()
string(REGEX MATCH "^[0-9]+\\.[0-9]+" wireshark_series ${wireshark_version})

# The series as it is spelled in plugin folders: 4.4, but 4-4 in the macOS bundle.
cmake_path(GET wireshark_plugins FILENAME wireshark_plugin_id)
if(NOT wireshark_plugin_id MATCHES "^[0-9]+[.-][0-9]+$")
    set(wireshark_plugin_id ${wireshark_series})
endif()

# All is compiled anew for another version: its headers may be older than what was compiled with those before.
add_compile_definitions(KAFKASHARK_FOR_WIRESHARK=${wireshark_version})

if(wireshark_series STREQUAL 4.2)               # which does not install one of its headers
    set_property(TARGET ${wireshark_target} APPEND PROPERTY INTERFACE_INCLUDE_DIRECTORIES
        ${CMAKE_CURRENT_LIST_DIR}/wireshark-4.2)
endif()

# Wireshark's headers include gcrypt.h, but wireshark.pc does not name its folder, which is needed with Homebrew.
pkg_check_modules(GCRYPT QUIET libgcrypt)
set_property(TARGET ${wireshark_target} APPEND PROPERTY INTERFACE_INCLUDE_DIRECTORIES ${GCRYPT_INCLUDE_DIRS})

include(${CMAKE_CURRENT_LIST_DIR}/WiresharkApi.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/SystemHeaders.cmake)
