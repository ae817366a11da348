# libwavetank-rdkafka.so, which is exported as wavetank::rdkafka. It is left out where librdkafka's header is missing.
include_guard()

find_path(WT_RDKAFKA_INCLUDE librdkafka/rdkafka.h DOC "The folder that contains librdkafka/rdkafka.h")

# Writes a C file with a weak definition of every function in the header, which ends the run with the function's name.
# Without these, a program that also loads the real library, as librdkafka++ does, would pass it our handles.
function(wt_rdkafka_write_fallbacks file)
  file(READ ${WT_RDKAFKA_INCLUDE}/librdkafka/rdkafka.h header)
  string(REGEX MATCHALL "\n([A-Za-z][A-Za-z0-9_ *]*[ *])?rd_kafka_[A-Za-z0-9_]+\\(" functions "${header}")
  list(TRANSFORM functions REPLACE "^.*[\n *](rd_kafka_[A-Za-z0-9_]+)\\($" "\\1")
  list(FILTER functions EXCLUDE REGEX "_t$")
  list(REMOVE_DUPLICATES functions)
  list(TRANSFORM functions REPLACE "(.+)" "FALLBACK(\\1)\n")
  list(JOIN functions "" definitions)
  file(CONFIGURE OUTPUT ${file} CONTENT "void wt_rdkafka_unimplemented(const char* function);
#define FALLBACK(name) __attribute__((weak, visibility(\"default\"))) void name(void) { wt_rdkafka_unimplemented(#name); }
${definitions}")
endfunction()

# wt_rdkafka_library(name target component [EXCLUDE_FROM_ALL]): the shared library for the build `target` of libwavetank.so.
function(wt_rdkafka_library name target component)
  add_library(${name} SHARED ${ARGN} $<TARGET_OBJECTS:wt_rdkafka> $<TARGET_OBJECTS:wt_rdkafka_fallbacks>)
  get_target_property(soversion ${target} SOVERSION)
  set(map ${wavetank_SOURCE_DIR}/cmake/wavetank_rdkafka.map)
  set_target_properties(${name} PROPERTIES
    LINKER_LANGUAGE CXX OUTPUT_NAME wavetank-rdkafka EXPORT_NAME rdkafka
    VERSION ${PROJECT_VERSION} SOVERSION ${soversion} INSTALL_RPATH "$ORIGIN;$ORIGIN/wavetank" LINK_DEPENDS ${map})
  # Only the wire codec and the record formats are left of the archives.
  target_link_libraries(${name} PUBLIC ${target} PRIVATE wt_kafka ${CMAKE_DL_LIBS})
  target_link_options(${name} PRIVATE
    LINKER:--version-script=${map},--exclude-libs,ALL,--gc-sections,-Bsymbolic-functions)
  if(PROJECT_IS_TOP_LEVEL AND NOT WT_SANITIZE)
    target_link_options(${name} PRIVATE LINKER:--no-undefined)
  endif()
  # A program that calls only librdkafka++ must keep this library all the same.
  target_link_options(${name} INTERFACE LINKER:--no-as-needed)
  add_dependencies(${component}_libraries ${name})
  if(NOT WT_INSTALL)
    return()
  endif()
  install(TARGETS ${name} EXPORT ${component}Targets
          LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT ${component} ${ARGN})
  wt_install_pkg_config(wavetank-rdkafka "The C API of librdkafka for Wavetank's campaigns" ${component} ${ARGN})
  file(APPEND ${wavetank_BINARY_DIR}/package/${component}/wavetank-rdkafka.pc "Requires: wavetank\n")
endfunction()

# Adds wavetank::rdkafka, and its portable build if libwavetank.so has one.
function(wt_add_rdkafka)
  if(NOT WT_LINUX_FEATURES)
    message(STATUS "wavetank::rdkafka is left out: it needs Linux. The real librdkafka works with a wavetank::Cluster.")
    return()
  elseif(NOT WT_RDKAFKA_INCLUDE)
    message(STATUS "wavetank::rdkafka is left out: it needs librdkafka/rdkafka.h")
    return()
  endif()
  file(GLOB sources CONFIGURE_DEPENDS ${wavetank_SOURCE_DIR}/harness/frozen/rdkafka/*.cc)
  add_library(wt_rdkafka OBJECT ${sources})
  wt_unity_build(wt_rdkafka)
  wt_precompile(wt_rdkafka)
  target_include_directories(wt_rdkafka PRIVATE ${wavetank_SOURCE_DIR}/include)
  target_include_directories(wt_rdkafka SYSTEM PRIVATE ${WT_RDKAFKA_INCLUDE})
  target_link_libraries(wt_rdkafka PRIVATE absl::status absl::statusor)

  set(fallbacks ${wavetank_BINARY_DIR}/package/rdkafka_fallbacks.c)
  wt_rdkafka_write_fallbacks(${fallbacks})
  add_library(wt_rdkafka_fallbacks OBJECT ${fallbacks})
  target_compile_options(wt_rdkafka_fallbacks PRIVATE -fexceptions)

  wt_rdkafka_library(wavetank_rdkafka wavetank_shared wavetank)
  target_include_directories(wavetank_rdkafka SYSTEM INTERFACE $<BUILD_INTERFACE:${WT_RDKAFKA_INCLUDE}>)
  add_library(wavetank::rdkafka ALIAS wavetank_rdkafka)
  if(TARGET wavetank_portable_library)
    wt_rdkafka_library(wavetank_portable_rdkafka wavetank_portable_library wavetank_portable EXCLUDE_FROM_ALL)
    set_target_properties(wavetank_portable_rdkafka PROPERTIES LIBRARY_OUTPUT_DIRECTORY portable BUILD_WITH_INSTALL_RPATH ON)
    wt_link_portably(wavetank_portable_rdkafka)
  endif()
endfunction()
