cmake_minimum_required(VERSION 4.4)
project(shop CXX)
set(CMAKE_CXX_STANDARD 23)
add_compile_options(-Wall -Wextra)
enable_testing()

# Wavetank comes from the archive in $WAVETANK_DIST, or else from the system.
file(GLOB archive "$ENV{WAVETANK_DIST}/libwavetank-*.tar.gz")
if(archive)
  list(GET archive -1 archive)
  file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${CMAKE_BINARY_DIR}/wavetank)
endif()
file(GLOB unpacked ${CMAKE_BINARY_DIR}/wavetank/*)
find_package(wavetank 0.10 CONFIG REQUIRED HINTS ${unpacked})

find_package(PkgConfig REQUIRED)
pkg_check_modules(rdkafka REQUIRED IMPORTED_TARGET rdkafka++)
find_library(PULSAR pulsar REQUIRED)
find_path(PULSAR_HEADERS pulsar/Client.h REQUIRED)
add_library(clients INTERFACE)
target_link_libraries(clients INTERFACE PkgConfig::rdkafka ${PULSAR})
target_include_directories(clients SYSTEM INTERFACE ${PULSAR_HEADERS})

add_executable(checkout checkout.cc)
target_link_libraries(checkout PRIVATE clients)

find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
add_executable(shop_test shop_test.cc)
target_link_libraries(shop_test PRIVATE clients wavetank::wavetank GTest::gtest_main rapidcheck)
add_test(NAME shop COMMAND wavetank::program test -- $<TARGET_FILE:shop_test> --gtest_filter=ShopTest.*)
# A campaign puts its processes into a simulation of its own.
add_test(NAME checkout COMMAND shop_test --gtest_filter=Checkout.*)
add_test(NAME faults COMMAND wavetank::program test --faults -- $<TARGET_FILE:shop_test> --gtest_filter=*.ASale*)

add_executable(campaign_test campaign_test.cc)
target_link_libraries(campaign_test PRIVATE clients wavetank::scheduler GTest::gtest_main)
include(GoogleTest)
gtest_discover_tests(campaign_test)
