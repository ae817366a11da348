cmake_minimum_required(VERSION 4.4)
project(bridge CXX)
set(CMAKE_CXX_STANDARD 23)
add_compile_options(-Wall -Wextra)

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

add_executable(bridge main.cc)
target_link_libraries(bridge PRIVATE clients)

find_package(Catch2 REQUIRED)
add_executable(bridge_test bridge_test.cc)
target_link_libraries(bridge_test PRIVATE clients wavetank::wavetank Catch2::Catch2WithMain)

# sample: ctest
enable_testing()
find_program(WAVETANK wavetank REQUIRED HINTS ${wavetank_DIR}/../../../bin)
add_test(NAME search
         COMMAND ${WAVETANK} explore --topic shipments
                 --load orders=${CMAKE_CURRENT_SOURCE_DIR}/orders.txt
                 --service $<TARGET_FILE:bridge>)

target_compile_definitions(bridge_test PRIVATE BRIDGE="$<TARGET_FILE:bridge>")
add_dependencies(bridge_test bridge)
add_test(NAME bridge_test COMMAND bridge_test
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
# end of sample
