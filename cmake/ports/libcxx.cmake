# The toolchain file of `./dev port libcxx`: the configuration of macOS on Linux, where its tests can run.
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_FLAGS_INIT -stdlib=libc++)
# Debian 12 pairs the headers of libc++ 22 with the shared library of 19. Only the archive matches them.
set(CMAKE_EXE_LINKER_FLAGS_INIT -static-libstdc++)
set(WT_LINUX_FEATURES OFF CACHE BOOL "")
