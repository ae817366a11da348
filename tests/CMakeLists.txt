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

pkg_check_modules(rdkafka IMPORTED_TARGET rdkafka)

add_library(wt_catch INTERFACE)
if(TARGET Catch2::Catch2WithMain)
  target_link_libraries(wt_catch INTERFACE Catch2::Catch2WithMain)
else()  # Catch2 2 has that library only as an option.
  add_library(wt_catch_main STATIC catch_main.cc)
  target_link_libraries(wt_catch_main PUBLIC Catch2::Catch2)
  target_link_libraries(wt_catch INTERFACE wt_catch_main)
endif()

wt_tests(property TIMEOUT 900 LABELS no-program FOLDERS ${WT_PROPERTY} DEPS embed echo LINK rapidcheck protobuf::libprotobuf)
wt_tests(unit TIMEOUT 900 FOLDERS ${WT_UNIT} DEPS tools echo LINK rapidcheck $<TARGET_NAME_IF_EXISTS:PkgConfig::rdkafka>)
set_target_properties(unit_tests PROPERTIES LINK_DEPENDS $<TARGET_FILE:wavetank>)  # some cases run it
# With -Og g++ 12 mistrusts <regex> (GCC bug 105562).
target_compile_options(unit_tests PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

add_subdirectory(conformance)
add_subdirectory(scenario)
if(NOT WT_ALL_TESTS)
  return()
endif()

add_library(wt_corpus_main OBJECT fuzz/corpus_main.cc)
wt_precompile(wt_corpus_main)
target_link_libraries(wt_corpus_main PRIVATE absl::status absl::statusor)
wt_tier(fuzz)

# Every other folder with a CMakeLists.txt follows. The first two have programs that others use.
file(GLOB folders RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */CMakeLists.txt search/*/CMakeLists.txt)
list(TRANSFORM folders REPLACE "/CMakeLists.txt" "")
list(REMOVE_ITEM folders conformance scenario search/process rdkafka)
foreach(folder search/process rdkafka ${folders})
  add_subdirectory(${folder})
endforeach()
