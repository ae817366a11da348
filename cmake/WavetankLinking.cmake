# Finds out while configuring what can be linked. WT_LINKS_PORTABLE_PROGRAM and WT_LINKS_PORTABLE_LIBRARY say whether
# the system has the archives for the packages' program and library, which wt_link_portably links.
include_guard()
if(NOT WT_LINUX_FEATURES OR NOT WT_PROGRAM OR WT_SANITIZE OR WT_LIBRARY_SOURCES)
  set(WT_LINKS_PORTABLE_PROGRAM OFF)
  set(WT_LINKS_PORTABLE_LIBRARY OFF)
  return()
endif()

# wt_try_link(result [PORTABLY] [LIBRARY]): only a success is remembered, so that a package installed later counts.
function(wt_try_link result)
  if(${result})
    return()
  elseif(CMAKE_CROSSCOMPILING OR NOT PROJECT_IS_TOP_LEVEL)  # try_compile cannot see the libraries of a project.
    set(${result} ON PARENT_SCOPE)
    return()
  endif()
  set(libraries ${WT_RE2} absl::status OpenSSL::SSL OpenSSL::Crypto PkgConfig::lz4 PkgConfig::xxhash PkgConfig::zstd
                ${WT_SNAPPY} ZLIB::ZLIB Threads::Threads)
  get_directory_property(folders INCLUDE_DIRECTORIES)
  get_directory_property(options LINK_OPTIONS)
  set(flags -fPIC -w)
  set(launcher "")
  if(LIBRARY IN_LIST ARGN)
    list(APPEND options -shared -Wl,--no-undefined -Wl,--exclude-libs,ALL)
  else()
    list(APPEND libraries protobuf::libprotobuf)
    list(APPEND flags -DWT_WITH_PROTOBUF)
  endif()
  if(PORTABLY IN_LIST ARGN)
    set(launcher ${wt_portable_linker})
    list(APPEND libraries ${wt_static_dependencies})
  endif()
  try_compile(${result} SOURCES ${wavetank_SOURCE_DIR}/cmake/link_probe.cc
              CMAKE_FLAGS "-DINCLUDE_DIRECTORIES=${folders}" "-DCMAKE_CXX_LINKER_LAUNCHER=${launcher}"
              COMPILE_DEFINITIONS ${flags} LINK_OPTIONS ${options} LINK_LIBRARIES ${libraries} OUTPUT_VARIABLE output)
  if(${result})
    return()
  elseif(NOT launcher)
    message(FATAL_ERROR "${output}\nThe libraries were found, but a small program does not link with them. They must fit "
                        "the compiler and each other, as those of one distribution or of environment.yml do.")
  endif()
  file(WRITE ${wavetank_BINARY_DIR}/${result}.log "${output}")
  message(STATUS "Linking the system's archives fails: see ${wavetank_BINARY_DIR}/${result}.log")
endfunction()

function(wt_link_portably target)
  list(JOIN wt_portable_linker " " launcher)
  set_property(TARGET ${target} PROPERTY RULE_LAUNCH_LINK "${launcher}")
  set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS ${wavetank_SOURCE_DIR}/packages/making/link_portable.py)
  target_link_libraries(${target} PRIVATE ${wt_static_dependencies})
endfunction()

wt_try_link(WT_LINKS)

find_package(Python3 COMPONENTS Interpreter QUIET)
list(GET WT_RE2 0 re2_archive)
cmake_path(REPLACE_FILENAME re2_archive libre2.a)
if(Python3_FOUND AND EXISTS ${re2_archive})
  set(wt_portable_linker ${Python3_EXECUTABLE} -B ${wavetank_SOURCE_DIR}/packages/making/link_portable.py)
  # Unlike a shared library, an archive does not bring its own dependencies.
  pkg_check_modules(wt_crypto QUIET libcrypto)
  set(wt_static_dependencies ${wt_crypto_STATIC_LIBRARIES})
  list(REMOVE_ITEM wt_static_dependencies crypto dl m pthread rt)
  wt_try_link(WT_LINKS_PORTABLE_PROGRAM PORTABLY)
  if(NOT SKBUILD)
    wt_try_link(WT_LINKS_PORTABLE_LIBRARY PORTABLY LIBRARY)
  endif()
endif()
