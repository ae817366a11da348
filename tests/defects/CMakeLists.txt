# Known defects, to be put back: bank.py finds out whether a search finds them. The suite only holds the patches to the
# sources that they change.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME defects.patches COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/bank.py --check)
set_tests_properties(defects.patches PROPERTIES LABELS "source;merge;no-program" TIMEOUT 60)
