# The console's page is files of the tree, served as they are: each becomes a string of
# generated/io/http/console_files.h. An edited file is built in anew.

set(MERIDIAN_CONSOLE_FILES "")

# meridian_console_file(<path> <type> <file>): what GET <path> shows.
function(meridian_console_file path type file)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(READ ${file} text)
  string(APPEND MERIDIAN_CONSOLE_FILES "    {\"${path}\", \"${type}\", R\"file(${text})file\"},\n")
  set(MERIDIAN_CONSOLE_FILES "${MERIDIAN_CONSOLE_FILES}" PARENT_SCOPE)
endfunction()

set(console ${PROJECT_SOURCE_DIR}/src/io/http/console)
meridian_console_file(/console "text/html; charset=utf-8" ${console}/index.html)
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${console} ${console}/*.css ${console}/*.js ${console}/*.svg)
foreach(name IN LISTS files)
  set(type "text/css; charset=utf-8")
  if(name MATCHES "\\.js$")
    set(type "text/javascript; charset=utf-8")
  elseif(name MATCHES "\\.svg$")
    set(type "image/svg+xml")
  endif()
  meridian_console_file(/console/${name} "${type}" ${console}/${name})
endforeach()
find_file(MERIDIAN_DYGRAPHS_FILE dygraph.min.js PATH_SUFFIXES share/javascript/dygraphs REQUIRED)
meridian_console_file(/console/dygraph.min.js "text/javascript; charset=utf-8" ${MERIDIAN_DYGRAPHS_FILE})
file(GLOB runbooks CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/docs/runbooks docs/runbooks/*.md)
foreach(name IN LISTS runbooks)
  meridian_console_file(/console/runbooks/${name} "text/markdown; charset=utf-8"
                        ${PROJECT_SOURCE_DIR}/docs/runbooks/${name})
endforeach()
configure_file(src/io/http/console_files.h.in generated/io/http/console_files.h @ONLY)
