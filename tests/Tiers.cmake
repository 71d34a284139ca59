# Gives each test the tier that its own file states in a comment: "Writing a test" in docs/development/testing.md.
#
# SPDX-License-Identifier: GPL-2.0-or-later

# kafkashark_read_tier(NAME FILE)
# The comment is "# Tier: WORDS". In a script that several tests run, it is "# Tier of NAME: WORDS".
function(kafkashark_read_tier name file)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(STRINGS ${file} lines REGEX "^# Tier( of ${name})?:" ENCODING UTF-8)
    if(NOT lines)
        return()
    endif()
    if(NOT lines MATCHES "^[^:]*: (quick|long|sampled|quick, sampled)$")
        message(FATAL_ERROR "${file} must state one tier for the test ${name}, which is \"quick\", \"long\", "
            "\"sampled\" or \"quick, sampled\". It has: ${lines}")
    endif()
    string(REPLACE ", " ";" words ${CMAKE_MATCH_1})

    if("quick" IN_LIST words)
        set_property(TEST ${name} APPEND PROPERTY LABELS quick)
    endif()
    if("sampled" IN_LIST words)
        set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT KAFKASHARK_IS_SLOW=1)     # for lib/sampling.py
    endif()
    if("long" IN_LIST words)
        set_property(TEST ${name} APPEND PROPERTY LABELS long)
        set_property(TEST ${name} PROPERTY COST 100)
    endif()
endfunction()
