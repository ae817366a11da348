# The shim and its loader become arrays in libwavetank, so that every package has them. On other processors they are empty.
set(shim_image ${CMAKE_CURRENT_BINARY_DIR}/shim_image.c)
set(loader_image ${CMAKE_CURRENT_BINARY_DIR}/loader_image.c)
set(shim_names ${CMAKE_CURRENT_BINARY_DIR}/system_call_names.c)

set(plain_compiler ${CMAKE_C_COMPILER})
separate_arguments(words UNIX_COMMAND "${CMAKE_C_COMPILER_ARG1}")
list(APPEND plain_compiler ${words})
if(CMAKE_C_COMPILER_TARGET AND CMAKE_C_COMPILE_OPTIONS_TARGET)
  list(APPEND plain_compiler ${CMAKE_C_COMPILE_OPTIONS_TARGET}${CMAKE_C_COMPILER_TARGET})
endif()
if(CMAKE_SYSROOT)
  list(APPEND plain_compiler --sysroot=${CMAKE_SYSROOT})
endif()

# The names of system calls are needed for those that have no row in the shim's table.
execute_process(COMMAND ${plain_compiler} -dM -E -include asm/unistd.h -x c /dev/null OUTPUT_VARIABLE macros ERROR_QUIET)
string(REGEX MATCHALL "__NR_[a-z0-9_]+ [0-9]+\n" rows "${macros}")
list(FILTER rows EXCLUDE REGEX "^__NR_(syscalls|arch_specific_syscall) ")
list(TRANSFORM rows REPLACE "__NR_([a-z0-9_]+) ([0-9]+)" "  if (number == \\2) return \"\\1\"@end@")
list(SORT rows)
list(JOIN rows "" rows)
set(end ";")
file(CONFIGURE OUTPUT ${shim_names} @ONLY CONTENT
     "const char* wavetank_system_call_name(long number) {\n${rows}  return number < 0 ? \"invalid\" : \"unknown\";\n}\n")

if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  set(shim ${CMAKE_CURRENT_LIST_DIR}/shim)
  set(processor ${shim}/${CMAKE_SYSTEM_PROCESSOR})
  # They switch stacks, and may use neither TLS nor libc.
  set(freestanding -O2 -g0 -fno-builtin -fno-stack-protector -fno-strict-aliasing -U_FORTIFY_SOURCE)
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    list(APPEND freestanding -fcf-protection=none)
  else()  # Go's signal handler finds its goroutine in x28.
    list(APPEND freestanding -mbranch-protection=none -mno-outline-atomics -ffixed-x28)
  endif()

  file(GLOB sources CONFIGURE_DEPENDS ${shim}/*.c ${processor}/*.c)
  list(REMOVE_ITEM sources ${processor}/start.c)
  add_library(wt_shim MODULE ${sources})
  set_target_properties(wt_shim PROPERTIES C_EXTENSIONS ON C_VISIBILITY_PRESET hidden UNITY_BUILD OFF
                        INTERPROCEDURAL_OPTIMIZATION OFF)
  target_include_directories(wt_shim PRIVATE ${wavetank_SOURCE_DIR})
  target_compile_definitions(wt_shim PRIVATE _GNU_SOURCE)
  # All handlers have one signature, whatever they need.
  target_compile_options(wt_shim PRIVATE ${freestanding} -fno-sanitize=all -fno-lto -Wno-unused-parameter)
  target_link_options(wt_shim PRIVATE -fno-sanitize=all LINKER:-z,defs LINKER:-z,now LINKER:-z,initfirst)
  add_custom_command(OUTPUT ${shim_image} DEPENDS wt_shim VERBATIM
    COMMAND ${CMAKE_COMMAND} -DLIBRARY=$<TARGET_FILE:wt_shim> -DSOURCE=${shim_image} -DNAME=wavetank_shim
            -P ${CMAKE_CURRENT_LIST_DIR}/embed_binary.cmake)

  # The loader is no target, because a project's flags for coverage or profiles would need libc.
  file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/shim/protocol.h address REGEX "define WT_LOADER_ADDRESS")
  string(REGEX MATCH "0x.*" address "${address}")
  execute_process(COMMAND ${plain_compiler} -nostdlib -Wl,--version OUTPUT_VARIABLE linker ERROR_QUIET)
  set(placement --image-base)
  if(linker MATCHES "^GNU")
    set(placement -Ttext-segment)
  endif()
  set(sources ${shim}/loader/main.c ${shim}/loading.c ${shim}/machine.c ${processor}/gate.c ${processor}/start.c)
  set(loader ${CMAKE_CURRENT_BINARY_DIR}/loader)
  add_custom_command(OUTPUT ${loader_image} BYPRODUCTS ${loader} DEPENDS wt_shim ${sources} VERBATIM
    COMMAND ${plain_compiler} ${freestanding} ${CMAKE_C23_EXTENSION_COMPILE_OPTION} -D_GNU_SOURCE -I${wavetank_SOURCE_DIR} -fPIE -fvisibility=hidden
            -static -nostdlib -Wl,${placement}=${address},--no-relax ${sources} -o ${loader}
    COMMAND ${CMAKE_COMMAND} -DLIBRARY=${loader} -DSOURCE=${loader_image} -DNAME=wavetank_loader
            -P ${CMAKE_CURRENT_LIST_DIR}/embed_binary.cmake)
else()
  foreach(name shim loader)
    file(CONFIGURE OUTPUT ${${name}_image} CONTENT
         "const unsigned char wavetank_${name}[1] = {0};\nconst unsigned long wavetank_${name}_bytes = 0;\n")
  endforeach()
endif()
add_library(wt_shim_image STATIC ${shim_image} ${loader_image} ${shim_names})
set_target_properties(wt_shim_image PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_link_libraries(wt_process PRIVATE wt_shim_image)
