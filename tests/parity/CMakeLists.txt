# The same compiled programs, linked once with the real librdkafka and once with wavetank::rdkafka.
pkg_check_modules(rdkafka IMPORTED_TARGET rdkafka)
find_library(WT_RDKAFKA_CPP rdkafka++ HINTS ${rdkafka_LIBRARY_DIRS})
if(NOT rdkafka_FOUND OR NOT WT_RDKAFKA_CPP OR NOT TARGET wavetank::rdkafka)
  message(STATUS "The parity test is left out: it needs librdkafka-dev")
  return()
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)

file(GLOB programs CONFIGURE_DEPENDS programs/*.cc)
add_library(parity_programs OBJECT stage.cc ${programs})
wt_unity_build(parity_programs)
target_include_directories(parity_programs PUBLIC ${wavetank_SOURCE_DIR}/include ${rdkafka_INCLUDE_DIRS})

add_executable(parity_real real_main.cc)
target_link_libraries(parity_real PRIVATE parity_programs wavetank::wavetank ${WT_RDKAFKA_CPP} PkgConfig::rdkafka)
# librdkafka++ loads the real library too, but finds its functions in the one that is linked first.
add_executable(parity_simulated simulated_main.cc)
target_link_libraries(parity_simulated PRIVATE parity_programs wavetank::rdkafka ${WT_RDKAFKA_CPP})

add_test(NAME interop.rdkafka_parity
         COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/compare.py $<TARGET_FILE_DIR:parity_real>)
set_tests_properties(interop.rdkafka_parity PROPERTIES TIMEOUT 1200 SKIP_RETURN_CODE 77
                     LABELS "interop;clients;needs:parity_real;needs:parity_simulated")
