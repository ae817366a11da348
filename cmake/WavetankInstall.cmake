# Installing the public library: wt_install_public makes
# find_package(wavetank CONFIG) work for users; wt_install_program adds the command-line program.
include_guard()
if(PROJECT_IS_TOP_LEVEL)
  include(GNUInstallDirs)
else()  # That module writes to the cache, and so would move the files of the including project too.
  foreach(folder BIN LIB INCLUDE)
    if(NOT DEFINED CMAKE_INSTALL_${folder}DIR)
      string(TOLOWER ${folder} CMAKE_INSTALL_${folder}DIR)
    endif()
    cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_${folder}DIR BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}"
               OUTPUT_VARIABLE CMAKE_INSTALL_FULL_${folder}DIR)
  endforeach()
endif()
include(CMakePackageConfigHelpers)

set(WT_PACKAGE_DIR ${CMAKE_INSTALL_LIBDIR}/cmake/wavetank)

# wt_install_pkg_config(name description component [EXCLUDE_FROM_ALL]): the file <name>.pc for lib<name>.so.
function(wt_install_pkg_config name description component)
  file(RELATIVE_PATH include_from_lib ${CMAKE_INSTALL_FULL_LIBDIR} ${CMAKE_INSTALL_FULL_INCLUDEDIR})
  set(file ${wavetank_BINARY_DIR}/package/${component}/${name}.pc)
  configure_file(${wavetank_SOURCE_DIR}/cmake/wavetank.pc.in ${file} @ONLY)
  install(FILES ${file} DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT ${component} ${ARGN})
endfunction()

# wt_c_filter(name target [EXCLUDE_FROM_ALL]): a shared library beside `target` that offers the C interface under a soname
# of its own. It is an ELF filter: its functions serve only the linker, and the loader takes them from `target`.
function(wt_c_filter name target)
  set(header ${wavetank_SOURCE_DIR}/include/wavetank/wavetank.h)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${header})
  file(STRINGS ${header} declarations REGEX "^WT_API ")
  string(REGEX MATCHALL "wt_[a-z0-9_]+\\(" functions "${declarations}")
  set(text "")
  foreach(function ${functions})
    string(APPEND text "__attribute__((visibility(\"default\"))) void ${function}void) { __builtin_trap(); }\n")
  endforeach()
  set(source ${wavetank_BINARY_DIR}/package/c_functions.c)
  file(CONFIGURE OUTPUT ${source} CONTENT "${text}")

  add_library(${name} SHARED ${ARGN} ${source})
  add_dependencies(${name} ${target})
  get_target_property(soversion ${target} SOVERSION)
  target_link_options(${name} PRIVATE LINKER:--filter=libwavetank.so.${soversion})
  set_target_properties(${name} PROPERTIES INSTALL_RPATH "$ORIGIN" BUILD_WITH_INSTALL_RPATH ON)
  get_target_property(folder ${target} LIBRARY_OUTPUT_DIRECTORY)
  if(folder)
    set_target_properties(${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${folder})
  endif()
endfunction()

# wt_install_c_library(target component [EXCLUDE_FROM_ALL]): libwavetank-c.so.1, which is the target <target>_c and is
# exported as wavetank::c. The target <component>_libraries builds it, and `target` with it.
function(wt_install_c_library target component)
  set(part COMPONENT ${component} ${ARGN})
  if(NOT LINUX)  # Only ELF has filters, so wavetank::c is another name for the library.
    add_library(${target}_c INTERFACE)
    set_target_properties(${target}_c PROPERTIES EXPORT_NAME c)
    target_link_libraries(${target}_c INTERFACE ${target})
    if(WT_INSTALL)
      install(TARGETS ${target}_c EXPORT ${component}Targets)
    endif()
    return()
  endif()
  wt_c_filter(${target}_c ${target} ${ARGN})
  set_target_properties(${target}_c PROPERTIES OUTPUT_NAME wavetank-c EXPORT_NAME c SOVERSION 1)
  target_include_directories(${target}_c INTERFACE
    $<BUILD_INTERFACE:${wavetank_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
  add_custom_target(${component}_libraries)
  add_dependencies(${component}_libraries ${target}_c)
  if(NOT WT_INSTALL)
    return()
  endif()
  install(TARGETS ${target}_c EXPORT ${component}Targets LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} ${part})
  wt_install_pkg_config(wavetank-c "The C interface of Wavetank" ${component} ${ARGN})
endfunction()

# wt_install_public(target component [EXCLUDE_FROM_ALL]): `target` is a shared library. It becomes libwavetank.so,
# exported as wavetank::wavetank, with only the symbols of cmake/wavetank.map, and is installed with the headers of
# include/wavetank, the C library and the package files.
function(wt_install_public target component)
  set(map ${wavetank_SOURCE_DIR}/cmake/wavetank.map)
  # A minor version may change the layout of public structs, so the soname carries it (docs/reference/systems.md).
  set_target_properties(${target} PROPERTIES
    OUTPUT_NAME wavetank EXPORT_NAME wavetank
    VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}
    LINK_DEPENDS ${map})
  if(LINUX)
    target_link_options(${target} PRIVATE -Wl,--version-script=${map} -Wl,--exclude-libs,ALL)
    target_sources(${target} PRIVATE ${wavetank_SOURCE_DIR}/harness/embed/api/static_guards.c)
    target_link_options(${target} PRIVATE
      LINKER:--wrap=__cxa_guard_acquire,--wrap=__cxa_guard_release,--wrap=__cxa_guard_abort)
  elseif(APPLE)
    target_link_options(${target} PRIVATE LINKER:-exported_symbols_list,${wavetank_SOURCE_DIR}/cmake/wavetank.exports)
  endif()
  # --no-undefined is not for sanitizers, whose runtime lives in the program. A user's project may have any on.
  if(LINUX AND PROJECT_IS_TOP_LEVEL AND NOT WT_SANITIZE)
    target_link_options(${target} PRIVATE -Wl,--no-undefined)
  endif()
  target_include_directories(${target} PUBLIC
    $<BUILD_INTERFACE:${wavetank_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
  target_compile_features(${target} INTERFACE cxx_std_17)
  wt_install_c_library(${target} ${component} ${ARGN})
  if(NOT WT_INSTALL)
    return()
  endif()

  set(part COMPONENT ${component} ${ARGN})
  set(config ${wavetank_BINARY_DIR}/package/${component}/wavetankConfig)
  install(TARGETS ${target} EXPORT ${component}Targets LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} ${part}
          ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} ${part} RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} ${part})
  install(DIRECTORY ${wavetank_SOURCE_DIR}/include/wavetank DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} ${part}
          FILES_MATCHING PATTERN "*.h")
  wt_install_pkg_config(wavetank "${PROJECT_DESCRIPTION}" ${component} ${ARGN})
  install(EXPORT ${component}Targets NAMESPACE wavetank:: DESTINATION ${WT_PACKAGE_DIR} ${part})
  configure_package_config_file(${wavetank_SOURCE_DIR}/cmake/wavetankConfig.cmake.in ${config}.cmake
    INSTALL_DESTINATION ${WT_PACKAGE_DIR} PATH_VARS CMAKE_INSTALL_BINDIR)
  # Most programs need only a new build for a later release, so the package does not refuse one.
  write_basic_package_version_file(${config}Version.cmake VERSION ${PROJECT_VERSION} COMPATIBILITY AnyNewerVersion)
  install(FILES ${config}.cmake ${config}Version.cmake ${wavetank_SOURCE_DIR}/cmake/scheduler.cc
          DESTINATION ${WT_PACKAGE_DIR} ${part})
endfunction()

# wt_install_program(target): the command-line program (component "wavetank_program").
function(wt_install_program target)
  if(WT_INSTALL)
    install(TARGETS ${target} RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT wavetank_program)
  endif()
endfunction()

# wt_install_in_wheel(target): the program at its place in the Python package, for `pip install` from the sources.
function(wt_install_in_wheel target)
  add_custom_target(wavetank_wheel DEPENDS ${target})
  install(PROGRAMS $<TARGET_FILE:${target}> DESTINATION wavetank/bin RENAME wavetank COMPONENT wavetank_wheel)
endfunction()
