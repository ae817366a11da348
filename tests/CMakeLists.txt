# Adds every folder of a tier that has a CMakeLists.txt.
function(wt_tier tier)
  file(GLOB list_files CONFIGURE_DEPENDS ${tier}/*/CMakeLists.txt)
  foreach(list_file ${list_files})
    cmake_path(GET list_file PARENT_PATH folder)
    add_subdirectory(${folder})
  endforeach()
endfunction()

# A small simulation for those that need one behind a gateway or a journal.
add_library(wt_echo STATIC echo/echo.cc)
wt_precompile(wt_echo)
target_link_libraries(wt_echo PUBLIC wt_embed)

if(WT_BENCHES)
  find_package(benchmark REQUIRED)
  wt_tier(bench)
endif()
if(NOT WT_TESTS)
  return()
endif()
add_compile_options($<$<CONFIG:Release>:-Og>)  # What follows is no bench.

find_package(Catch2 2 REQUIRED)
find_package(Protobuf REQUIRED)
find_package(rapidcheck REQUIRED)
pkg_check_modules(rdkafka IMPORTED_TARGET rdkafka)

# All of Catch2 is in its main, which is compiled here only where the system has none.
add_library(wt_catch_main STATIC EXCLUDE_FROM_ALL catch_main.cc)
target_compile_options(wt_catch_main PRIVATE -fno-sanitize=all)
target_link_libraries(wt_catch_main PUBLIC Catch2::Catch2)
add_library(wt_catch INTERFACE)
target_include_directories(wt_catch INTERFACE catch)
target_link_libraries(wt_catch INTERFACE $<IF:$<TARGET_EXISTS:Catch2::Catch2WithMain>,Catch2::Catch2WithMain,wt_catch_main>)

wt_tests(property TIMEOUT 900 FOLDERS ${WT_PROPERTY} DEPS embed echo LINK rapidcheck protobuf::libprotobuf)
wt_tests(unit TIMEOUT 600 FOLDERS ${WT_UNIT} DEPS tools echo LINK rapidcheck $<TARGET_NAME_IF_EXISTS:PkgConfig::rdkafka>)
set_target_properties(unit_tests PROPERTIES LINK_DEPENDS $<TARGET_FILE:wavetank>)  # some cases run it
# With -Og g++ 12 mistrusts <regex> (GCC bug 105562).
target_compile_options(unit_tests PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

add_custom_target(corpora)  # The programs of the tests whose names begin with "fuzz.".
wt_tier(fuzz)
foreach(folder compat conformance consumer data readme docs interop explore parity rdkafka skip browser scenario defects)
  add_subdirectory(${folder})
endforeach()
if(NOT WT_SANITIZE)
  add_subdirectory(source)  # It checks the sources, so one build is enough.
endif()
