# The shim becomes an array in libwavetank, so that every package has it. On other processors the array is empty.
set(shim_image ${CMAKE_CURRENT_BINARY_DIR}/shim_image.c)
set(shim_names ${CMAKE_CURRENT_BINARY_DIR}/system_call_names.c)

# The names of system calls are needed for those that have no row in the shim's table.
execute_process(COMMAND ${CMAKE_C_COMPILER} -dM -E -include asm/unistd.h -x c /dev/null OUTPUT_VARIABLE macros ERROR_QUIET)
string(REGEX MATCHALL "__NR_[a-z0-9_]+ [0-9]+\n" rows "${macros}")
list(TRANSFORM rows REPLACE "__NR_([a-z0-9_]+) ([0-9]+)" "  if (number == \\2) return \"\\1\"@end@")
list(SORT rows)
list(JOIN rows "" rows)
set(end ";")
file(CONFIGURE OUTPUT ${shim_names} @ONLY CONTENT
     "const char* wavetank_system_call_name(long number) {\n${rows}  return number < 0 ? \"invalid\" : \"unknown\";\n}\n")

if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/shim/*.c)
  add_library(wt_shim MODULE ${sources})
  set_target_properties(wt_shim PROPERTIES C_STANDARD 11 C_EXTENSIONS ON C_VISIBILITY_PRESET hidden UNITY_BUILD OFF
                        INTERPROCEDURAL_OPTIMIZATION OFF)
  target_include_directories(wt_shim PRIVATE ${wavetank_SOURCE_DIR})
  target_compile_definitions(wt_shim PRIVATE _GNU_SOURCE)
  # It switches stacks, and may use neither TLS nor libc. All handlers have one signature, whatever they need.
  target_compile_options(wt_shim PRIVATE -O2 -g0 -fno-sanitize=all -fno-lto -fno-builtin -fno-stack-protector
                         -fcf-protection=none -fno-strict-aliasing -U_FORTIFY_SOURCE -Wno-unused-parameter)
  target_link_options(wt_shim PRIVATE -fno-sanitize=all LINKER:-z,defs LINKER:-z,now LINKER:-z,initfirst)
  add_custom_command(OUTPUT ${shim_image} DEPENDS wt_shim VERBATIM
    COMMAND ${CMAKE_COMMAND} -DLIBRARY=$<TARGET_FILE:wt_shim> -DSOURCE=${shim_image} -DNAME=wavetank_shim
            -P ${CMAKE_CURRENT_LIST_DIR}/../skip/preload.cmake)
else()
  file(CONFIGURE OUTPUT ${shim_image} CONTENT
       "const unsigned char wavetank_shim[1] = {0};\nconst unsigned long wavetank_shim_bytes = 0;\n")
endif()
add_library(wt_shim_image STATIC ${shim_image} ${shim_names})
set_target_properties(wt_shim_image PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_link_libraries(wt_process PRIVATE wt_shim_image)
