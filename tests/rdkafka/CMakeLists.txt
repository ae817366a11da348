# These programs link the shared libraries, because unit_tests has the real librdkafka.
if(NOT TARGET wavetank::rdkafka)
  return()
endif()

add_library(rdkafka_services OBJECT services.c)
target_include_directories(rdkafka_services SYSTEM PRIVATE ${WT_RDKAFKA_INCLUDE})

add_executable(rdkafka_tests library_test.cc samples_test.cc twins_test.cc)
target_link_libraries(rdkafka_tests PRIVATE rdkafka_services wavetank::rdkafka rapidcheck wt_catch Threads::Threads)
wt_catch_test(rdkafka.library "rdkafka;merge" 1200 rdkafka_tests [library])
wt_catch_test(rdkafka.twins "rdkafka;searches" 1200 rdkafka_tests [twins])
add_test(NAME rdkafka.sigterm COMMAND rdkafka_tests [sigterm])
set_tests_properties(rdkafka.sigterm PROPERTIES LABELS "rdkafka;merge;needs:rdkafka_tests"
                     PASS_REGULAR_EXPRESSION "does not test its shutdown.*sim::Process.*All tests passed")

add_executable(rdkafka_bench_simulated bench_simulated.cc)
target_link_libraries(rdkafka_bench_simulated PRIVATE rdkafka_services wavetank::rdkafka)
if(TARGET PkgConfig::rdkafka)
  add_executable(rdkafka_bench_real bench_real.cc)
  target_link_libraries(rdkafka_bench_real PRIVATE rdkafka_services wavetank::wavetank PkgConfig::rdkafka Threads::Threads)
endif()
