# Chooses where the files that Wireshark loads are installed. With a system prefix, they go into Wireshark's own folders.
# With any other prefix, they stay below it, in private_folder, so that the installation needs no root.
#
# `cmake --install --prefix` replaces the prefix after the configuration, so the installation script makes the choice.
#
# SPDX-License-Identifier: GPL-2.0-or-later

if(KAFKASHARK_PLUGIN_ONLY OR NOT KAFKASHARK_DIAGNOSIS)
    set(private_folder lib/wireshark)           # below ~/.local, this has Wireshark's personal plugins
else()
    set(private_folder ${CMAKE_INSTALL_DATADIR}/kafkashark/python/kafkashark/native)    # as in the wheel that pip builds
endif()

# Sets `prefix`, which is absolute and ends with a slash, and `is_system_prefix` in the installation script.
function(kafkashark_classify_prefix)
    string(CONFIGURE [=[
        set(prefix "${CMAKE_INSTALL_PREFIX}/")
        cmake_path(ABSOLUTE_PATH prefix NORMALIZE)
        set(is_system_prefix OFF)
        if(prefix MATCHES "^(/usr|/usr/local)?/$" OR prefix STREQUAL [[@wireshark_prefix@/]])
            set(is_system_prefix ON)
        endif()]=] code @ONLY)
    install(CODE "${code}")
endfunction()

# Sets `name` to a DESTINATION for install(), unless the user has set it. `private` is relative to private_folder.
function(kafkashark_folder name system private description)
    set(${name} "" CACHE PATH "${description}, if not the default for the prefix")
    if(${name})
        return()
    endif()
    if(WIN32)
        set(${name} ${system} PARENT_SCOPE)
        return()
    endif()

    kafkashark_classify_prefix()
    string(CONFIGURE [=[
        if(is_system_prefix)
            set(folder [[@system@]])
        else()
            cmake_path(APPEND prefix [[@private_folder@/@private@]] OUTPUT_VARIABLE folder)
        endif()
        cmake_path(GET folder RELATIVE_PART @name@)]=] code @ONLY)
    install(CODE "${code}")
    # The installation script expands the variable. Without the slash, install() would put the prefix before it.
    set(${name} "/\${${name}}" PARENT_SCOPE)
endfunction()

# Installs the script with which the kafkashark command makes tshark load the plugin in private_folder.
# That script expects a single plugin, so one that was installed before an upgrade of Wireshark is removed.
function(kafkashark_install_launcher)
    kafkashark_classify_prefix()
    string(CONFIGURE [=[
        if(NOT is_system_prefix)
            cmake_path(APPEND prefix [[@private_folder@]] OUTPUT_VARIABLE folder)
            file(INSTALL DESTINATION "${folder}/bin" TYPE PROGRAM RENAME tshark FILES [[@PROJECT_SOURCE_DIR@/packaging/launcher]])
            file(GLOB others "$ENV{DESTDIR}${folder}/plugins/*/epan/kafkashark.so")
            list(FILTER others EXCLUDE REGEX "/@wireshark_plugin_id@/epan/[^/]+$")
            if(others)
                file(REMOVE ${others})
            endif()
        endif()]=] code @ONLY)
    install(CODE "${code}")
endfunction()
