# The sanitizer build must report each error of planted_errors.cc, or its other tests would prove little.
if(NOT WT_SANITIZE MATCHES address)
  return()
endif()
add_executable(planted_errors planted_errors.cc)

function(expect_report report)
  foreach(error ${ARGN})
    # ctest fails a program that aborts, whatever it has printed, so a shell stands between them.
    add_test(NAME sanitizers.${error} COMMAND sh -c "\"$0\" ${error}; true" $<TARGET_FILE:planted_errors>)
    set_tests_properties(sanitizers.${error} PROPERTIES LABELS "sanitizers;no-program;needs:planted_errors" TIMEOUT 60
                         PASS_REGULAR_EXPRESSION "${report}")
  endforeach()
endfunction()
expect_report(heap-use-after-free member map set vector deque optional string function)
expect_report("Assertion .* failed" index empty_optional)
