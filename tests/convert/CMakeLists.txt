# `wavetank convert` on stored recordings, and on the failures of campaigns.
find_package(Python3 COMPONENTS Interpreter)
if(NOT Python3_FOUND)
  return()
endif()

function(add_conversions name labels class)
  add_test(NAME convert.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_convert.py ${class})
  set_tests_properties(convert.${name} PROPERTIES LABELS "${labels}" TIMEOUT 1800
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_conversions(recordings "scenario;merge" Recordings)
add_conversions(fault_points "interop;registry;clients" FaultPoints)
add_conversions(diagnosed "interop;registry;clients" Diagnosed)
if(NOT TARGET rdkafka_services OR NOT TARGET process_billing)
  return()
endif()

add_executable(convert_tests campaigns_test.cc)
target_link_libraries(convert_tests PRIVATE rdkafka_services wavetank::rdkafka wt_catch Threads::Threads)
target_compile_definitions(convert_tests PRIVATE WT_PROGRAMS="${CMAKE_BINARY_DIR}/bin")
add_dependencies(convert_tests wavetank process_billing)
set(slow "interop;registry;searches;needs:convert_tests")
wt_catch_test(convert.campaigns "convert;searches" 1200 convert_tests [quick])
wt_catch_test(convert.samples "${slow}" 3600 convert_tests [samples])
add_conversions(services "${slow}" Services)
