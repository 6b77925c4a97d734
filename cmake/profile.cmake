# Profile-guided optimization of the servers, which saves 5 % of a put's CPU (docs/adr/0013).
#
#   scripts/train             builds with MERIDIAN_TRAIN, loads a region, and writes the profile
#   scripts/package --train   runs that, and builds the preset `trained`, which sets MERIDIAN_PROFILE
#
# gcc names the functions of unnamed namespaces by the path of their source. So a profile fits only
# the checkout and the compiler that made it, and the repository has none.

option(MERIDIAN_TRAIN "Build servers that count what they execute (scripts/train)" OFF)
set(MERIDIAN_PROFILE "" CACHE FILEPATH "Optimize the servers with this file of scripts/train")
set(MERIDIAN_PROFILE_FLAGS)

if(NOT MERIDIAN_TRAIN AND NOT MERIDIAN_PROFILE)
  return()
endif()
if(NOT MERIDIAN_LTO_COMPILE)
  message(FATAL_ERROR "A profile needs g++, MERIDIAN_OPTIMIZE and the build type Release.")
endif()

# gcc takes --x for -fx. ccache 4.7 gives up at -fprofile options that it does not know.
if(MERIDIAN_TRAIN)
  # Nodes write the same files, one after the other as they end; threads count together.
  set(MERIDIAN_PROFILE_FLAGS --profile-generate=${CMAKE_BINARY_DIR}/counts
      --profile-update=prefer-atomic)
  add_link_options(-fprofile-generate)
elseif(EXISTS ${MERIDIAN_PROFILE})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${MERIDIAN_PROFILE})
  # ccache does not look into the directory, but sees its name.
  file(SHA256 ${MERIDIAN_PROFILE} hash)
  string(SUBSTRING ${hash} 0 16 hash)
  set(directory ${CMAKE_BINARY_DIR}/servers.profile/${hash})
  file(ARCHIVE_EXTRACT INPUT ${MERIDIAN_PROFILE} DESTINATION ${directory})
  # Only the counts of branches are used. With the counts of values, gcc 12 has crashed on a stale
  # profile (in stream_out_histogram_value).
  set(MERIDIAN_PROFILE_FLAGS --profile-use=${directory} --profile-partial-training
      --profile-correction --no-vpt --no-profile-values -Wno-missing-profile -Wno-coverage-mismatch)
else()
  message(FATAL_ERROR "${MERIDIAN_PROFILE} does not exist. scripts/train writes it.")
endif()

# The files of a profile are named relative to the build, so another build directory can use them.
# gcc must know the build by the same name, also where a link leads to it.
list(APPEND MERIDIAN_PROFILE_FLAGS --profile-prefix-path=${CMAKE_BINARY_DIR})
list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER env PWD=${CMAKE_BINARY_DIR})
