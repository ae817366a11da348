# The manual: its links, its length, and the samples that need only the program.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME docs.links COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/links.py)
add_test(NAME docs.samples COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/samples.py $<TARGET_FILE:wavetank>)
add_test(NAME docs.words COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/words.py)
set_tests_properties(docs.links docs.samples docs.words PROPERTIES LABELS "docs;merge" TIMEOUT 300)
wt_label(no-program docs.links docs.words)
