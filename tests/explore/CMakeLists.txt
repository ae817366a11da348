# `wavetank explore` with real processes. Exit code 77 means that a library or a program is not installed.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
function(add_explore_test name labels script)
  add_test(NAME interop.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(interop.${name} PROPERTIES LABELS "${labels}" TIMEOUT 1200 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_explore_test(explore interop test_explore.py)
add_explore_test(explore_sqlite interop test_effects.py Sqlite)
add_explore_test(explore_unfit interop test_effects.py Unfit)
add_explore_test(explore_postgres "interop;registry;extended" test_effects.py Postgres)
add_explore_test(explore_http "interop;registry;extended" test_effects.py Http)
add_explore_test(explore_virtual interop test_virtual.py)
if(TARGET wt_shim)
  foreach(client librdkafka java kafkajs franz-go aiokafka pulsar-cpp pulsar-java)
    add_explore_test(explore_faults_${client} "interop;registry;extended" fault_table.py ${client})
  endforeach()
endif()
