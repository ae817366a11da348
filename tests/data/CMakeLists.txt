# Loading, dumping and resuming with the program and kcat. Exit code 77 means that kcat is not installed.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME interop.data COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_data.py)
add_test(NAME interop.secrets COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_secrets.py)
add_test(NAME interop.outputs COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_outputs.py)
set_tests_properties(interop.data interop.secrets interop.outputs
                     PROPERTIES LABELS "interop;merge" TIMEOUT 900 SKIP_RETURN_CODE 77
                     ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR};WT_SANITIZE=${WT_SANITIZE}")
