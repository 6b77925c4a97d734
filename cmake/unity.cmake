# Several files are compiled at once: they read the same headers and instantiate the same templates, so
# that takes half the time. In src/ those of a room (src/local/hints), in tests 32 of a target. So what
# a file keeps for itself (in an unnamed namespace) has a name that no other file of its folder uses.
option(MERIDIAN_UNITY "Compile several files at once; OFF: one, for edits and clang-tidy" ON)
function(meridian_unity target)
  if(MERIDIAN_UNITY)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 32)
  endif()
endfunction()

# Rooms that are compiled at once with each other: what they read and instantiate is nearly all Asio.
set(MERIDIAN_ASIO_ROOMS io/emulator io/loop io/tcp io/wan io/zmq)

# meridian_unity_by_room(<target> <source>...): a room keeps its object's name while files come and go,
# and by that its profile (profile.cmake).
function(meridian_unity_by_room target)
  if(NOT MERIDIAN_UNITY)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  foreach(source IN LISTS ARGN)
    cmake_path(GET source PARENT_PATH room)
    cmake_path(RELATIVE_PATH room BASE_DIRECTORY ${PROJECT_SOURCE_DIR}/src)
    if(room IN_LIST MERIDIAN_ASIO_ROOMS)
      set(room io/asio)
    endif()
    string(REPLACE "/" "_" room ${room})
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${room})
  endforeach()
endfunction()
