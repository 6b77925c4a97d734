# The flags of all our code, as one interface target.

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release or Debug" FORCE)
endif()
# Only packages and benchmarks pay for full optimisation.
option(MERIDIAN_OPTIMIZE "Use -O2 and link-time optimisation" OFF)
if(MERIDIAN_OPTIMIZE)
  # Not -O3: g++ 12 gives false warnings there, and the gain was not measurable.
  set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
else()
  set(CMAKE_CXX_FLAGS_RELEASE "-O1 -DNDEBUG")
endif()
# -g1 is enough for the lines of a sanitizer's stack; full -g costs a quarter of the compiling.
set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1")

# What a put runs through is optimised across files: 5 % less CPU for it (docs/adr/0013). The objects hold
# machine code as well, for what is linked without.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release"
   AND MERIDIAN_OPTIMIZE AND NOT MERIDIAN_SANITIZE)
  set(MERIDIAN_LTO_COMPILE -flto=auto -ffat-lto-objects)
  # A command passes hundreds of small functions, which -O2 alone stops inlining in a program this large.
  set(MERIDIAN_INLINING --param=inline-unit-growth=150 --param=max-inline-insns-single=200
                        --param=max-inline-insns-auto=80)
  # The string instructions of x86 are slow to start, and most of what is cleared or copied is small.
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    list(APPEND MERIDIAN_LTO_COMPILE -mstringop-strategy=libcall)
  endif()
  # Without -fno-lto the linker's plugin would optimise whatever has such objects.
  add_link_options($<IF:$<BOOL:$<TARGET_PROPERTY:MERIDIAN_LTO>>,-flto=auto$<SEMICOLON>-O2,-fno-lto>)
endif()

# Takes a fifth of GNU ld's time. Only GNU ld and gold optimise across files of g++.
find_program(MERIDIAN_LLD ld.lld)
if(MERIDIAN_LLD)
  add_link_options($<$<NOT:$<BOOL:$<TARGET_PROPERTY:MERIDIAN_LTO>>>:-fuse-ld=lld>)
endif()

# g++ collects its garbage from 128 MiB on, which takes an eighth of its time. Few objects need 1 GiB.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1048576>)

find_program(MERIDIAN_CCACHE ccache)
if(MERIDIAN_CCACHE)
  # Without this setting, ccache stores nothing that uses a precompiled header.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros ${MERIDIAN_CCACHE})
  # scripts/run and scripts/test both build in this directory.
  if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release")
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/cmake/share-cache)
  endif()
endif()

add_library(meridian_options INTERFACE)
target_include_directories(meridian_options INTERFACE ${PROJECT_SOURCE_DIR}/src)
target_compile_options(meridian_options INTERFACE
  -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow
  $<IF:$<BOOL:${MERIDIAN_WERROR}>,-Werror,-Wno-error>
  # `Answer{.status = kTimeout}` leaves the rest at its defaults on purpose.
  -Wno-missing-field-initializers
  # Of files compiled at once: the names of one are not global to the next, nor are its types shared.
  $<$<BOOL:$<TARGET_PROPERTY:UNITY_BUILD>>:-Wno-shadow>
  $<$<BOOL:$<TARGET_PROPERTY:UNITY_BUILD>>:-Wno-subobject-linkage>
  # g++ is the judge; clang is here for libFuzzer and clang-tidy.
  $<$<CXX_COMPILER_ID:Clang>:-Wno-error>)
target_compile_definitions(meridian_options INTERFACE MERIDIAN_VERSION="${PROJECT_VERSION}")

# g++ warns falsely about std::optional and std::variant, often below -O2 and now and then with it.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND MERIDIAN_OPTIMIZE)
  target_compile_options(meridian_options INTERFACE -Wno-error=maybe-uninitialized)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(meridian_options INTERFACE -Wno-maybe-uninitialized)
endif()

if(MERIDIAN_SANITIZE)
  # For every target, also those that do not link meridian_options.
  add_compile_options(-fsanitize=${MERIDIAN_SANITIZE} -fno-sanitize-recover=all
                      -fno-omit-frame-pointer)
  if(MERIDIAN_SANITIZE MATCHES "undefined")
    # A quarter of the compiling. A null pointer that is followed ends the process under
    # AddressSanitizer anyway, and only io casts addresses.
    add_compile_options(-fno-sanitize=null,alignment)
  endif()
  add_link_options(-fsanitize=${MERIDIAN_SANITIZE})
  # The optimizer sees instrumented library templates and warns about them falsely.
  target_compile_options(meridian_options INTERFACE
    "$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized;-Wno-tsan>")
endif()
