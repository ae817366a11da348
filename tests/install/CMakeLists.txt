# Installing on other distributions. follow.py compiles everything anew, so it is a part of its own.
if(WT_SANITIZE)
  return()
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME install.setup COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_setup.py)
set_tests_properties(install.setup PROPERTIES LABELS "merge;no-program" TIMEOUT 600)
add_test(NAME install.configuring COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_configuring.py)
set_tests_properties(install.configuring PROPERTIES LABELS "packages;no-program" TIMEOUT 900)
