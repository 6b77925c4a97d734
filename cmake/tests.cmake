# The tests, by label:
#
#   unit      tests/unit/<folder>/*.cc -> unit_<folder>;  tests/property -> property_tests
#             tests/cost               -> cost_tests
#   fuzz      tests/fuzz/*.cc          -> a binary each: a bounded, seeded run; libFuzzer if asked
#   sim       tests/sim, tests/scenario -> sim_tests
#   io        tests/io                 -> io_tests
#   process   tests/process, tests/fault -> process_tests, which start the real binaries;
#             tests/package, which installs them
#             clients/conformance, which plays the same cases to each client
#             tests/upgrade, which opens what earlier releases wrote
#   tidy      scripts/tidy.py, the linters, their own tests, and clang-format
#
# `ninja unit_all` builds what the labels unit and fuzz run, `ninja process_all` what the label process
# does, and `ninja system_all` that and all the rest, with the benchmarks. Their main() is gmock's.

# Tests that listen on ports run side by side, each in a network namespace. Where those may not be
# made, they run one after the other.
set(isolated ${PROJECT_SOURCE_DIR}/tests/isolated)
set(on_loopback)
execute_process(COMMAND ${isolated} true RESULT_VARIABLE refused OUTPUT_QUIET ERROR_QUIET)
if(refused)
  set(isolated)
  set(on_loopback RESOURCE_LOCK loopback)
endif()

add_library(meridian_test_options INTERFACE)
target_link_libraries(meridian_test_options INTERFACE
  meridian_options third_party_gtest third_party_rapidcheck)
target_include_directories(meridian_test_options INTERFACE ${PROJECT_SOURCE_DIR}/tests)
target_compile_definitions(meridian_test_options INTERFACE
  MERIDIAN_GOLDEN_DIR="${PROJECT_SOURCE_DIR}/tests/golden"
  MERIDIAN_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  MERIDIAN_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
target_sources(meridian_test_options INTERFACE ${PROJECT_SOURCE_DIR}/tests/sanitizers/defaults.cc)
# Under the sanitizers the tests' own code takes a third less time to compile unoptimised; what they
# test is optimised all the same.
target_compile_options(meridian_test_options INTERFACE $<$<CONFIG:Debug>:-O0>)
find_library(MERIDIAN_GTEST_MAIN gmock_main REQUIRED)
mark_as_advanced(MERIDIAN_GTEST_MAIN)

# Code that several kinds of tests share; it may use what node may.
file(GLOB support CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/support/*.cc)
if(support)
  add_library(meridian_test_support STATIC ${support})
  target_link_libraries(meridian_test_support PUBLIC meridian_test_options meridian_node)
else()
  add_library(meridian_test_support INTERFACE)
  target_link_libraries(meridian_test_support INTERFACE meridian_test_options)
endif()

add_custom_target(unit_all)
add_custom_target(system_all)
add_custom_target(process_all)
add_dependencies(system_all apps process_all)

include(GoogleTest)

# The linker keeps the first copy of each inline function and template. In a debug build that would
# be the tests' unoptimized one, which slows the libraries down too. So these come before the tests.
function(meridian_link_optimized_first name)
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    return()
  endif()
  set(archives ${ARGN} node wan local api topology types homelog crdt base)
  list(TRANSFORM archives REPLACE ".+" "$<TARGET_FILE:meridian_\\0>")
  target_link_options(${name} PRIVATE LINKER:--whole-archive ${archives} LINKER:--no-whole-archive)
endfunction()

# meridian_test(<name> LABEL <label> TIMEOUT <seconds> FOLDERS <folder>... LIBRARIES <library>...
#               [OPTIMISED] [APART] [LISTENS] [ONLY <regex>] [WAITING <suite>])
# One gtest binary of all the sources in the folders, one ctest a case. Nothing, if they are empty.
# Tests whose own code works hard (many seeds, many cases) are OPTIMISED; the others compile faster.
# Files that are APART may use the same names for other things, and are compiled each for itself.
# A binary that LISTENS uses ports. A WAITING suite mostly sleeps, so it begins first.
function(meridian_test name)
  cmake_parse_arguments(ARG "OPTIMISED;APART;LISTENS" "LABEL;TIMEOUT;ONLY;WAITING" "FOLDERS;LIBRARIES" ${ARGN})
  set(sources)
  foreach(folder IN LISTS ARG_FOLDERS)
    file(GLOB_RECURSE found CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/${folder}/*.cc)
    list(APPEND sources ${found})
  endforeach()
  if(ARG_ONLY)
    list(FILTER sources INCLUDE REGEX "${ARG_ONLY}")
  endif()
  if(NOT sources)
    return()
  endif()
  add_executable(${name} ${sources})
  if(NOT ARG_APART)
    meridian_unity(${name})
  endif()
  target_link_libraries(${name} PRIVATE ${ARG_LIBRARIES} ${MERIDIAN_GTEST_MAIN}
                        meridian_test_options)
  if(NOT ARG_OPTIMISED OR CMAKE_BUILD_TYPE STREQUAL "Debug")
    target_compile_options(${name} PRIVATE -O0)
    meridian_precompile(${name} test UNOPTIMIZED)
  else()
    meridian_precompile(${name} sim)
  endif()
  set(lock)
  if(ARG_LISTENS)
    set(lock ${on_loopback})
    # This is the only prefix for a test's command that CMake 3.25 has.
    set_target_properties(${name} PROPERTIES CROSSCOMPILING_EMULATOR "${isolated}")
  endif()
  set(filter)
  if(ARG_WAITING)
    set(filter TEST_FILTER "-${ARG_WAITING}.*")
    gtest_discover_tests(${name} TEST_FILTER "${ARG_WAITING}.*"
      DISCOVERY_MODE PRE_TEST
      DISCOVERY_TIMEOUT 60
      PROPERTIES LABELS "${ARG_LABEL}" TIMEOUT ${ARG_TIMEOUT} COST 1000 ${lock})
  endif()
  gtest_discover_tests(${name} ${filter}
    DISCOVERY_MODE PRE_TEST
    DISCOVERY_TIMEOUT 60
    PROPERTIES LABELS "${ARG_LABEL}" TIMEOUT ${ARG_TIMEOUT} ${lock})
  if(ARG_LABEL STREQUAL "unit")
    add_dependencies(unit_all ${name})
  else()
    add_dependencies(system_all ${name})
  endif()
endfunction()

# What is tested is called A, B and C in each file of these.
meridian_test(unit_crdt LABEL unit TIMEOUT 60 APART FOLDERS unit/crdt LIBRARIES meridian_crdt)
foreach(folder IN ITEMS base types homelog topology api local)
  meridian_test(unit_${folder} LABEL unit TIMEOUT 60 FOLDERS unit/${folder}
                LIBRARIES meridian_${folder})
endforeach()
foreach(folder IN ITEMS wan node sim client cli)
  meridian_test(unit_${folder} LABEL unit TIMEOUT 60 FOLDERS unit/${folder}
                LIBRARIES meridian_test_support meridian_${folder})
endforeach()
# A migration is tested against simulated regions.
target_link_libraries(unit_cli PRIVATE meridian_sim)
# Clients of Redis converse with a whole node.
meridian_test(unit_redis LABEL unit TIMEOUT 60 FOLDERS unit/redis
              LIBRARIES meridian_test_support meridian_redis meridian_node)
# The work of a whole node is counted, with the calls of these functions (tests/cost/work.h).
# The counts are the same under the sanitizers, which would take far longer.
if(NOT MERIDIAN_SANITIZE)
  meridian_test(cost_tests LABEL unit TIMEOUT 300 FOLDERS cost
                LIBRARIES meridian_test_support meridian_io meridian_redis meridian_node)
  target_link_options(cost_tests PRIVATE LINKER:--wrap=memcmp,--wrap=_Znwm,--wrap=memcpy,--wrap=memmove)
endif()
meridian_test(property_tests LABEL unit TIMEOUT 300 OPTIMISED FOLDERS property
              LIBRARIES meridian_test_support meridian_sim meridian_node)
# The limit only ends a test that hangs. Under ASan a simulation takes 8 to 15 times as long.
set(sim_timeout 600)
if(MERIDIAN_SANITIZE)
  set(sim_timeout 2400)
endif()
meridian_test(sim_tests LABEL sim TIMEOUT ${sim_timeout} OPTIMISED FOLDERS sim scenario
              LIBRARIES meridian_test_support meridian_sim)
# Simulations take a seventh less CPU with tcmalloc. The sanitizers bring their own allocator.
find_library(MERIDIAN_TCMALLOC libtcmalloc_minimal.so.4)
mark_as_advanced(MERIDIAN_TCMALLOC)
if(MERIDIAN_TCMALLOC AND NOT MERIDIAN_SANITIZE)
  target_link_libraries(sim_tests PRIVATE ${MERIDIAN_TCMALLOC})
  target_link_libraries(property_tests PRIVATE ${MERIDIAN_TCMALLOC})
endif()
foreach(simulating IN ITEMS sim_tests property_tests unit_sim unit_cli)
  meridian_link_optimized_first(${simulating} sim)
endforeach()
if(MERIDIAN_SANITIZE STREQUAL "thread")
  # What has threads, without the client library, is half the compiling.
  meridian_test(io_tests LABEL io TIMEOUT 120 FOLDERS io
                ONLY "/(client_port|committer|deletion|driver|hmac_signer|.*storage|rocksdb_fault|zmq_ring)"
                LIBRARIES meridian_test_support meridian_io LISTENS)
else()
  meridian_test(io_tests LABEL io TIMEOUT 120 FOLDERS io
                LIBRARIES meridian_test_support meridian_cli meridian_client meridian_io meridian_node
                LISTENS)
endif()
meridian_test(process_tests LABEL process TIMEOUT 300 FOLDERS process fault
              LIBRARIES meridian_test_support meridian_cli meridian_client meridian_io meridian_node
              LISTENS WAITING LivenessTest)
if(TARGET process_tests)
  add_library(slow_sync MODULE ${PROJECT_SOURCE_DIR}/tests/preload/slow_sync.cc)
  set_target_properties(slow_sync PROPERTIES PREFIX ""
                        LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  add_dependencies(process_tests app_meridian app_meridian_bench app_meridiand app_meridian_gateway
                   slow_sync)
  add_dependencies(process_all process_tests app_meridian_sim)  # Its help and version are tested.
endif()

set(unoptimized_in_debug)
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(unoptimized_in_debug UNOPTIMIZED)
endif()
file(GLOB fuzzers CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/fuzz/*_fuzz.cc)
foreach(fuzzer IN LISTS fuzzers)
  get_filename_component(name ${fuzzer} NAME_WE)
  add_executable(${name} ${fuzzer} ${PROJECT_SOURCE_DIR}/tests/fuzz/fuzzing.cc)
  target_link_libraries(${name} PRIVATE meridian_cli meridian_client meridian_io meridian_node
                                        meridian_test_options)
  meridian_unity(${name})
  meridian_link_optimized_first(${name})
  meridian_precompile(${name} api ${unoptimized_in_debug})
  if(MERIDIAN_FUZZ)
    target_compile_definitions(${name} PRIVATE MERIDIAN_LIBFUZZER)
    target_compile_options(${name} PRIVATE -fsanitize=fuzzer)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  else()
    add_test(NAME ${name} COMMAND ${name})
    set_tests_properties(${name} PROPERTIES LABELS "fuzz" TIMEOUT 300)
    add_dependencies(unit_all ${name})
  endif()
endforeach()

file(GLOB benchmarks CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/benchmarks/*_bench.cc)
find_library(MERIDIAN_BENCHMARK_MAIN benchmark_main REQUIRED)
mark_as_advanced(MERIDIAN_BENCHMARK_MAIN)
foreach(benchmark IN LISTS benchmarks)
  get_filename_component(name ${benchmark} NAME_WE)
  add_executable(${name} ${benchmark})
  target_link_libraries(${name} PRIVATE ${MERIDIAN_ALL_LIBRARIES} ${MERIDIAN_BENCHMARK_MAIN}
                        third_party_benchmark)
  add_dependencies(system_all ${name})
endforeach()

# For benchmarks/audit and benchmarks/scale.
foreach(name IN ITEMS alter_rows large_system ycsb_load)
  add_executable(${name} ${PROJECT_SOURCE_DIR}/benchmarks/${name}.cc)
  target_link_libraries(${name} PRIVATE ${MERIDIAN_ALL_LIBRARIES} meridian_test_options)
  add_dependencies(system_all ${name})
endforeach()
target_link_libraries(ycsb_load PRIVATE third_party_hiredis)
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  meridian_precompile(large_system sim)
endif()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(name IN ITEMS package hosts)
  add_test(NAME ${name}
           COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/${name}/${name}_test.py
                   ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  # 77: this machine does not let it install anything.
  set_tests_properties(${name} PROPERTIES LABELS "process" TIMEOUT 300 SKIP_RETURN_CODE 77)
endforeach()

add_test(NAME install
         COMMAND ${isolated} ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/package/install_test.py
                 ${PROJECT_BINARY_DIR})
set_tests_properties(install PROPERTIES LABELS "process" TIMEOUT 300 ${on_loopback})

# The clients for other languages. `clients_browser` is the one for JavaScript without anything of Node.
find_program(MERIDIAN_NODE NAMES node nodejs REQUIRED)
mark_as_advanced(MERIDIAN_NODE)
set(clients ${PROJECT_SOURCE_DIR}/clients)
set(conformance ${isolated} ${Python3_EXECUTABLE} ${clients}/conformance/conformance.py)
set(binaries ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_test(NAME clients_javascript
         COMMAND ${conformance} ${binaries} ${MERIDIAN_NODE} ${clients}/conformance/runner.mjs)
add_test(NAME clients_browser
         COMMAND ${conformance} --only values,types,conditions,batches,changes ${binaries}
                 ${MERIDIAN_NODE} ${clients}/conformance/runner.mjs browser)
add_test(NAME clients_python
         COMMAND ${conformance} ${binaries} ${Python3_EXECUTABLE} ${clients}/conformance/runner.py)
add_executable(conformance_runner ${clients}/conformance/runner.cc)
target_link_libraries(conformance_runner PRIVATE meridian_cli)
target_compile_options(conformance_runner PRIVATE -O0)
meridian_precompile(conformance_runner test UNOPTIMIZED)
add_dependencies(process_all conformance_runner)
add_test(NAME clients_cpp
         COMMAND ${conformance} --only values,types,faults --without regions,http,conveniences
                 ${binaries} $<TARGET_FILE:conformance_runner>)
add_test(NAME clients_pages
         COMMAND ${isolated} ${Python3_EXECUTABLE} ${clients}/conformance/pages.py ${binaries})
add_test(NAME clients_etags
         COMMAND ${isolated} ${Python3_EXECUTABLE} ${clients}/conformance/etags.py ${binaries})
set_tests_properties(clients_javascript clients_browser clients_python clients_cpp clients_pages
                     clients_etags PROPERTIES LABELS "process" TIMEOUT 300 ${on_loopback})
add_test(NAME clients_javascript_unit COMMAND ${MERIDIAN_NODE} --test WORKING_DIRECTORY ${clients}/js)
add_test(NAME clients_python_unit COMMAND ${Python3_EXECUTABLE} -B -m unittest discover tests
         WORKING_DIRECTORY ${clients}/python)
set_tests_properties(clients_javascript_unit clients_python_unit PROPERTIES LABELS "unit" TIMEOUT 60)

# The page at /console: what it makes of what processes say, and the whole of it in Chromium.
add_test(NAME console_unit COMMAND ${MERIDIAN_NODE} --test ${PROJECT_SOURCE_DIR}/tests/console/judge.test.mjs
                                   ${PROJECT_SOURCE_DIR}/tests/console/history.test.mjs
                                   ${PROJECT_SOURCE_DIR}/tests/console/homes.test.mjs)
set_tests_properties(console_unit PROPERTIES LABELS "unit" TIMEOUT 60)
add_test(NAME console
         COMMAND ${isolated} ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/console/console_test.py
                 ${binaries})
add_test(NAME console_page
         COMMAND ${isolated} ${MERIDIAN_NODE} ${PROJECT_SOURCE_DIR}/tests/console/page.test.mjs)
add_test(NAME console_history
         COMMAND ${isolated} ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/console/history_test.py
                 ${binaries})
set_tests_properties(console console_page console_history
                     PROPERTIES LABELS "process" TIMEOUT 300 ${on_loopback})

# Random commands go to three nodes and to redis-server. The second test plants bugs for the first.
set(differential ${PROJECT_SOURCE_DIR}/tests/differential)
add_test(NAME redis_differential
         COMMAND ${isolated} ${Python3_EXECUTABLE} -B ${differential}/differential_test.py ${binaries})
add_test(NAME redis_differential_home
         COMMAND ${isolated} ${Python3_EXECUTABLE} -B ${differential}/differential_test.py ${binaries}
                 --home --commands 3600)
add_test(NAME redis_differential_comparison
         COMMAND ${isolated} ${Python3_EXECUTABLE} -B ${differential}/comparison_test.py)
set_tests_properties(redis_differential redis_differential_home redis_differential_comparison PROPERTIES
                     LABELS "process" TIMEOUT 300 ${on_loopback})

# meridian_python_test(<name> <file in tests/> [<case>...]): a process test that reads MERIDIAN_BIN.
function(meridian_python_test name file)
  add_test(NAME ${name}
           COMMAND ${CMAKE_COMMAND} -E env MERIDIAN_BIN=${binaries} ${isolated} ${Python3_EXECUTABLE} -B
                   ${PROJECT_SOURCE_DIR}/tests/${file} ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS "process" TIMEOUT 600 ${on_loopback})
endfunction()

meridian_python_test(redis_transfer transfer/transfer_test.py)
meridian_python_test(redis_sorted_sets transfer/sorted_sets_test.py)
meridian_python_test(cli_files transfer/files_test.py)
meridian_python_test(round_trip transfer/round_trip_test.py)
meridian_python_test(cli_homes transfer/homes_test.py)
meridian_python_test(memory_budget memory/budget_test.py)
meridian_python_test(figures regions/figures_test.py)
meridian_python_test(first_ping loading/first_ping_test.py)
meridian_python_test(access access/access_test.py)
meridian_python_test(redis_passwords access/passwords_test.py)
meridian_python_test(help_terms help/help_terms_test.py)
meridian_python_test(readme help/readme_test.py)
meridian_python_test(transport transport/transport_test.py)
meridian_python_test(homes queues/homes_test.py)
meridian_python_test(standbys queues/standbys_test.py)
meridian_python_test(sentinel queues/sentinel_test.py)
meridian_python_test(job_queues queues/programs_test.py QuickTest)
meridian_python_test(job_ledger queues/job_ledger_test.py)
meridian_python_test(drill_checks drill/home_checks_test.py)
meridian_python_test(soak_trend drill/soak_trend_test.py)
meridian_python_test(buckets buckets/buckets_test.py)
meridian_python_test(redis_tools redis/tools_test.py)

foreach(name IN ITEMS fixtures interface migrate version)
  add_test(NAME upgrade_${name}
           COMMAND ${isolated} ${Python3_EXECUTABLE} -B
                   ${PROJECT_SOURCE_DIR}/tests/upgrade/${name}_test.py ${binaries})
  set_tests_properties(upgrade_${name} PROPERTIES LABELS "process" TIMEOUT 600 ${on_loopback})
endforeach()
add_test(NAME drill
         COMMAND ${isolated} ${PROJECT_SOURCE_DIR}/scripts/drill --bin ${binaries}
                 --seed 2 --nodes 1 --steps fail-back,restore,destroy)
set_tests_properties(drill PROPERTIES LABELS "process" TIMEOUT 600 COST 1000 ${on_loopback})
add_test(NAME upgrade_frozen
         COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/upgrade/frozen_test.py)
add_test(NAME lint_test COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/tidy/lint_test.py)
add_test(NAME dependencies
         COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/tidy/dependencies_test.py)
add_test(NAME lint COMMAND ${PROJECT_SOURCE_DIR}/scripts/lint --new)
set_tests_properties(upgrade_frozen lint_test dependencies PROPERTIES LABELS "tidy" TIMEOUT 300)
set_tests_properties(lint PROPERTIES LABELS "tidy" TIMEOUT 1800 COST 1000)

if(EXISTS ${PROJECT_SOURCE_DIR}/scripts/tidy.py)
  add_test(NAME tidy
           COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/tidy.py)
  add_test(NAME tidy_test
           COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/tidy/tidy_test.py)
  set_tests_properties(tidy tidy_test PROPERTIES LABELS "tidy" TIMEOUT 60)
endif()
add_test(NAME clients_types COMMAND ${PROJECT_SOURCE_DIR}/scripts/lint --types)
set_tests_properties(clients_types PROPERTIES LABELS "tidy" TIMEOUT 120)
find_program(MERIDIAN_CLANG_FORMAT NAMES clang-format-14 clang-format)
if(MERIDIAN_CLANG_FORMAT AND EXISTS ${PROJECT_SOURCE_DIR}/scripts/lint)
  add_test(NAME format COMMAND ${PROJECT_SOURCE_DIR}/scripts/lint --format)
  set_tests_properties(format PROPERTIES LABELS "tidy" TIMEOUT 120)
endif()
