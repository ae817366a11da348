# Finds the libraries of the product. One error names all that are missing, with the command that installs them.
include_guard()

if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  message(FATAL_ERROR "Wavetank builds only on Linux. On another system, run its container image: "
                      "see docs/start/container.md.")
endif()

set(CMAKE_FIND_PACKAGE_PREFER_CONFIG ON)
set(wt_missing "")

# wt_need(found package): notes the Debian package unless the variable `found` is true.
macro(wt_need found package)
  if(NOT ${found})
    list(APPEND wt_missing ${package})
  endif()
endmacro()

# wt_check_own(target): the including project has this library already, and it becomes a part of libwavetank.so.
function(wt_check_own target)
  get_target_property(type ${target} TYPE)
  get_target_property(imported ${target} IMPORTED)
  get_target_property(is_pic ${target} POSITION_INDEPENDENT_CODE)
  get_target_property(options ${target} COMPILE_OPTIONS)
  if(type STREQUAL STATIC_LIBRARY AND NOT imported AND NOT is_pic AND NOT "${CMAKE_CXX_FLAGS};${options}" MATCHES -fPIC)
    message(WARNING "${target} is not position-independent, so libwavetank.so may not link. "
                    "Set CMAKE_POSITION_INDEPENDENT_CODE to ON before you add that library.")
  endif()
endfunction()

find_package(Threads REQUIRED)
if(TARGET absl::statusor)
  wt_check_own(absl::statusor)
else()
  find_package(absl QUIET)
  wt_need(absl_FOUND libabsl-dev)
endif()
find_package(OpenSSL 3 QUIET)
wt_need(OpenSSL_FOUND libssl-dev)
find_package(Boost 1.81 QUIET)
wt_need(Boost_FOUND libboost1.81-dev)
find_package(ZLIB QUIET)
wt_need(ZLIB_FOUND zlib1g-dev)
find_library(WT_SNAPPY snappy)  # Its CMake package has absolute paths, which do not work in a sysroot.
wt_need(WT_SNAPPY libsnappy-dev)
find_path(WT_SNAPPY_INCLUDE snappy.h)
wt_need(WT_SNAPPY_INCLUDE libsnappy-dev)
if(TARGET re2::re2)
  wt_check_own(re2::re2)
  set(WT_RE2 re2::re2)
else()
  find_library(WT_RE2 re2)  # Its pkg-config file asks for -pthread, which the precompiled header lacks.
  wt_need(WT_RE2 libre2-dev)
  find_path(WT_RE2_INCLUDE re2/re2.h)
  wt_need(WT_RE2_INCLUDE libre2-dev)
endif()
find_package(PkgConfig QUIET)
wt_need(PKG_CONFIG_FOUND pkg-config)
foreach(library zstd lz4 xxhash)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(${library} QUIET IMPORTED_TARGET lib${library})
  endif()
  wt_need(${library}_FOUND lib${library}-dev)
endforeach()

# Without WT_PROGRAM, only a project that asks for wavetank::program misses these.
set(wt_program_lacks "")
if(NOT TARGET CLI11::CLI11)
  find_package(CLI11 QUIET)
endif()
if(NOT TARGET CLI11::CLI11)
  list(APPEND wt_program_lacks libcli11-dev)
endif()
if(NOT TARGET protobuf::libprotobuf)
  find_package(Protobuf QUIET)
endif()
if(NOT TARGET protobuf::libprotobuf)
  list(APPEND wt_program_lacks libprotobuf-dev)
endif()
# A project that builds its own protoc names a file or a target that cannot run yet.
if(EXISTS "${Protobuf_PROTOC_EXECUTABLE}")
  set(WT_PROTOC ${Protobuf_PROTOC_EXECUTABLE})
endif()
find_program(WT_PROTOC protoc)
execute_process(COMMAND ${WT_PROTOC} --version RESULT_VARIABLE wt_protoc_result OUTPUT_QUIET ERROR_QUIET)
if(NOT wt_protoc_result EQUAL 0)
  list(APPEND wt_program_lacks protobuf-compiler)
endif()
if(WT_PROGRAM)
  list(APPEND wt_missing ${wt_program_lacks})
endif()

if(WT_TESTS)
  find_package(Catch2 QUIET)
  wt_need(Catch2_FOUND catch2)
  find_package(rapidcheck QUIET)
  wt_need(rapidcheck_FOUND librapidcheck-dev)
endif()

if(wt_missing)
  list(REMOVE_DUPLICATES wt_missing)
  list(JOIN wt_missing " " wt_missing)
  message(FATAL_ERROR "Wavetank needs packages that are not installed. On Debian 12, install them with:\n"
                      "  sudo apt-get install ${wt_missing}\n"
                      "On another distribution, install their equivalents.")
endif()

# The precompiled headers read these too, so all targets get the same folders.
include_directories(SYSTEM ${Boost_INCLUDE_DIRS} ${WT_SNAPPY_INCLUDE} ${WT_RE2_INCLUDE})
