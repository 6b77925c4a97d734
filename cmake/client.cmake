# meridian::client is the C++ client for other projects: one archive, libmeridian.a.
#
# It is compiled apart from the servers' libraries, because it must be position-independent and free
# of RocksDB, Lua, link-time optimization and our warning flags.

include(${CMAKE_CURRENT_LIST_DIR}/client_dependencies.cmake)
if(MERIDIAN_MISSING)
  message(FATAL_ERROR "Meridian needs these, which were not found: ${MERIDIAN_MISSING}. On Debian, "
                      "${PROJECT_SOURCE_DIR}/scripts/install-dependencies installs them.")
elseif(MERIDIAN_BOOST_VERSION VERSION_LESS 1.74)
  message(FATAL_ERROR "Meridian needs Boost 1.74 or later, and found ${MERIDIAN_BOOST_VERSION}.")
endif()

# meridian_add_included_io(<list>): adds the headers of src/io that the listed files include, directly
# or not, each with its source file.
function(meridian_add_included_io variable)
  set(files ${${variable}})
  set(unread ${files})
  while(unread)
    list(POP_FRONT unread file)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(STRINGS ${file} modules REGEX "^#include \"io/")
    list(TRANSFORM modules REPLACE "^#include \"([^\"]*)\\.h\".*" "${PROJECT_SOURCE_DIR}/src/\\1")
    foreach(module IN LISTS modules)
      foreach(included IN ITEMS ${module}.h ${module}.cc)
        if(EXISTS ${included} AND NOT included IN_LIST files)
          list(APPEND files ${included})
          list(APPEND unread ${included})
        endif()
      endforeach()
    endforeach()
  endwhile()
  set(${variable} ${files} PARENT_SCOPE)
endfunction()

block(SCOPE_FOR VARIABLES)
  file(GLOB client CONFIGURE_DEPENDS src/client/*.h src/client/*.cc)
  meridian_add_included_io(client)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/api/* src/base/* src/crdt/* src/topology/*)
  list(APPEND sources ${client})
  list(SORT sources)
  set(headers ${sources})
  list(FILTER sources INCLUDE REGEX "\\.cc$")
  list(FILTER headers INCLUDE REGEX "\\.h$")

  add_library(meridian_sdk STATIC ${sources})
  target_sources(meridian_sdk PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}/src
                 FILES ${headers})
  meridian_unity_by_room(meridian_sdk ${sources})

  set(names SODIUM XXHASH YAML ZSTD)
  set(private_headers sodium/utils.h xxhash.h yaml-cpp/yaml.h zstd.h)
  foreach(name header IN ZIP_LISTS names private_headers)
    find_path(MERIDIAN_${name}_INCLUDE ${header} REQUIRED)
    mark_as_advanced(MERIDIAN_${name}_INCLUDE)
    target_include_directories(meridian_sdk SYSTEM PRIVATE ${MERIDIAN_${name}_INCLUDE})
  endforeach()
endblock()

add_library(meridian::client ALIAS meridian_sdk)
set_target_properties(meridian_sdk PROPERTIES
  OUTPUT_NAME meridian EXPORT_NAME client POSITION_INDEPENDENT_CODE ON SYSTEM ON)
target_compile_features(meridian_sdk PUBLIC cxx_std_20)
# Warnings about these sources come from the servers' build, and must not fail a parent project's.
target_compile_options(meridian_sdk PRIVATE -w)
target_link_libraries(meridian_sdk PUBLIC meridian::dependencies)
