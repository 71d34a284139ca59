# Adds what Debian wants in each package, copyright and changelogs, and compresses the man pages. cpack runs this before
# it writes the package.
#
# SPDX-License-Identifier: GPL-2.0-or-later

# The date of all files, for cpack and for TIMESTAMP below: that of the commit, or of a tarball.
if(NOT DEFINED ENV{SOURCE_DATE_EPOCH} AND EXISTS ${CPACK_KAFKASHARK_SOURCE}/.git)
    execute_process(
        COMMAND git log -1 --format=%ct
        WORKING_DIRECTORY ${CPACK_KAFKASHARK_SOURCE}
        OUTPUT_VARIABLE date
        OUTPUT_STRIP_TRAILING_WHITESPACE
        ERROR_QUIET)
    set(ENV{SOURCE_DATE_EPOCH} ${date})
endif()
if("$ENV{SOURCE_DATE_EPOCH}" STREQUAL "")
    file(TIMESTAMP ${CPACK_KAFKASHARK_SOURCE}/CHANGELOG.md date %s UTC)
    set(ENV{SOURCE_DATE_EPOCH} ${date})
endif()
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)

set(share ${CPACK_TEMPORARY_DIRECTORY}/usr/share)
set(documents ${share}/doc/${CPACK_PACKAGE_NAME})
configure_file(${CMAKE_CURRENT_LIST_DIR}/copyright ${documents}/copyright COPYONLY)
file(REMOVE ${documents}/Apache-2.0)    # Debian has this text in common-licenses.
configure_file(${CMAKE_CURRENT_LIST_DIR}/changelog.in ${documents}/changelog.Debian @ONLY)
configure_file(${CPACK_KAFKASHARK_SOURCE}/CHANGELOG.md ${documents}/changelog COPYONLY)

file(GLOB files ${documents}/changelog* ${share}/man/*/*)
execute_process(COMMAND gzip -9 --no-name ${files} COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND chmod -R u=rwX,go=rX ${CPACK_TEMPORARY_DIRECTORY}/usr COMMAND_ERROR_IS_FATAL ANY)
