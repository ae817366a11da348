cmake_minimum_required(VERSION 4.4)
project(simulator CXX)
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

find_package(Catch2 REQUIRED)
find_package(rapidcheck REQUIRED)
add_executable(simulator_test storage_test.cc entry_formats_test.cc schema_evolution_test.cc
               external_schemas_test.cc fencing_test.cc shrinking_test.cc)
target_link_libraries(simulator_test PRIVATE wavetank::wavetank rapidcheck Catch2::Catch2WithMain)
add_dependencies(simulator_test wavetank::program)  # It runs the scenarios.
add_test(NAME simulator COMMAND simulator_test WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
