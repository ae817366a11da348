# sim::Process through the shared library. README.md describes these tests.
find_package(Python3 COMPONENTS Interpreter)

function(add_skipped name needs)
  message(STATUS "The test process.${name} will be skipped, because it needs ${needs}.")
  add_test(NAME process.${name} COMMAND ${CMAKE_COMMAND} -E echo "skipped: It needs ${needs}.")
  set_tests_properties(process.${name} PROPERTIES LABELS process SKIP_REGULAR_EXPRESSION skipped)
endfunction()

if(NOT TARGET wt_shim OR NOT TARGET PkgConfig::rdkafka OR NOT Python3_FOUND)
  add_skipped(library "x86-64, librdkafka and Python")
  return()
endif()

# A service stands for a user's program, so it does not get the sanitizers of this build.
function(add_service name)
  add_executable(process_${name} ${ARGN})
  target_include_directories(process_${name} PRIVATE ${wavetank_SOURCE_DIR})
  target_compile_options(process_${name} PRIVATE -fno-sanitize=all)
  target_link_options(process_${name} PRIVATE -fno-sanitize=all)
  target_link_libraries(process_${name} PRIVATE PkgConfig::rdkafka Threads::Threads)
  add_dependencies(check_service process_${name})
endfunction()

add_executable(check_service check_service.cc)
target_include_directories(check_service PRIVATE ${wavetank_SOURCE_DIR})
target_link_libraries(check_service PRIVATE wavetank::wavetank)
add_service(billing native/billing.cc)
add_service(bench native/bench.c ../rdkafka/services.c)
if(TARGET bench_targets)
  add_dependencies(training_programs process_bench)
  add_dependencies(bench_targets check_service)
endif()

# gcc builds the probes, because its sanitizers come with it and name source lines without a child process.
find_program(WT_GCC NAMES gcc cc REQUIRED)
function(add_probe name)
  set(probe ${CMAKE_BINARY_DIR}/bin/${name})
  add_custom_command(OUTPUT ${probe} DEPENDS native/probe.c VERBATIM
    COMMAND ${WT_GCC} -g -pthread ${ARGN} ${CMAKE_CURRENT_SOURCE_DIR}/native/probe.c -o ${probe})
  target_sources(process_tests PRIVATE ${probe})
endfunction()

add_executable(process_tests process_test.cc sample_test.cc)
target_include_directories(process_tests PRIVATE ${wavetank_SOURCE_DIR})
target_link_libraries(process_tests PRIVATE wavetank::wavetank rapidcheck wt_catch Threads::Threads)
# The interpreter may have been found as a version manager's script.
execute_process(COMMAND ${Python3_EXECUTABLE} -c "import sys; print(sys.executable, end='')" OUTPUT_VARIABLE python)
target_compile_definitions(process_tests PRIVATE WT_SERVICES="${CMAKE_BINARY_DIR}/bin" WT_PYTHON="${python}"
                           WT_SOURCES="${CMAKE_CURRENT_SOURCE_DIR}")
add_service(probe native/probe.c)
target_compile_options(process_probe PRIVATE -g)
add_dependencies(process_tests process_billing process_probe)
add_probe(process_probe_static -static)
add_probe(process_probe_address -fsanitize=address)
add_probe(process_probe_thread -fsanitize=thread)

set(extended "interop;registry;extended")
wt_catch_test(process.library process 600 process_tests ~[billing]~[gdb])
wt_catch_test(process.sample "${extended}" 3600 process_tests [billing])
set_tests_properties(process.sample PROPERTIES WORKING_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
find_program(WT_GDB gdb)
if(WT_GDB)
  wt_catch_test(process.gdb process 600 process_tests [gdb])
else()
  add_skipped(gdb gdb)
endif()

function(add_runtime name labels)
  add_test(NAME process.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/runtimes.py ${ARGN})
  set_tests_properties(process.${name} PROPERTIES LABELS "${labels}" TIMEOUT 3600 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_runtime(native process native --repeat 11 --pass 10)
add_runtime(python "interop;registry" python --repeat 3 --find 0 --pass 0)
add_runtime(python_twins "${extended}" python --repeat 0 --pass 30)
foreach(runtime rust go static_go)
  add_runtime(${runtime} "${extended}" ${runtime} --repeat 20 --pass 100)
endforeach()
foreach(runtime java node)
  add_runtime(${runtime} "${extended}" ${runtime} --repeat 1 --pass 3)
endforeach()
