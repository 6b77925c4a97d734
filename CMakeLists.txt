# Meridian: one static library a folder of src/, one binary a file of apps/.
#
#   cmake --preset release && ninja -C build/release
#
# Sources are globbed: a new file needs no line here. What may use what is stated once, below, and
# scripts/tidy.py checks the includes against the same table.

cmake_minimum_required(VERSION 3.25)
project(Meridian VERSION 0.6.0 LANGUAGES C CXX)

include(CMakeDependentOption)
option(MERIDIAN_SERVERS "Build the servers and tools; OFF: only the C++ client" ${PROJECT_IS_TOP_LEVEL})
option(MERIDIAN_INSTALL "Generate the rules of `cmake --install`" ${PROJECT_IS_TOP_LEVEL})
option(MERIDIAN_TESTS "Build the tests and benchmarks, which need more packages" OFF)
cmake_dependent_option(MERIDIAN_WERROR "Treat warnings as errors" ON MERIDIAN_TESTS OFF)
option(MERIDIAN_FUZZ "Build tests/fuzz with libFuzzer (clang only)" OFF)
set(MERIDIAN_SANITIZE "" CACHE STRING "What to pass to -fsanitize=, for instance address,undefined")

include(cmake/unity.cmake)
# As a subproject, the client is compiled with its parent's flags.
if(PROJECT_IS_TOP_LEVEL OR MERIDIAN_SERVERS)
  include(cmake/compile_options.cmake)
endif()
include(cmake/client.cmake)
if(NOT MERIDIAN_SERVERS)
  include(cmake/install.cmake)
  return()
endif()

include(cmake/profile.cmake)
include(cmake/third_party.cmake)
include(cmake/precompiled_headers.cmake)
include(cmake/targets.cmake)

meridian_library(base     third_party_cereal third_party_xxhash third_party_sodium)
meridian_library(crdt     meridian_base)
meridian_library(types    meridian_crdt meridian_base)
meridian_library(homelog  meridian_base)
meridian_library(resp     meridian_base)
meridian_library(topology meridian_crdt meridian_base third_party_yaml)
meridian_library(api      meridian_topology meridian_crdt meridian_base)
meridian_library(redis    meridian_api meridian_topology meridian_types meridian_resp meridian_base
                          third_party_lua third_party_mpack third_party_openssl)
meridian_library(local    meridian_api meridian_topology meridian_types meridian_crdt meridian_base
                          third_party_json)
meridian_library(wan      meridian_local meridian_api meridian_topology meridian_crdt meridian_base
                          third_party_json)
meridian_library(node     meridian_wan meridian_local meridian_api meridian_topology meridian_types
                          meridian_homelog meridian_crdt meridian_base third_party_json)
meridian_library(io       meridian_redis meridian_api meridian_resp meridian_base third_party_rocksdb
                          third_party_zmq third_party_zstd third_party_openssl third_party_curl
                          third_party_boost third_party_hiredis
                          third_party_spdlog third_party_prometheus third_party_json
                          Threads::Threads)
meridian_library(sim      meridian_node meridian_wan meridian_local meridian_api meridian_topology
                          meridian_redis meridian_types meridian_homelog meridian_crdt meridian_base)
meridian_library(client   meridian_io meridian_api meridian_topology meridian_crdt meridian_base)
meridian_library(cli      meridian_client meridian_io meridian_api meridian_topology meridian_types
                          meridian_resp meridian_crdt meridian_base third_party_json third_party_cli11)
# What GET /openapi.yaml shows is a file of docs/.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS docs/openapi.yaml)
file(READ docs/openapi.yaml MERIDIAN_OPENAPI)
configure_file(src/io/http/openapi_description.h.in generated/io/http/openapi_description.h @ONLY)
# Scripts get cmsgpack.pack from a library that is written in Lua.
file(READ ${MERIDIAN_MESSAGEPACK_FILE} MERIDIAN_MESSAGEPACK)
configure_file(src/redis/lua/lua_cmsgpack.h.in generated/redis/lua/lua_cmsgpack.h @ONLY)
target_include_directories(meridian_redis PRIVATE ${PROJECT_BINARY_DIR}/generated)
include(cmake/console.cmake)
target_include_directories(meridian_io PUBLIC ${PROJECT_BINARY_DIR}/generated)
# g++ 12 warns falsely about text that is assembled with string::replace (GCC bug 105651).
target_compile_options(meridian_cli PRIVATE -Wno-restrict)
# It asks OpenSSL to bear with old calls, before all others that include it.
set_source_files_properties(src/io/security/hmac_signer.cc PROPERTIES
                            SKIP_UNITY_BUILD_INCLUSION ON)

# Only the command line uses libcurl. In an object with others, these would make the servers load it.
set_source_files_properties(src/io/http/http_client.cc src/io/redis/redis_url.cc
                            src/io/url/url_encoding.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# It has the console's page in it: who edits that compiles this file alone.
set_source_files_properties(src/io/http/console_file.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# What the mains of servers share.
file(GLOB wiring CONFIGURE_DEPENDS apps/wiring/*.cc)
add_library(meridian_wiring STATIC ${wiring})
target_include_directories(meridian_wiring PUBLIC apps)
meridian_unity(meridian_wiring)
target_link_libraries(meridian_wiring PUBLIC meridian_io meridian_local meridian_api meridian_topology
                      meridian_crdt meridian_base third_party_cli11 third_party_json)

meridian_app(meridian         meridian_cli)
meridian_app(meridian_bench   meridian_cli)
meridian_app(meridian_sim     meridian_sim meridian_io third_party_cli11)
meridian_app(meridiand        meridian_wiring meridian_node third_party_cli11)
file(GLOB parts_of_a_node CONFIGURE_DEPENDS apps/disk/*.cc apps/shards/*.cc)
target_sources(app_meridiand PRIVATE ${parts_of_a_node})
meridian_unity(app_meridiand)
meridian_app(meridian_gateway meridian_wiring meridian_wan third_party_cli11 third_party_json)
# The sanitizers bring their own allocator.
if(NOT MERIDIAN_SANITIZE)
  target_sources(app_meridiand PRIVATE apps/cached_new.cc)
  target_sources(app_meridian_gateway PRIVATE apps/cached_new.cc)
  set_source_files_properties(apps/cached_new.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
if(MERIDIAN_LTO_COMPILE)
  set_target_properties(app_meridiand PROPERTIES MERIDIAN_LTO ON)
endif()
# The command line waits for servers, and has all of CLI11 in each of its objects: a third less compiling.
foreach(target IN ITEMS meridian_cli app_meridian)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:$<IF:$<BOOL:${MERIDIAN_OPTIMIZE}>,-O1,-Og>>)
endforeach()

meridian_precompile(meridian_wiring cli)
foreach(main IN ITEMS meridian meridian_bench meridian_sim meridiand meridian_gateway)
  meridian_precompile(app_${main} cli)
endforeach()
if(MERIDIAN_PRECOMPILE)
  # Position-independent code cannot share the header of the servers.
  meridian_own_header(meridian_sdk api)
endif()

include(cmake/install.cmake)

if(MERIDIAN_TESTS)
  enable_testing()
  include(cmake/tests.cmake)
  include(cmake/storage_tests.cmake)
  add_dependencies(system_all meridian_sdk)  # tests/package installs it.
endif()
