# The rules of `cmake --install`, in the components `client` and `server`.

if(NOT MERIDIAN_INSTALL)
  return()
endif()
include(CMakePackageConfigHelpers)
include(GNUInstallDirs)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME client)
set(package_directory ${CMAKE_INSTALL_LIBDIR}/cmake/meridian)
install(TARGETS meridian_sdk EXPORT meridian-targets
        FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/meridian)
install(EXPORT meridian-targets NAMESPACE meridian:: DESTINATION ${package_directory})
configure_file(cmake/meridian-config.cmake.in install/meridian-config.cmake @ONLY)
write_basic_package_version_file(install/meridian-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES cmake/client_dependencies.cmake ${PROJECT_BINARY_DIR}/install/meridian-config.cmake
              ${PROJECT_BINARY_DIR}/install/meridian-config-version.cmake
        DESTINATION ${package_directory})

if(NOT MERIDIAN_SERVERS)
  return()
endif()

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME server)
set(programs app_meridian app_meridiand app_meridian_gateway app_meridian_bench)
# Libraries outside the system's directories, such as a newer RocksDB, are still found.
set_target_properties(${programs} PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
install(TARGETS ${programs})
install(DIRECTORY config/ DESTINATION ${CMAKE_INSTALL_DATADIR}/meridian/config
        PATTERN *_test.yml EXCLUDE)
install(DIRECTORY docs/ DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/meridian)
install(DIRECTORY packaging/completion/
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(FILES packaging/systemd/meridian.conf DESTINATION lib/sysusers.d)

# The units contain absolute paths, and `--prefix` is known only at installation.
string(CONFIGURE [[
  get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}/" ABSOLUTE)
  get_filename_component(bin "@CMAKE_INSTALL_BINDIR@" ABSOLUTE BASE_DIR "${prefix}")
  get_filename_component(share "@CMAKE_INSTALL_DATADIR@" ABSOLUTE BASE_DIR "${prefix}")
  file(GLOB units "@PROJECT_SOURCE_DIR@/packaging/systemd/*.service"
                  "@PROJECT_SOURCE_DIR@/packaging/systemd/*.target"
                  "@PROJECT_SOURCE_DIR@/packaging/systemd/*.timer")
  file(INSTALL ${units} DESTINATION "${prefix}/lib/systemd/system")
  foreach(unit IN LISTS units)
    file(READ "${unit}" text)
    string(REGEX REPLACE "=/usr/bin/([^ ]+)" "=\"${bin}/\\1\"" text "${text}")
    string(REPLACE "file:/usr/share/" "file:${share}/" text "${text}")
    get_filename_component(name "${unit}" NAME)
    file(WRITE "$ENV{DESTDIR}${prefix}/lib/systemd/system/${name}" "${text}")
  endforeach()
]] install_units @ONLY)
install(CODE "${install_units}")
