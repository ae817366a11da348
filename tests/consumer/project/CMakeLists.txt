# What a user of the installed library writes, in C++17 and C; plus one generated source for each public
# header, so that every header is known to compile alone.
cmake_minimum_required(VERSION 4.4)
project(wavetank_consumer LANGUAGES C CXX)

find_package(wavetank ${WAVETANK_VERSION} CONFIG REQUIRED)

set(CMAKE_CXX_STANDARD 17)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
add_compile_options(-Wall -Wextra -Werror)

add_executable(consumer main.cc)
target_link_libraries(consumer PRIVATE wavetank::wavetank)
add_executable(campaign campaign.cc)
target_link_libraries(campaign PRIVATE wavetank::wavetank)
find_package(GTest REQUIRED)
add_executable(failing_gtest failing_gtest.cc)
target_link_libraries(failing_gtest PRIVATE wavetank::wavetank GTest::gtest_main)
add_executable(failing_catch2 failing_catch2.cc)
find_package(Catch2 REQUIRED)
target_link_libraries(failing_catch2 PRIVATE wavetank::wavetank Catch2::Catch2WithMain)
add_executable(consumer_c main.c)
target_link_libraries(consumer_c PRIVATE wavetank::wavetank)
add_executable(consumer_c_library main.c)
target_link_libraries(consumer_c_library PRIVATE wavetank::c)
add_library(ignored_results OBJECT EXCLUDE_FROM_ALL ignored_results.cc)
target_link_libraries(ignored_results PRIVATE wavetank::wavetank)

get_target_property(include_dir wavetank::wavetank INTERFACE_INCLUDE_DIRECTORIES)
file(GLOB headers RELATIVE ${include_dir} ${include_dir}/wavetank/*.h)
# These are for programs that have the library of that name.
list(REMOVE_ITEM headers wavetank/rapidcheck.h wavetank/catch2.h wavetank/gtest.h)
foreach(header ${headers})
  string(MAKE_C_IDENTIFIER ${header} name)
  file(WRITE ${CMAKE_BINARY_DIR}/alone/${name}.cc "#include <${header}>\n#include <${header}>\n")
  target_sources(consumer PRIVATE ${CMAKE_BINARY_DIR}/alone/${name}.cc)
endforeach()
