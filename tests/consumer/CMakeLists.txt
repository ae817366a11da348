# A user's project: installs the library into a scratch prefix, then finds, builds against and runs it.
if(TARGET wavetank_shared)
  # The consumer is built without sanitizers; a sanitized library would not load into it.
  if(NOT WT_SANITIZE)
    add_test(NAME consumer.find_package COMMAND ${CMAKE_COMMAND}
      -DBUILD=${CMAKE_BINARY_DIR} -DSOURCE=${CMAKE_CURRENT_SOURCE_DIR}/project
      -DSCRATCH=${CMAKE_BINARY_DIR}/consumer -DVERSION=${PROJECT_VERSION} -DNM=${CMAKE_NM}
      -DC_COMPILER=${CMAKE_C_COMPILER} -DCXX_COMPILER=${CMAKE_CXX_COMPILER}
      -P ${CMAKE_CURRENT_SOURCE_DIR}/run.cmake)
    set_tests_properties(consumer.find_package PROPERTIES LABELS consumer TIMEOUT 900)
  endif()
endif()
