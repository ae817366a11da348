#include <new>  // Catch2 2 uses it without including it, which libc++ does not forgive.

#define CATCH_CONFIG_MAIN
#include <catch2/catch.hpp>
