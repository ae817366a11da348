# The toolchain file of `./dev port libcxx`: the configuration of macOS on Linux, where its tests can run.
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_FLAGS_INIT -stdlib=libc++)
set(WT_LINUX_FEATURES OFF CACHE BOOL "")
