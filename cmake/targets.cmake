# How a folder of src/ becomes a library, and a file of apps/ a binary.

# What servers consist of can be compiled with a profile of what they execute (profile.cmake). What every put
# runs through is optimised across its files as well, for meridiand; gateways, tests and tools link the same
# objects as they are (compile_options.cmake).
set(MERIDIAN_SERVING base crdt types topology api local wan node redis io)
set(MERIDIAN_PUT_PATH base crdt types topology api redis local node)
# Under the sanitizers optimising these takes longer than it saves their tests; under ThreadSanitizer,
# where no seeds run, all of them.
set(MERIDIAN_PLAIN_DEBUG redis io client cli)
if(MERIDIAN_SANITIZE STREQUAL "thread")
  set(MERIDIAN_PLAIN_DEBUG base crdt types topology api local wan node redis io client cli)
endif()

# meridian_library(<folder> <dependency>...): all .cc of src/<folder> as meridian_<folder>. A folder that
# has only headers is an interface library, so that what depends on it need not care.
function(meridian_library folder)
  set(name meridian_${folder})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/${folder}/*.cc)
  if(sources)
    add_library(${name} STATIC ${sources})
    target_link_libraries(${name} PUBLIC meridian_options ${ARGN})
    if(folder IN_LIST MERIDIAN_SERVING)
      target_compile_options(${name} PRIVATE ${MERIDIAN_PROFILE_FLAGS})
    endif()
    if(folder IN_LIST MERIDIAN_PUT_PATH)
      target_compile_options(${name} PRIVATE ${MERIDIAN_LTO_COMPILE})
      # With it, g++ 12 warns falsely about the strings of topology.
      if(NOT folder STREQUAL "topology")
        target_compile_options(${name} PRIVATE ${MERIDIAN_INLINING})
      endif()
    endif()
    # A debug build without sanitizers is for who edits these: one file is compiled sooner than a room.
    if(CMAKE_BUILD_TYPE STREQUAL "Release" OR MERIDIAN_SANITIZE
       OR NOT folder IN_LIST MERIDIAN_SERVING)
      meridian_unity_by_room(${name} ${sources})
    endif()
    set(unoptimized)
    if(folder IN_LIST MERIDIAN_PLAIN_DEBUG AND CMAKE_BUILD_TYPE STREQUAL "Debug")
      target_compile_options(${name} PRIVATE -O0)
      set(unoptimized UNOPTIMIZED)
    endif()
    if(folder MATCHES "^(local|wan|node)$")
      meridian_precompile(${name} local ${unoptimized})
    elseif(folder MATCHES "^(cli|sim)$")
      meridian_precompile(${name} ${folder} ${unoptimized})
    elseif(NOT folder MATCHES "^(base|resp)$")
      meridian_precompile(${name} api ${unoptimized})
    endif()
  else()
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE meridian_options ${ARGN})
  endif()
endfunction()

set(MERIDIAN_ALL_LIBRARIES
  meridian_cli meridian_client meridian_sim meridian_io meridian_node meridian_wan meridian_local
  meridian_redis meridian_api meridian_topology meridian_types meridian_homelog meridian_resp
  meridian_crdt meridian_base)

add_custom_target(apps)

# meridian_app(<main> <library>...): apps/<main>.cc as a binary, with dashes for underscores.
function(meridian_app main)
  string(REPLACE "_" "-" app ${main})
  add_executable(app_${main} ${PROJECT_SOURCE_DIR}/apps/${main}.cc)
  set_target_properties(app_${main} PROPERTIES OUTPUT_NAME ${app})
  target_link_libraries(app_${main} PRIVATE ${ARGN})
  add_dependencies(apps app_${main})
endfunction()
