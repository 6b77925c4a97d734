# A project that uses the C++ client. The tests copy it out of the source tree.

cmake_minimum_required(VERSION 3.25)
project(cart CXX)
add_compile_options(-Wall -Wextra -Werror)

if(REPOSITORY)
  include(FetchContent)
  FetchContent_Declare(meridian GIT_REPOSITORY ${REPOSITORY} GIT_TAG ${COMMIT})
  FetchContent_MakeAvailable(meridian)
else()
  find_package(meridian REQUIRED)
endif()

add_executable(cart cart.cc)
target_link_libraries(cart PRIVATE meridian::client)

# This shows that every header compiles, and that the whole archive links into a shared library.
get_target_property(headers meridian::client HEADER_SET)
get_target_property(root meridian::client HEADER_DIRS)
string(REPLACE "${root}/" "" headers "${headers}")
list(TRANSFORM headers REPLACE ".+" "#include \"\\0\"\n")
file(WRITE ${PROJECT_BINARY_DIR}/everything.cc ${headers})
add_library(everything SHARED EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/everything.cc)
target_link_libraries(everything PRIVATE $<LINK_LIBRARY:WHOLE_ARCHIVE,meridian::client>)
target_link_options(everything PRIVATE LINKER:--no-undefined)
