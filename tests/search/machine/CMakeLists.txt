# What a search does to the machine, and on which machines it runs. README.md describes these tests.
find_package(Python3 COMPONENTS Interpreter)
if(NOT TARGET wt_shim OR NOT TARGET PkgConfig::rdkafka OR NOT Python3_FOUND)
  return()
endif()

function(add_machine_test name labels script)
  add_test(NAME machine.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(machine.${name} PROPERTIES LABELS "${labels}" TIMEOUT 1800 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_machine_test(operations quick test_files.py Operations)
add_machine_test(files merge test_files.py Files)
add_machine_test(commands merge test_commands.py Shell Compose)
add_machine_test(hosts merge test_hosts.py Hosts)
add_machine_test(isolation searches test_commands.py Isolation)
add_machine_test(order searches test_files.py Order)
add_machine_test(postgres_versions "runtimes;registry" test_hosts.py Postgres)
add_machine_test(dotnet "runtimes;registry" test_hosts.py Dotnet)
add_machine_test(kernel "runtimes;registry;needs:process_billing" kernel.py)

# `./dev port arm` builds these for test_arm.py.
if(CMAKE_CROSSCOMPILING)
  file(GLOB pulsar ${CMAKE_SYSROOT}/usr/lib/libpulsar-*.so)
  set(example ${wavetank_SOURCE_DIR}/examples/cpp-catch2)
  add_executable(catch2_example ${example}/shop_test.cc ${example}/timer_test.cc ${example}/race_test.cc)
  target_link_libraries(catch2_example PRIVATE wavetank::wavetank PkgConfig::rdkafka rdkafka++ ${pulsar} rapidcheck wt_catch)
  add_custom_target(arm_programs DEPENDS wavetank catch2_example process_tests run_inside)
endif()
