# The pages in a real browser. Exit code 77: there is none here; the test says which package has it.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND AND TARGET wavetank)
  set(tests page cluster_page report diagnosis actions lists room rows)
  if(NOT WT_SANITIZE)
    list(APPEND tests snippets sequences)  # They link a plain program against the library.
  endif()
  set(environment WT_BUILD_DIR=${CMAKE_BINARY_DIR} WT_LIBRARY=$<TARGET_FILE:wavetank_shared> CXX=${CMAKE_CXX_COMPILER})
  foreach(test ${tests})
    add_test(NAME browser.${test} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${test}.py)
    set_tests_properties(browser.${test} PROPERTIES LABELS "browser;pages;needs:wavetank_libraries" TIMEOUT 1200 SKIP_RETURN_CODE 77
                         ENVIRONMENT "${environment}")
  endforeach()
endif()
