# The steps, the reports and the repeats of findings. Exit code 77 means that a library is not installed.
find_package(Python3 COMPONENTS Interpreter)
if(NOT Python3_FOUND OR NOT TARGET wt_shim OR NOT TARGET wavetank)
  return()
endif()

function(add_findings_test name labels script)
  add_test(NAME findings.${name} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(findings.${name} PROPERTIES LABELS "${labels}" TIMEOUT 900 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_findings_test(classes merge test_findings.py Classes)
add_findings_test(report merge test_findings.py Report)
add_findings_test(repeat searches test_findings.py Repeat Known)
add_findings_test(statements runtimes test_findings.py Statements)
add_findings_test(page pages ../../browser/test_finding.py)
if(TARGET PkgConfig::rdkafka)
  # It stands for a user's program, so it does not get the sanitizers of this build.
  add_executable(findings_announcer announcer.cc)
  target_compile_options(findings_announcer PRIVATE -fno-sanitize=all)
  target_link_options(findings_announcer PRIVATE -fno-sanitize=all)
  target_link_libraries(findings_announcer PRIVATE PkgConfig::rdkafka)
  add_findings_test(debuggers "runtimes;needs:findings_announcer" test_findings.py Debuggers)
endif()
