# Makes the target kafka-codecs, which has the compression libraries of Kafka's records.
#
# SPDX-License-Identifier: GPL-2.0-or-later

pkg_check_modules(CODECS REQUIRED IMPORTED_TARGET zlib liblz4 libzstd)
add_library(kafka-codecs INTERFACE)
target_link_libraries(kafka-codecs INTERFACE PkgConfig::CODECS)

# Snappy itself installs no snappy.pc. Debian adds one, but Homebrew does not.
# The variables have our prefix because Wireshark's own build uses SNAPPY_FOUND.
pkg_check_modules(KAFKASHARK_SNAPPY QUIET IMPORTED_TARGET snappy)
if(KAFKASHARK_SNAPPY_FOUND)
    target_link_libraries(kafka-codecs INTERFACE PkgConfig::KAFKASHARK_SNAPPY)
else()
    find_path(KAFKASHARK_SNAPPY_HEADERS snappy-c.h HINTS ENV HOMEBREW_PREFIX PATH_SUFFIXES include REQUIRED)
    find_library(KAFKASHARK_SNAPPY_LIBRARY snappy HINTS ENV HOMEBREW_PREFIX PATH_SUFFIXES lib REQUIRED)
    target_include_directories(kafka-codecs SYSTEM INTERFACE ${KAFKASHARK_SNAPPY_HEADERS})
    target_link_libraries(kafka-codecs INTERFACE ${KAFKASHARK_SNAPPY_LIBRARY})
endif()
