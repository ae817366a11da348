# Users' projects. They are built without sanitizers, so a sanitized library would not load into them.
if(WT_SANITIZE)
  return()
endif()

# It installs the library into a scratch prefix, then finds, builds against and runs it.
add_test(NAME consumer.find_package COMMAND ${CMAKE_COMMAND}
  -DBUILD=${CMAKE_BINARY_DIR} -DSOURCE=${CMAKE_CURRENT_SOURCE_DIR}/project
  -DSCRATCH=${CMAKE_BINARY_DIR}/consumer -DVERSION=${PROJECT_VERSION} -DNM=${CMAKE_NM}
  -DC_COMPILER=${CMAKE_C_COMPILER} -DCXX_COMPILER=${CMAKE_CXX_COMPILER}
  -P ${CMAKE_CURRENT_SOURCE_DIR}/run.cmake)
set_tests_properties(consumer.find_package PROPERTIES LABELS "consumer;packages;needs:wavetank_libraries"
                     TIMEOUT 900 FIXTURES_SETUP installed)

function(add_own_libraries name)
  add_test(NAME ${name} COMMAND ${CMAKE_CTEST_COMMAND}
    --build-and-test ${CMAKE_CURRENT_SOURCE_DIR}/own_libraries ${CMAKE_CURRENT_BINARY_DIR}/${name}
    --build-generator ${CMAKE_GENERATOR} --build-target own_libraries --build-noclean
    --build-options -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} ${ARGN} --test-command own_libraries)
endfunction()
add_own_libraries(consumer.own_libraries -DCMAKE_PREFIX_PATH=${CMAKE_BINARY_DIR}/consumer/prefix)
set_tests_properties(consumer.own_libraries PROPERTIES LABELS "consumer;packages;needs:wavetank_libraries"
                     TIMEOUT 900 FIXTURES_REQUIRED installed)
# It compiles the library once more. The build type None does not optimise.
add_own_libraries(interop.fetch_content -DWAVETANK_SOURCE=${wavetank_SOURCE_DIR} -DCMAKE_C_COMPILER=${CMAKE_C_COMPILER}
                  -DCMAKE_BUILD_TYPE=None)
set_tests_properties(interop.fetch_content PROPERTIES LABELS "consumer;registry;packages;no-program" TIMEOUT 3600 RUN_SERIAL ON)

find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME consumer.warnings COMMAND_EXPAND_LISTS COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_warnings.py
         "$<TARGET_PROPERTY:Catch2::Catch2,INTERFACE_INCLUDE_DIRECTORIES>")
set_tests_properties(consumer.warnings PROPERTIES LABELS "consumer;packages;needs:wavetank_libraries" TIMEOUT 900 SKIP_RETURN_CODE 77)

add_test(NAME consumer.sanitized COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/sanitized/test_sanitized.py
         ${CMAKE_BINARY_DIR}/consumer/prefix)
set_tests_properties(consumer.sanitized PROPERTIES LABELS "packages;needs:wavetank_libraries"
                     TIMEOUT 900 FIXTURES_REQUIRED installed)

add_test(NAME consumer.subproject COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_subproject.py)
set_tests_properties(consumer.subproject PROPERTIES LABELS "consumer;packages;needs:wavetank_libraries"
                     TIMEOUT 600 ENVIRONMENT CMAKE=${CMAKE_COMMAND})

find_package(GTest)
if(GTest_FOUND)
  add_executable(with_gtest frameworks/with_gtest.cc)
  target_link_libraries(with_gtest PRIVATE wavetank::wavetank GTest::gtest_main rapidcheck)
  add_executable(with_catch2 frameworks/with_catch2.cc)
  target_link_libraries(with_catch2 PRIVATE wavetank::wavetank wt_catch)
  add_test(NAME consumer.frameworks COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/frameworks/test_frameworks.py
           $<TARGET_FILE:wavetank> $<TARGET_FILE:with_gtest> $<TARGET_FILE:with_catch2>)
  set_tests_properties(consumer.frameworks PROPERTIES LABELS "consumer;packages;needs:wavetank_libraries" TIMEOUT 300)
  wt_label("needs:with_gtest;needs:with_catch2" consumer.frameworks)
endif()
