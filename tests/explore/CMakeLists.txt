# `wavetank explore` with real processes. Exit code 77 means that librdkafka is not installed.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME interop.explore COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_explore.py)
set_tests_properties(interop.explore PROPERTIES LABELS interop TIMEOUT 1200 SKIP_RETURN_CODE 77
                     ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
