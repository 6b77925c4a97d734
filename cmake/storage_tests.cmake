# storage_tests is the part of io_tests that uses RocksDB. Only scripts/check-libraries builds it.

add_executable(storage_tests EXCLUDE_FROM_ALL)
file(GLOB io_test_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/io/*.cc)
foreach(test_file IN LISTS io_test_files)
  file(STRINGS ${test_file} rocksdb_includes REGEX "^#include .*rocksdb")
  if(rocksdb_includes)
    target_sources(storage_tests PRIVATE ${test_file})
  endif()
endforeach()
meridian_unity(storage_tests)
target_compile_options(storage_tests PRIVATE -O0)
target_link_libraries(storage_tests PRIVATE meridian_test_support meridian_io meridian_node
                      ${MERIDIAN_GTEST_MAIN})
