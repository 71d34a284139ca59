# The tests. Each of them is a program that can be run by hand, too.
#
# SPDX-License-Identifier: GPL-2.0-or-later

# Debian's Python is built with profile-guided optimization, unlike one that pyenv may have put first in PATH.
if(NOT Python3_EXECUTABLE AND EXISTS /etc/debian_version AND EXISTS /usr/bin/python3)
    set(Python3_EXECUTABLE /usr/bin/python3)
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Wireshark's data folder without vendor and service names and the DTDs. Wireshark 4.0 parses them at every start.
set(data_folder ${CMAKE_CURRENT_BINARY_DIR}/wireshark-data)
if(wireshark_series STREQUAL "4.0" AND EXISTS ${wireshark_prefix}/share/wireshark/manuf)
    file(GLOB data_files RELATIVE ${wireshark_prefix}/share/wireshark ${wireshark_prefix}/share/wireshark/*)
    list(REMOVE_ITEM data_files manuf wka enterprises.tsv services dtds)
    file(MAKE_DIRECTORY ${data_folder})
    foreach(file ${data_files})
        if(NOT IS_SYMLINK ${data_folder}/${file})
            file(CREATE_LINK ${wireshark_prefix}/share/wireshark/${file} ${data_folder}/${file} SYMBOLIC)
        endif()
    endforeach()
else()
    file(REMOVE_RECURSE ${data_folder})
endif()

# A test that is a Python program: kafkashark_test(NAME PROGRAM [ARGUMENT]...)
# ctest runs it only after the test "plugin" has passed, so it need not start tshark to check that the plugin is loaded.
function(kafkashark_test name program)
    add_test(NAME ${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${program} ${ARGN})
    set_tests_properties(${name} PROPERTIES
        ENVIRONMENT "KAFKASHARK_BUILD=${PROJECT_BINARY_DIR};KAFKASHARK_CHECKED_BUILD=${PROJECT_BINARY_DIR}"
        FIXTURES_REQUIRED plugin
        SKIP_RETURN_CODE 77
        TIMEOUT 1800)
endfunction()

if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/unit/CMakeLists.txt)
    add_subdirectory(unit)
endif()

# Each pytest file AREA/test_NAME.py is the test AREA-NAME.
file(GLOB pytest_files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */test_*.py)
foreach(file ${pytest_files})
    string(REGEX REPLACE "/test_(.*)\\.py$" "-\\1" name ${file})
    string(REPLACE "_" "-" name ${name})
    kafkashark_test(${name} lib/run_pytest.py ${CMAKE_CURRENT_SOURCE_DIR}/${file})
endforeach()

kafkashark_test(lint ../scripts/lint)

# The generator
foreach(program run import)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/generator/${program}.py)
        kafkashark_test(generator-${program} generator/${program}.py $<TARGET_FILE:kafka-gen>)
    endif()
endforeach()
kafkashark_test(next-release generator/next_release.py $<TARGET_FILE:kafka-gen>)
kafkashark_test(layout layout/check.py)
kafkashark_test(regenerate regenerate/check.py $<TARGET_FILE:kafka-gen>)

# The plugin
add_test(NAME plugin COMMAND ${PROJECT_SOURCE_DIR}/scripts/tshark --check)
set_tests_properties(plugin PROPERTIES ENVIRONMENT KAFKASHARK_BUILD=${PROJECT_BINARY_DIR} FIXTURES_SETUP plugin)
kafkashark_test(fields fields/check.py)
kafkashark_test(filters fields/filters.py)
kafkashark_test(fields-in-statistics fields/statistics.py)
kafkashark_test(profile profile/check.py)
kafkashark_test(called-by-name profile/dissectors.py)
kafkashark_test(filters-documented profile/document.py)
add_subdirectory(profile)
kafkashark_test(spec spec/check.py)
kafkashark_test(truncate cases/truncate.py)
kafkashark_test(oracle-smallest oracle/check.py smallest)
kafkashark_test(oracle-random-1 oracle/check.py random-1)
kafkashark_test(oracle-random-2 oracle/check.py random-2)
kafkashark_test(data oracle/check.py data)
kafkashark_test(embedded oracle/embedded.py)
kafkashark_test(oracle-partial-3 oracle/check.py partial-3)
kafkashark_test(records-random-1 oracle/check.py --records random-1)
kafkashark_test(records-random-2 oracle/check.py --records random-2)
kafkashark_test(records-produced records/produced.py)
kafkashark_test(records-partial-3 oracle/check.py --records partial-3)
kafkashark_test(records-damage records/damage.py)
kafkashark_test(records-compression records/compressed.py)
kafkashark_test(records-looking records/looking.py)
kafkashark_test(reported records/reported.py)
kafkashark_test(oracle-fresh oracle/fresh.py)
kafkashark_test(internal-topics content/internal.py)
kafkashark_test(topic-dissectors content/topic_dissectors.py)
kafkashark_test(groups content/groups.py)
kafkashark_test(values-captures values/check.py captures)
kafkashark_test(values-random values/check.py random 300 1)
kafkashark_test(values-cut values/check.py cut)
kafkashark_test(values-small values/small.py)
kafkashark_test(values-folder values/fetch.py)
kafkashark_test(legacy legacy/check.py)
kafkashark_test(legacy-recognition legacy/recognition.py)
kafkashark_test(legacy-choice legacy/choice.py)
kafkashark_test(captures captures/check.py)
kafkashark_test(signs signs/check.py)
kafkashark_test(signs-doubtful signs/doubtful.py)
kafkashark_test(gui gui/check.py)
set_tests_properties(gui PROPERTIES LABELS gui RUN_SERIAL ON)
kafkashark_test(statistics statistics/check.py)
kafkashark_test(statistics-limits statistics/limits.py)
kafkashark_test(statistics-later-pass statistics/later_pass.py)
kafkashark_test(export-objects statistics/exported.py)
kafkashark_test(scan-rows scan/rows.py)
kafkashark_test(scan-rings scan/rings.py)
kafkashark_test(scan-cluster scan/cluster.py)
kafkashark_test(scan-watch scan/watch.py)
kafkashark_test(scan-faults scan/faults.py)
kafkashark_test(scan-examples scan/examples.py)
kafkashark_test(install-personal package/personal.py)
kafkashark_test(upgrade package/upgrade.py)
kafkashark_test(versions package/versions.py)
kafkashark_test(readme readme/check.py)
kafkashark_test(manual manual/check.py $<TARGET_FILE:kafka-gen> $<TARGET_FILE:kafkashark-log>)
kafkashark_test(golden-runs golden/runs.py)
kafkashark_test(loss connections/loss.py)
kafkashark_test(connections-reported connections/reported.py)
kafkashark_test(contradictions connections/contradictions.py)
kafkashark_test(snaplen connections/snaplen.py)
kafkashark_test(passes connections/passes.py)
kafkashark_test(streams connections/streams.py)
kafkashark_test(tls connections/tls.py)
kafkashark_test(tls-records connections/records.py)
kafkashark_test(credentials connections/credentials.py)
kafkashark_test(ports connections/ports.py)
kafkashark_test(heuristic heuristic/check.py)
kafkashark_test(bounds bounds/abuse.py)
kafkashark_test(bounds-growth bounds/growth.py rpc --only JoinGroup --only SyncGroup)

add_subdirectory(shared_start)
add_subdirectory(diagnosis)
add_subdirectory(connections)
if(TARGET order)
    kafkashark_test(order connections/order.py $<TARGET_FILE:order>)
    kafkashark_test(conversation-filters statistics/filters.py $<TARGET_FILE:order>)
    kafkashark_test(values-mutated values/mutate.py $<TARGET_FILE:order> 300 1)
endif()

add_subdirectory(fuzz)
if(TARGET fuzz)
    kafkashark_test(fuzz fuzz/check.py $<TARGET_FILE:fuzz>)
    kafkashark_test(fuzz-logs fuzz/check.py $<TARGET_FILE:fuzz-logs> --seed 1 --count 5000)
    add_test(NAME fuzz-sanitizers COMMAND ${PROJECT_SOURCE_DIR}/scripts/fuzz --short)
    set_tests_properties(fuzz-sanitizers PROPERTIES ENVIRONMENT KAFKASHARK_BUILD=${PROJECT_BINARY_DIR} TIMEOUT 1800)
endif()
if(TARGET fuzz-symbols)
    add_test(NAME fuzz-symbols COMMAND fuzz-symbols 1 20000)
endif()
kafkashark_test(logs logs/check.py $<TARGET_FILE:kafkashark-log>)
kafkashark_test(logs-beside logs/beside.py $<TARGET_FILE:kafkashark-log>)
kafkashark_test(logs-findings logs/findings.py $<TARGET_FILE:kafkashark-log>)
kafkashark_test(logs-input logs/input.py $<TARGET_FILE:kafkashark-log>)
kafkashark_test(logs-live logs/live.py $<TARGET_FILE:kafkashark-log>)
kafkashark_test(logs-cost logs/cost.py $<TARGET_FILE:kafkashark-log>)
kafkashark_test(speed ../bench/run --captures traffic --messages 6000 --modes plain --parts startup,table --no-worse)

# `scripts/test --quick` runs these tests and the unit tests.
set(quick_tests
    lint layout regenerate generator-run plugin fields spec cases-conversations truncate golden-snapshots captures
    oracle-smallest oracle-random-2 data records-random-2 records-damage internal-topics values-captures values-cut
    legacy-choice heuristic streams snaplen tls credentials signs statistics-limits scan-examples logs manual
    install-personal command-diagnose command-runner diagnosis-lookalikes diagnosis-outcomes)
set_property(TEST ${quick_tests} APPEND PROPERTY LABELS quick)

# Only `scripts/test --all` runs these. A test belongs here if it takes more than about 20 s and others cover its area,
# or if it needs a package that no other test needs. Every folder keeps at least one test that is not long, and the
# quick tests are never long.
set(long_tests
    bounds fuzz fuzz-sanitizers gui layout-dissector-alone layout-without-internals
    next-release oracle-fresh portability-builds speed
    command-explain command-explain-page command-pasted-bytes command-selectors golden-texts-command
    golden-texts-quick-samples
    connections-exports connections-fast-path loss order passes ports
    diagnosis-clients diagnosis-eviction diagnosis-incidents diagnosis-recovery
    fields-option-orders fields-same-values fields-shortcuts forks-commands forks-generator
    filters golden-runs legacy logs-findings logs-input logs-live manual-examples oracle-random-1 profile
    profile-folded-lines records-compression records-looking records-random-1 run-java-agent statistics values-small
    scan-cluster scan-faults scan-first-screen scan-packed scan-report scan-rings scan-rows scan-secrets scan-storage
    scan-tcpdump scan-wheel scan-whole-rings)

# These tests signal or measure tshark's process, so they never share its start (shared_start/server.c).
set_property(TEST bounds bounds-growth command-diagnose command-runner records-compression run-unharmed
    scan-watch     PROPERTY ENVIRONMENT_MODIFICATION KAFKASHARK_SHARED_START=unset:)

get_directory_property(all_tests TESTS)
foreach(name ${all_tests})
    if(name IN_LIST long_tests)
        set_property(TEST ${name} APPEND PROPERTY LABELS long)
    endif()
    # The slowest tests of either tier start first, so that none of them runs alone at the end.
    if(name IN_LIST long_tests OR name MATCHES "^(lint|fuzz.*|scan-.*)$")
        set_property(TEST ${name} PROPERTY COST 100)
    endif()
endforeach()
