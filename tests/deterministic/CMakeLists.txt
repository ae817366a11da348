# `wavetank test`. The commands stand for a user's tests.
find_package(Python3 COMPONENTS Interpreter)
pkg_check_modules(rdkafka_cpp IMPORTED_TARGET rdkafka++)
if(NOT TARGET wt_shim OR NOT TARGET PkgConfig::rdkafka_cpp OR NOT Python3_FOUND)
  return()
endif()

set(example ${wavetank_SOURCE_DIR}/examples/cpp-catch2)
add_executable(deterministic_cases cases.cc ${example}/race_test.cc ${example}/timer_test.cc)
target_include_directories(deterministic_cases PRIVATE ${wavetank_SOURCE_DIR})
target_link_libraries(deterministic_cases PRIVATE wavetank::wavetank PkgConfig::rdkafka_cpp rapidcheck wt_catch)

function(add_deterministic_test name labels script)
  add_test(NAME deterministic.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(deterministic.${name} PROPERTIES LABELS "${labels}" TIMEOUT 1800 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_deterministic_test(command quick test_command.py Command Machine Seeds)
add_deterministic_test(tools merge test_command.py Tools)
add_deterministic_test(embedded "merge;needs:deterministic_cases" test_clusters.py Embedded Evidence)
add_deterministic_test(race "searches;needs:deterministic_cases" test_clusters.py Race)
add_deterministic_test(pytest "runtimes;registry" test_clusters.py Pytest)
