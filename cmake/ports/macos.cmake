# The toolchain file of `./dev port macos`, which passes a CMAKE_OSX_SYSROOT made of open-source headers instead of Apple's SDK.
set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_SYSTEM_VERSION 23)
set(CMAKE_SYSTEM_PROCESSOR arm64)
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_C_COMPILER_TARGET arm64-apple-macos14)
set(CMAKE_CXX_COMPILER_TARGET arm64-apple-macos14)
set(CMAKE_INSTALL_NAME_TOOL llvm-install-name-tool-22)

set(CMAKE_CXX_FLAGS_INIT "-stdlib++-isystem ${CMAKE_OSX_SYSROOT}/usr/include/c++/v1")
set(CMAKE_EXE_LINKER_FLAGS_INIT -fuse-ld=lld)
set(CMAKE_SHARED_LINKER_FLAGS_INIT -fuse-ld=lld)
