# A user's project that compiles Wavetank through FetchContent, with ThreadSanitizer among its own flags. It takes
# minutes, so CTest does not run it. `./dev threads` and `.ci/run threads` do.
cmake_minimum_required(VERSION 4.4)
project(wavetank_fetched LANGUAGES CXX)

add_compile_options(-fsanitize=thread)
add_link_options(-fsanitize=thread)

include(FetchContent)
FetchContent_Declare(wavetank GIT_REPOSITORY ${WAVETANK_URL} GIT_TAG ${WAVETANK_COMMIT})
FetchContent_MakeAvailable(wavetank)

find_package(GTest REQUIRED)
add_executable(threads_test threads_test.cc)
target_link_libraries(threads_test PRIVATE wavetank::wavetank GTest::gtest_main)
