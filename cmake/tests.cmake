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
#   tidy      scripts/tidy.py, the tests of the linters, and clang-format
#
# A label that ends in -slow is run by `scripts/test --slow`, one that ends in -long by
# `scripts/test --long`, and any other by `scripts/test` (test_tiers.cmake).
#
# `ninja unit_all` builds what the labels unit and fuzz run, `ninja process_all` what the label
# process-slow does, and `ninja system_all` that and all the rest, with the C++ client's library and
# the benchmarks. Their main() is gmock's.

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
target_sources(meridian_test_options INTERFACE
  ${PROJECT_SOURCE_DIR}/tests/support/runtime/sanitizer_defaults.cc)
if(MERIDIAN_SANITIZE)
  foreach(app IN ITEMS meridian meridiand meridian_gateway)
    target_sources(app_${app} PRIVATE ${PROJECT_SOURCE_DIR}/tests/support/runtime/sanitizer_defaults.cc)
  endforeach()
endif()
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
include(${CMAKE_CURRENT_LIST_DIR}/test_tiers.cmake)

# The linker keeps the first copy of each inline function and template. That would
# be the tests' unoptimized one, which slows the libraries down too. So these come before the tests.
function(meridian_link_optimized_first name)
  set(archives ${ARGN} node wan local api topology types homelog crdt base)
  list(TRANSFORM archives REPLACE ".+" "$<TARGET_FILE:meridian_\\0>")
  target_link_options(${name} PRIVATE LINKER:--whole-archive ${archives} LINKER:--no-whole-archive)
endfunction()

# meridian_test(<name> LABEL <label> TIMEOUT <seconds> FOLDERS <folder>... LIBRARIES <library>...
#               [OPTIMISED] [APART] [LISTENS] [ONLY <regex>])
# One gtest binary of all the sources in the folders, one ctest a case. Nothing, if they are empty.
# Tests whose own code works hard (many seeds, many cases) are OPTIMISED; the others compile faster.
# Files that are APART may use the same names for other things, and are compiled each for itself.
# A binary that LISTENS uses ports.
function(meridian_test name)
  cmake_parse_arguments(ARG "OPTIMISED;APART;LISTENS" "LABEL;TIMEOUT;ONLY" "FOLDERS;LIBRARIES" ${ARGN})
  # The limit only ends a test that hangs. Under ASan a test takes 8 to 15 times as long.
  if(MERIDIAN_SANITIZE)
    math(EXPR ARG_TIMEOUT "4 * ${ARG_TIMEOUT}")
  endif()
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
  set(label ${ARG_LABEL})
  if(name IN_LIST MERIDIAN_SLOW_BINARIES)
    string(APPEND label -slow)
  else()
    add_dependencies(first_tier ${name})
  endif()
  set(taken "")
  foreach(tier IN ITEMS long slow)
    string(TOUPPER ${tier} upper)
    list(JOIN MERIDIAN_${upper}_CASES_${name} ":" cases)
    if(cases)
      gtest_discover_tests(${name} TEST_FILTER "${cases}-${taken}"
        DISCOVERY_MODE PRE_TEST
        DISCOVERY_TIMEOUT 60
        PROPERTIES LABELS "${ARG_LABEL}-${tier}" TIMEOUT ${ARG_TIMEOUT} COST 500 ${lock})
      string(APPEND taken "${cases}:")
    endif()
  endforeach()
  gtest_discover_tests(${name} TEST_FILTER "*-${taken}"
    DISCOVERY_MODE PRE_TEST
    DISCOVERY_TIMEOUT 60
    PROPERTIES LABELS "${label}" TIMEOUT ${ARG_TIMEOUT} ${lock})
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
target_link_libraries(unit_node PRIVATE meridian_sim)
# Clients of Redis converse with a whole node.
meridian_test(unit_redis LABEL unit TIMEOUT 60 FOLDERS unit/redis
              LIBRARIES meridian_test_support meridian_redis meridian_node)
# The work of a whole node is counted, with the calls of these functions (tests/cost/work.h).
# The counts are the same under the sanitizers, which would take far longer.
if(NOT MERIDIAN_SANITIZE)
  meridian_test(cost_tests LABEL unit TIMEOUT 300 FOLDERS cost
                LIBRARIES meridian_test_support meridian_io meridian_redis meridian_node)
  target_link_options(cost_tests PRIVATE LINKER:--wrap=memcmp,--wrap=_Znwm,--wrap=memcpy,--wrap=memmove)
  meridian_link_optimized_first(cost_tests redis)  # Instructions are counted too.
endif()
meridian_test(property_tests LABEL unit TIMEOUT 300 OPTIMISED FOLDERS property
              LIBRARIES meridian_test_support meridian_sim meridian_node)
meridian_test(sim_tests LABEL sim TIMEOUT 600 FOLDERS sim scenario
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
                ONLY "/(client_port|committer|deletion|driver|hmac_signer|moved_peers|name_lookup|.*storage|rocksdb_fault|zmq_ring)"
                LIBRARIES meridian_test_support meridian_io LISTENS)
else()
  meridian_test(io_tests LABEL io TIMEOUT 120 FOLDERS io
                LIBRARIES meridian_test_support meridian_cli meridian_client meridian_io meridian_node
                LISTENS)
endif()
meridian_test(process_tests LABEL process TIMEOUT 300 FOLDERS process fault
              LIBRARIES meridian_test_support meridian_cli meridian_client meridian_io meridian_node
              LISTENS)
if(TARGET process_tests)
  add_library(slow_sync MODULE ${PROJECT_SOURCE_DIR}/tests/support/runtime/slow_sync.cc)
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

# docs/benchmarks.md has the results of these.
foreach(name IN ITEMS large_system ycsb_load)
  add_executable(${name} ${PROJECT_SOURCE_DIR}/benchmarks/${name}.cc)
  target_link_libraries(${name} PRIVATE ${MERIDIAN_ALL_LIBRARIES} meridian_test_options)
  add_dependencies(system_all ${name})
endforeach()
target_link_libraries(ycsb_load PRIVATE third_party_hiredis)
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  meridian_precompile(large_system sim)
endif()

add_test(NAME benchmark_figures
         COMMAND ${PROJECT_SOURCE_DIR}/tests/python
                 ${PROJECT_SOURCE_DIR}/tests/tidy/benchmarks_test.py)
set_tests_properties(benchmark_figures PROPERTIES LABELS "tidy" TIMEOUT 300)

include(${CMAKE_CURRENT_LIST_DIR}/script_tests.cmake)
meridian_label_slow_scripts()
