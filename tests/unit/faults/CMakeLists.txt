wt_test(unit faults DEPS faults)
# With -Og g++ 12 mistrusts <regex> (GCC bug 105562).
target_compile_options(unit_faults PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
