# The C++ example of docs/cpp.md, compiled and run as printed, so also under the sanitizers. `./dev package --check`
# builds it once more against the installed library.
pkg_check_modules(rdkafka IMPORTED_TARGET rdkafka)
if(TARGET wt_embed AND rdkafka_FOUND)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/cpp.md)
  file(READ ${CMAKE_SOURCE_DIR}/docs/cpp.md page)
  string(REGEX MATCH "```cpp\n([^`]*)```" found "${page}")
  set(WT_EXAMPLE "${CMAKE_MATCH_1}")
  configure_file(example.cc.in ${CMAKE_CURRENT_BINARY_DIR}/example.cc @ONLY)
  add_executable(readme_example ${CMAKE_CURRENT_BINARY_DIR}/example.cc)
  target_link_libraries(readme_example PRIVATE wt_embed PkgConfig::rdkafka)
  add_test(NAME readme.example COMMAND readme_example)
  set_tests_properties(readme.example PROPERTIES LABELS readme TIMEOUT 120)
endif()
