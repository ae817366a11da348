# The build for Windows, seen from Linux. `./dev port windows` runs these, and names Linux's program in WT_REFERENCE.
find_package(Python3 COMPONENTS Interpreter REQUIRED)

# The example looks for these two packages, which here are parts of this build.
file(GENERATE OUTPUT packages/Catch2Config.cmake CONTENT "
add_library(Catch2::Catch2WithMain STATIC IMPORTED)
set_target_properties(Catch2::Catch2WithMain PROPERTIES IMPORTED_LOCATION $<TARGET_FILE:wt_catch_main>
                      INTERFACE_INCLUDE_DIRECTORIES ${WT_LIBRARY_SOURCES}/include)")
file(GENERATE OUTPUT packages/rapidcheckConfig.cmake CONTENT "
add_library(rapidcheck STATIC IMPORTED)
set_target_properties(rapidcheck PROPERTIES IMPORTED_LOCATION $<TARGET_FILE:rapidcheck>
                      INTERFACE_INCLUDE_DIRECTORIES ${WT_LIBRARY_SOURCES}/rapidcheck/include)")

foreach(case Program Clients Example)
  string(TOLOWER wine.${case} name)
  add_test(NAME ${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_wine.py ${case})
  set_tests_properties(${name} PROPERTIES LABELS wine TIMEOUT 900 ENVIRONMENT WT_BUILD_DIR=${wavetank_BINARY_DIR})
endforeach()
wt_label("needs:wavetank_shared;needs:wt_catch_main;needs:rapidcheck" wine.example)
