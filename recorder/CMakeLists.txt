# The library that `kafkashark run` preloads into a program. It needs only glibc.
#
# SPDX-License-Identifier: GPL-2.0-or-later

include(CheckSymbolExists)
check_symbol_exists(__GLIBC__ stdlib.h HAVE_GLIBC)
if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux OR NOT HAVE_GLIBC OR NOT CMAKE_SIZEOF_VOID_P EQUAL 8)
    return()
endif()

add_library(run-recorder MODULE closing.c events.c files.c java.c keys.c programs.c sockets.c symbols.c)
set_target_properties(run-recorder PROPERTIES PREFIX "" OUTPUT_NAME recorder)
target_compile_definitions(run-recorder PRIVATE _GNU_SOURCE)
# It is loaded at the start of programs, which have no sanitizer. With this TLS model, no thread needs an allocation.
target_compile_options(run-recorder PRIVATE -fno-sanitize=all -ftls-model=initial-exec)
target_link_options(run-recorder PRIVATE -fno-sanitize=all LINKER:-z,now)
target_link_libraries(run-recorder PRIVATE ${CMAKE_DL_LIBS})
add_dependencies(runtime run-recorder)

install(TARGETS run-recorder DESTINATION lib/kafkashark)
# `scripts/deps --java-agent` puts the agent and its notice here.
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/extract-tls-secrets.jar ${CMAKE_CURRENT_BINARY_DIR}/extract-tls-secrets.txt
    DESTINATION lib/kafkashark OPTIONAL)
