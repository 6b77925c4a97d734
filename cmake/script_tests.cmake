# The tests that are written in Python or JavaScript. tests.cmake explains the labels.

# It is python3, with the PYTHONPATH for tests/harness.
set(python ${PROJECT_SOURCE_DIR}/tests/python)
foreach(name IN ITEMS package hosts)
  add_test(NAME ${name}
           COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/package/${name}_test.py
                   ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  # 77: this machine does not let it install anything.
  set_tests_properties(${name} PROPERTIES LABELS "process" TIMEOUT 300 SKIP_RETURN_CODE 77)
endforeach()

add_test(NAME install
         COMMAND ${isolated} ${python} ${PROJECT_SOURCE_DIR}/tests/package/install_test.py
                 ${PROJECT_BINARY_DIR})
set_tests_properties(install PROPERTIES LABELS "process" TIMEOUT 300 ${on_loopback})

# The clients for other languages. `clients_browser` is the one for JavaScript without anything of Node.
find_program(MERIDIAN_NODE NAMES node nodejs REQUIRED)
mark_as_advanced(MERIDIAN_NODE)
set(clients ${PROJECT_SOURCE_DIR}/clients)
set(conformance ${isolated} ${python} ${clients}/conformance/conformance.py)
set(binaries ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_test(NAME clients_javascript
         COMMAND ${conformance} ${binaries} ${MERIDIAN_NODE} ${clients}/conformance/runner.mjs)
add_test(NAME clients_browser
         COMMAND ${conformance} --only values,types,conditions,batches,changes ${binaries}
                 ${MERIDIAN_NODE} ${clients}/conformance/runner.mjs browser)
add_test(NAME clients_python
         COMMAND ${conformance} ${binaries} ${python} ${clients}/conformance/runner.py)
add_executable(conformance_runner ${clients}/conformance/runner.cc)
target_link_libraries(conformance_runner PRIVATE meridian_cli)
target_compile_options(conformance_runner PRIVATE -O0)
meridian_precompile(conformance_runner test UNOPTIMIZED)
add_dependencies(process_all conformance_runner)
add_test(NAME clients_cpp
         COMMAND ${conformance} --only values,types,faults --without regions,http,conveniences
                 ${binaries} $<TARGET_FILE:conformance_runner>)
add_test(NAME clients_pages
         COMMAND ${isolated} ${python} ${clients}/conformance/pages.py ${binaries})
add_test(NAME clients_etags
         COMMAND ${isolated} ${python} ${clients}/conformance/etags.py ${binaries})
set_tests_properties(clients_javascript clients_browser clients_python clients_cpp clients_pages
                     clients_etags PROPERTIES LABELS "process" TIMEOUT 300 ${on_loopback})
add_test(NAME clients_javascript_unit COMMAND ${MERIDIAN_NODE} --test WORKING_DIRECTORY ${clients}/js)
add_test(NAME clients_python_unit COMMAND ${python} -m unittest discover tests
         WORKING_DIRECTORY ${clients}/python)
set_tests_properties(clients_javascript_unit clients_python_unit PROPERTIES LABELS "unit" TIMEOUT 60)

# The page at /console: what it makes of what processes say, and the whole of it in Chromium.
add_test(NAME console_unit COMMAND ${MERIDIAN_NODE} --test ${PROJECT_SOURCE_DIR}/tests/console/history.test.mjs
                                   ${PROJECT_SOURCE_DIR}/tests/console/homes.test.mjs)
set_tests_properties(console_unit PROPERTIES LABELS "unit" TIMEOUT 60)
add_test(NAME console
         COMMAND ${isolated} ${python} ${PROJECT_SOURCE_DIR}/tests/console/console_test.py
                 ${binaries})
add_test(NAME console_page
         COMMAND ${isolated} ${MERIDIAN_NODE} ${PROJECT_SOURCE_DIR}/tests/console/page.test.mjs)
add_test(NAME console_history
         COMMAND ${isolated} ${python} ${PROJECT_SOURCE_DIR}/tests/console/history_test.py
                 ${binaries})
add_test(NAME console_lookup
         COMMAND ${isolated} ${python} ${PROJECT_SOURCE_DIR}/tests/console/lookup_test.py
                 ${binaries})
set_tests_properties(console console_page console_history console_lookup
                     PROPERTIES LABELS "process" TIMEOUT 300 ${on_loopback})

# Random commands go to three nodes and to redis-server. The second test plants bugs for the first.
set(differential ${PROJECT_SOURCE_DIR}/tests/differential)
add_test(NAME redis_differential
         COMMAND ${isolated} ${python} ${differential}/differential_test.py ${binaries})
add_test(NAME redis_differential_home
         COMMAND ${isolated} ${python} ${differential}/differential_test.py ${binaries}
                 --home --commands 3600)
add_test(NAME redis_differential_comparison
         COMMAND ${isolated} ${python} ${differential}/comparison_test.py)
set_tests_properties(redis_differential redis_differential_home redis_differential_comparison PROPERTIES
                     LABELS "process" TIMEOUT 300 ${on_loopback})

# meridian_python_test(<name> <file in tests/> [<case>...]): a process test that reads MERIDIAN_BIN.
function(meridian_python_test name file)
  add_test(NAME ${name}
           COMMAND ${CMAKE_COMMAND} -E env MERIDIAN_BIN=${binaries} ${isolated} ${python}
                   ${PROJECT_SOURCE_DIR}/tests/${file} ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS "process" TIMEOUT 600 ${on_loopback})
endfunction()

meridian_python_test(redis_transfer transfer/transfer_test.py)
meridian_python_test(redis_sorted_sets transfer/sorted_sets_test.py)
meridian_python_test(cli_files transfer/files_test.py)
meridian_python_test(round_trip transfer/round_trip_test.py)
meridian_python_test(exact_restore transfer/exact_restore_test.py)
meridian_python_test(cli_homes transfer/homes_test.py)
meridian_python_test(cli_advise transfer/advise_test.py)
meridian_python_test(cli_prefixes transfer/prefixes_test.py)
meridian_python_test(long_link transfer/long_link_test.py)
meridian_python_test(memory_budget process/memory_budget_test.py)
meridian_python_test(limits process/limits_test.py QuickTest)
meridian_python_test(figures process/figures_test.py)
meridian_python_test(first_ping process/first_ping_test.py)
meridian_python_test(access access/access_test.py)
meridian_python_test(redis_passwords access/passwords_test.py)
meridian_python_test(redis_pubsub access/pubsub_test.py)
meridian_python_test(secrets access/secrets_test.py)
meridian_python_test(plaintext access/plaintext_test.py)
meridian_python_test(help_terms process/help_terms_test.py)
meridian_python_test(readme process/readme_test.py)
meridian_python_test(guides process/guides_test.py)
meridian_python_test(outages process/outages_test.py HungDiskTest AddressesTest ClosedHomeTest)
meridian_python_test(shards process/shards_test.py)
meridian_python_test(eviction process/eviction_test.py)
meridian_python_test(redis_dumps transfer/dumps_test.py)
meridian_python_test(container_entry_point containers/entry_point_test.py)
meridian_python_test(link_settings process/link_settings_test.py)
meridian_python_test(shop process/shop_test.py)
meridian_python_test(transport access/transport_test.py)
meridian_python_test(homes queues/homes_test.py)
meridian_python_test(standbys queues/standbys_test.py)
meridian_python_test(sentinel queues/sentinel_test.py)
meridian_python_test(sentinel_port discovery/sentinel_port_test.py)
meridian_python_test(sharded_cluster discovery/sharded_test.py)
meridian_python_test(job_queues queues/programs_test.py QuickTest)
meridian_python_test(job_ledger queues/job_ledger_test.py)
meridian_python_test(drill_checks drills/home_checks_test.py)
meridian_python_test(soak_trend drills/soak_trend_test.py)
meridian_python_test(buckets buckets/buckets_test.py)
meridian_python_test(redis_tools redis/tools_test.py)

# Each release with a fixture is named here. These take longest, so they begin first.
foreach(release IN ITEMS 02 03 04 05)
  add_test(NAME upgrade_fixtures_${release}
           COMMAND ${isolated} ${python} ${PROJECT_SOURCE_DIR}/tests/upgrade/fixtures_test.py
                   ${binaries} -k Of${release})
  set_tests_properties(upgrade_fixtures_${release}
                       PROPERTIES LABELS "process" TIMEOUT 900 COST 1000 ${on_loopback})
endforeach()
foreach(name IN ITEMS interface migrate version)
  add_test(NAME upgrade_${name}
           COMMAND ${isolated} ${python}
                   ${PROJECT_SOURCE_DIR}/tests/upgrade/${name}_test.py ${binaries})
  set_tests_properties(upgrade_${name} PROPERTIES LABELS "process" TIMEOUT 900 ${on_loopback})
endforeach()
add_test(NAME drill
         COMMAND ${isolated} ${PROJECT_SOURCE_DIR}/scripts/drill --bin ${binaries}
                 --seed 2 --nodes 1 --steps fail-back,restore,destroy)
set_tests_properties(drill PROPERTIES LABELS "process" TIMEOUT 600 COST 1000 ${on_loopback})
add_test(NAME upgrade_frozen
         COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/upgrade/frozen_test.py)
add_test(NAME lint_test COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/tidy/lint_test.py)
add_test(NAME dependencies
         COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/tidy/dependencies_test.py)
add_test(NAME python_imports COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/tidy/imports_test.py)
add_test(NAME weakenings COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/tidy/weakenings_test.py)
set_tests_properties(upgrade_frozen lint_test dependencies python_imports weakenings
                     PROPERTIES LABELS "tidy" TIMEOUT 300)

if(EXISTS ${PROJECT_SOURCE_DIR}/scripts/tidy.py)
  add_test(NAME tidy
           COMMAND ${python} ${PROJECT_SOURCE_DIR}/scripts/tidy.py)
  add_test(NAME tidy_test
           COMMAND ${python} ${PROJECT_SOURCE_DIR}/tests/tidy/tidy_test.py)
  set_tests_properties(tidy tidy_test PROPERTIES LABELS "tidy" TIMEOUT 60)
endif()
add_test(NAME clients_types COMMAND ${PROJECT_SOURCE_DIR}/scripts/lint --types)
set_tests_properties(clients_types PROPERTIES LABELS "tidy" TIMEOUT 120)
find_program(MERIDIAN_CLANG_FORMAT NAMES clang-format-14 clang-format)
if(MERIDIAN_CLANG_FORMAT AND EXISTS ${PROJECT_SOURCE_DIR}/scripts/lint)
  add_test(NAME format COMMAND ${PROJECT_SOURCE_DIR}/scripts/lint --format)
  set_tests_properties(format PROPERTIES LABELS "tidy" TIMEOUT 120)
endif()
