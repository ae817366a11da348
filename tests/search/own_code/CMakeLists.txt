# Campaigns with real clients in the test's own process. README.md describes these tests.
find_package(Python3 COMPONENTS Interpreter)
pkg_check_modules(rdkafka_cpp IMPORTED_TARGET rdkafka++)
if(NOT TARGET wt_shim OR NOT TARGET PkgConfig::rdkafka_cpp OR NOT Python3_FOUND)
  return()
endif()

add_executable(own_code_tests processor_test.cc runs_test.cc)
target_include_directories(own_code_tests PRIVATE ${wavetank_SOURCE_DIR})
target_link_libraries(own_code_tests PRIVATE wavetank::scheduler PkgConfig::rdkafka_cpp rapidcheck wt_catch)

add_executable(own_code_asserting asserting_test.cc)
target_include_directories(own_code_asserting PRIVATE ${wavetank_SOURCE_DIR})
target_link_libraries(own_code_asserting PRIVATE wavetank::scheduler PkgConfig::rdkafka_cpp wt_catch)

add_executable(own_code_shop_campaign shop_campaign.cc)
target_link_libraries(own_code_shop_campaign PRIVATE wavetank::wavetank)

function(add_cases name labels cases tag)
  wt_catch_test(own_code.${name} ${labels} 1800 own_code_tests ${tag})
  set_tests_properties(own_code.${name} PROPERTIES ENVIRONMENT
                       "RC_PARAMS=seed=1 max_success=${cases};WAVETANK_PROGRAM=$<TARGET_FILE:wavetank>")
endfunction()
add_cases(runs merge 100 [runs])
add_cases(planted merge 100 [planted])
add_cases(correct searches 1000 [correct])

function(add_programs name labels)
  add_test(NAME own_code.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_programs.py ${ARGN})
  set_tests_properties(own_code.${name} PROPERTIES LABELS "${labels};needs:own_code_tests" TIMEOUT 1800
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()
add_programs(endings "merge;needs:own_code_asserting" Endings)
add_programs(tools "searches;needs:own_code_shop_campaign" Tools Repeats)
add_programs(bridge "searches;registry" Bridge)
