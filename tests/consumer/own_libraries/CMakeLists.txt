# A user's project that has its own Boost, Abseil and Protobuf beside Wavetank.
cmake_minimum_required(VERSION 4.4)
project(own_libraries LANGUAGES CXX)

set(CMAKE_FIND_PACKAGE_PREFER_CONFIG ON)
find_package(Boost REQUIRED)
find_package(absl REQUIRED)
find_package(Protobuf REQUIRED)
add_compile_options(-Wall -Wextra -Werror)

if(WAVETANK_SOURCE)
  include(FetchContent)
  FetchContent_Declare(wavetank SOURCE_DIR ${WAVETANK_SOURCE})
  FetchContent_MakeAvailable(wavetank)
else()
  find_package(wavetank CONFIG REQUIRED)
endif()

add_executable(own_libraries main.cc)
target_link_libraries(own_libraries PRIVATE wavetank::wavetank Boost::headers absl::strings protobuf::libprotobuf)
