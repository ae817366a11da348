wt_test(unit control DEPS control embed)
# With -Og g++ 12 mistrusts <regex> (GCC bug 105562).
target_compile_options(unit_control PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
