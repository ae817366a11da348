# The toolchain file of `./dev port arm`: clang with Debian's arm64 packages, which CMAKE_SYSROOT names.
include(${CMAKE_CURRENT_LIST_DIR}/../aarch64.cmake)
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_C_COMPILER_TARGET aarch64-linux-gnu)
set(CMAKE_CXX_COMPILER_TARGET aarch64-linux-gnu)

foreach(kind EXE SHARED MODULE)
  set(CMAKE_${kind}_LINKER_FLAGS_INIT -fuse-ld=lld)
endforeach()
