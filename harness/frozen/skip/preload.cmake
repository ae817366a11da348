# The preload library becomes an array in the program, so that every package has it and no path is configured.
if(CMAKE_SCRIPT_MODE_FILE)
  file(READ ${LIBRARY} digits HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${digits}")
  file(WRITE ${SOURCE} "const unsigned char ${NAME}[] = {${bytes}};\n"
                       "const unsigned long ${NAME}_bytes = sizeof ${NAME};\n")
  return()
endif()

file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/preload/*.c)
add_library(wt_preload MODULE ${sources})
set_target_properties(wt_preload PROPERTIES C_STANDARD 11 C_EXTENSIONS ON C_VISIBILITY_PRESET hidden)
# It is loaded into users' programs, which have no sanitizer runtime. Fortified headers define poll() themselves.
target_compile_options(wt_preload PRIVATE -O2 -fno-sanitize=all -U_FORTIFY_SOURCE)
target_link_options(wt_preload PRIVATE -fno-sanitize=all -s LINKER:-z,defs LINKER:-z,now LINKER:-Bsymbolic-functions)

set(image ${CMAKE_CURRENT_BINARY_DIR}/preload_library.c)
add_custom_command(OUTPUT ${image} DEPENDS wt_preload ${CMAKE_CURRENT_LIST_FILE} VERBATIM
  COMMAND ${CMAKE_COMMAND} -DLIBRARY=$<TARGET_FILE:wt_preload> -DSOURCE=${image} -DNAME=wt_preload_library
          -P ${CMAKE_CURRENT_LIST_FILE})
add_library(wt_preload_image STATIC ${image})
target_link_libraries(wt_tools PRIVATE wt_preload_image)
