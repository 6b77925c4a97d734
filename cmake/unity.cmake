# Several files are compiled at once: they read the same headers and instantiate the same templates, so
# that takes half the time. In src/ those of a room (src/local/hints), in tests 32 of a target. So what
# a file keeps for itself (in an unnamed namespace) has a name that no other file of its folder uses.
option(MERIDIAN_UNITY "Compile several files at once; OFF: one, for edits and clang-tidy" ON)
function(meridian_unity target)
  if(MERIDIAN_UNITY)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 32)
  endif()
endfunction()

# Each entry is the name of an object, followed by the rooms that share it. Alone, each of them would
# spend about ten seconds on the templates of Asio, CLI11, the messages or the simulated cluster.
set(MERIDIAN_JOINED_ROOMS
  "io/asio io/emulator io/loop io/tcp io/wan io/zmq"
  "wan wan/audit wan/feed wan/lifecycle wan/messages wan/shipping"
  "node node/eviction node/homes node/listings node/moves node/pubsub node/requests node/transactions"
  "redis redis/commands redis/lua redis/sentinel"
  "cli cli/bench cli/data cli/sandbox"
  "cli/backup cli/migrate cli/transfer"
  "sim sim/detection sim/homelog sim/homes"
  "sim/world sim/checkers sim/faults")

# meridian_unity_by_room(<target> <source>...): each room, or group of rooms, becomes one object.
function(meridian_unity_by_room target)
  if(NOT MERIDIAN_UNITY)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  foreach(source IN LISTS ARGN)
    cmake_path(GET source PARENT_PATH room)
    cmake_path(RELATIVE_PATH room BASE_DIRECTORY ${PROJECT_SOURCE_DIR}/src)
    foreach(joined IN LISTS MERIDIAN_JOINED_ROOMS)
      separate_arguments(joined)
      if(room IN_LIST joined)
        list(GET joined 0 room)
      endif()
    endforeach()
    string(REPLACE "/" "_" room ${room})
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${room})
  endforeach()
endfunction()
