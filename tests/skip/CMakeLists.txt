# Skipping idle time with real processes. Exit code 77 means that a library or a program is not installed.
find_package(Python3 COMPONENTS Interpreter REQUIRED)

add_executable(skip_waits waits.c)
target_link_libraries(skip_waits PRIVATE Threads::Threads)
add_executable(skip_direct direct.c)
# These two stand for programs that cannot follow the clock.
add_executable(skip_static sleeper.c)
target_compile_options(skip_static PRIVATE -fno-sanitize=all)
target_link_options(skip_static PRIVATE -fno-sanitize=all -static)
add_executable(skip_like_go sleeper.c)
target_compile_definitions(skip_like_go PRIVATE WT_LIKE_GO)

function(add_skip_test name labels script)
  add_test(NAME interop.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(interop.${name} PROPERTIES LABELS "${labels};runtimes" TIMEOUT 1200 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR};WT_SANITIZE=${WT_SANITIZE}")
endfunction()

add_skip_test(skip interop test_skip.py)
wt_label("needs:skip_waits;needs:skip_direct;needs:skip_static;needs:skip_like_go;needs:wavetank_shared" interop.skip)
add_skip_test(skip_librdkafka "interop;registry" run_trials.py librdkafka)
add_skip_test(skip_pulsar "interop;registry" run_trials.py pulsar)
foreach(trial java pulsar_java kafkajs http postgres)
  add_skip_test(skip_${trial} "interop;registry" run_trials.py ${trial})
endforeach()
