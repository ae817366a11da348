# The sources themselves: layers, determinism, coroutine shapes, size; the rules are tested first.
if(WT_SANITIZE)
  return()  # One build is enough for that.
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)
set(python ${Python3_EXECUTABLE} -B)

add_test(NAME source.rules COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/check.py)
add_test(NAME source.self_test COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/check.py --self-test)
# ./dev itself, where a mistake shows on somebody else's machine only.
add_test(NAME source.dev COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/dev_test.py)
add_test(NAME source.summary COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/summary_test.py)
add_test(NAME source.gate COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/gate_test.py)
add_test(NAME source.builds COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/builds_test.py)
add_test(NAME source.attributes COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/attributes_test.py)
add_test(NAME source.module_commands COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/module_commands_test.py $<TARGET_FILE:wavetank>)
set_tests_properties(source.module_commands PROPERTIES LABELS "source;merge" TIMEOUT 300)
get_property(portable DIRECTORY ${CMAKE_SOURCE_DIR}/sim PROPERTY BUILDSYSTEM_TARGETS)
list(APPEND portable wt_session_core)
if(TARGET wt_session_core_hot)
  list(APPEND portable wt_session_core_hot)
endif()
list(TRANSFORM portable REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
add_test(NAME source.portable COMMAND_EXPAND_LISTS
         COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/portable.py --openssl $<TARGET_FILE:OpenSSL::Crypto>
                 --openssl $<TARGET_FILE:OpenSSL::SSL> ${portable})
set_tests_properties(source.portable PROPERTIES LABELS "source;merge" TIMEOUT 300)
# The page of results is made from the results.
add_test(NAME source.clients_page COMMAND ${python} ${CMAKE_SOURCE_DIR}/tests/suites/render.py --check)
set_tests_properties(source.rules source.self_test source.dev source.summary source.clients_page
                     source.gate source.builds source.attributes PROPERTIES LABELS "source;merge;no-program" TIMEOUT 300)
add_test(NAME source.generated COMMAND ${python} ${CMAKE_SOURCE_DIR}/tools/generate/main.py --check --program $<TARGET_FILE:wavetank>)
set_tests_properties(source.generated PROPERTIES LABELS "source;merge" TIMEOUT 300)
if(CMAKE_GENERATOR STREQUAL Ninja AND Catch2_VERSION VERSION_LESS 3)  # It reads their lists, as ./dev has them.
  add_test(NAME source.parts COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/parts_test.py ${CMAKE_BINARY_DIR})
  set_tests_properties(source.parts PROPERTIES TIMEOUT 600
                       LABELS "source;merge;needs:unit_tests;needs:property_tests;needs:conformance_tests")
endif()
