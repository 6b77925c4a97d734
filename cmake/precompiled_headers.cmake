# Most of an object's compile time goes to the same headers and the class templates that they
# instantiate, so each layer reads those from a precompiled header (docs/adr/0016-less-compiling.md).
#
# Optimized builds and builds of single files have none, so they also find missing includes.

set(MERIDIAN_PRECOMPILE OFF)
if(MERIDIAN_UNITY AND PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU"
   AND NOT MERIDIAN_OPTIMIZE AND (CMAKE_BUILD_TYPE STREQUAL "Release" OR MERIDIAN_SANITIZE))
  set(MERIDIAN_PRECOMPILE ON)
endif()

set(MERIDIAN_HEADERS_api
  <algorithm> <charconv> <deque> <functional> <map> <memory> <set> <sstream> [["api/answer.h"]]
  [["api/command.h"]] [["base/ports.h"]] [["topology/ring.h"]])
set(MERIDIAN_HEADERS_cli ${MERIDIAN_HEADERS_api} <filesystem> <CLI/CLI.hpp> <nlohmann/json.hpp>)
set(MERIDIAN_HEADERS_local ${MERIDIAN_HEADERS_api} [["local/part.h"]] [["local/replica/replica.h"]])
set(MERIDIAN_HEADERS_sim ${MERIDIAN_HEADERS_api} [["sim/world/sim_cluster.h"]])
set(MERIDIAN_HEADERS_test ${MERIDIAN_HEADERS_api} <gmock/gmock.h>)

# meridian_own_header(<target> <layer>): the target precompiles the layer's headers itself.
function(meridian_own_header target layer)
  target_precompile_headers(${target} PRIVATE ${MERIDIAN_HEADERS_${layer}})
  set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER
               ${PROJECT_SOURCE_DIR}/cmake/retry-header ${CMAKE_CXX_COMPILER_LAUNCHER})
endfunction()

# meridian_precompile(<target> <layer> [UNOPTIMIZED]): g++ accepts a precompiled header only if it
# was made with optimization or without, like the target.
function(meridian_precompile target layer)
  if(NOT MERIDIAN_PRECOMPILE)
    return()
  endif()
  string(TOLOWER "precompiled_${layer}${ARGN}" header)
  if(NOT TARGET ${header})
    file(CONFIGURE OUTPUT generated/precompiled.cc CONTENT "")
    add_library(${header} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/generated/precompiled.cc)
    target_link_libraries(${header} PRIVATE meridian_options third_party_cereal third_party_cli11
                          third_party_json)
    meridian_own_header(${header} ${layer})
    if(ARGN)
      target_compile_options(${header} PRIVATE -O0)
    endif()
  endif()
  target_precompile_headers(${target} REUSE_FROM ${header})
endfunction()
