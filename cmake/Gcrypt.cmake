# Makes the target kafka-gcrypt, with which the plugin decrypts TLS. It must be the Libgcrypt that Wireshark uses, because
# Wireshark initializes the library and the plugin does not.
#
# SPDX-License-Identifier: GPL-2.0-or-later

add_library(kafka-gcrypt INTERFACE)
if(PROJECT_IS_TOP_LEVEL)
    pkg_check_modules(GCRYPT REQUIRED IMPORTED_TARGET libgcrypt)
    target_link_libraries(kafka-gcrypt INTERFACE PkgConfig::GCRYPT)
else()                                  # Wireshark's own build has found it, on Windows without pkg-config.
    target_include_directories(kafka-gcrypt SYSTEM INTERFACE ${GCRYPT_INCLUDE_DIRS})
    target_link_libraries(kafka-gcrypt INTERFACE ${GCRYPT_LIBRARIES})
endif()
