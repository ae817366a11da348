# Stored files must keep opening, and the sonames must hold (docs/reference/systems.md).
find_package(Python3 COMPONENTS Interpreter REQUIRED)

function(add_compat name)
  add_test(NAME compat.${name} COMMAND ${Python3_EXECUTABLE} -B ${ARGN})
  set_tests_properties(compat.${name} PROPERTIES LABELS "compat;merge" TIMEOUT 900 SKIP_RETURN_CODE 77
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endfunction()

add_compat(stored ${CMAKE_CURRENT_SOURCE_DIR}/test_stored.py)
if(WT_SANITIZE)
  return()  # Sanitizers change nothing in what follows.
endif()

# The layout of the public structs is read from the debug information of this object.
add_library(public_types OBJECT public_types.cc)
target_include_directories(public_types PRIVATE ${CMAKE_SOURCE_DIR}/include)
target_compile_options(public_types PRIVATE -g2 -gdwarf-4 -gno-split-dwarf -fno-lto -fno-eliminate-unused-debug-types
                       $<$<CXX_COMPILER_ID:Clang>:-fstandalone-debug>
                       $<$<CXX_COMPILER_ID:GNU>:-femit-class-debug-always>)
add_compat(library ${CMAKE_CURRENT_SOURCE_DIR}/test_library.py $<TARGET_FILE:wavetank_shared> $<TARGET_OBJECTS:public_types>
           ${CMAKE_COMMAND} ${CMAKE_C_COMPILER})
wt_label(needs:wavetank_libraries compat.library)
wt_label(needs:public_types compat.library)
add_custom_target(record_layout VERBATIM
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/layout.py
          $<TARGET_SONAME_FILE_NAME:wavetank_shared> $<TARGET_OBJECTS:public_types>)
add_dependencies(record_layout public_types)
