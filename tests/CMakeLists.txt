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

if(LINUX OR NOT CMAKE_CROSSCOMPILING)
  find_package(PkgConfig REQUIRED)
  pkg_check_modules(rdkafka IMPORTED_TARGET rdkafka)
endif()

add_library(wt_catch INTERFACE)
if(TARGET Catch2::Catch2WithMain)
  target_link_libraries(wt_catch INTERFACE Catch2::Catch2WithMain)
else()  # Catch2 2 has that library only as an option.
  add_library(wt_catch_main STATIC catch_main.cc)
  target_link_libraries(wt_catch_main PUBLIC Catch2::Catch2)
  target_link_libraries(wt_catch INTERFACE wt_catch_main)
endif()

# The sources of tests/unit that this system leaves out.
set(left_out "")
if(NOT WT_LINUX_FEATURES)
  list(APPEND left_out process/ test_command/ ".*_linux_test"
       "search/(campaign_oracle|false_passes|options|resources)_test")
endif()
if(NOT LINUX)
  list(APPEND left_out cli/program_test replay/fuzzer/workers_test)  # They use /proc and seccomp.
endif()
if(WIN32)
  list(APPEND left_out ".*_posix_test")
endif()

if(TARGET rapidcheck)
  wt_tests(property TIMEOUT 900 LABELS no-program FOLDERS ${WT_PROPERTY} DEPS embed echo LINK rapidcheck protobuf::libprotobuf
           $<TARGET_NAME_IF_EXISTS:protobuf_types>)
else()
  include(WavetankHints)
  wt_install_hint(hint rapidcheck)
  message(WARNING "The property tests are left out, because RapidCheck is not installed:\n  ${hint}\n")
endif()
wt_tests(unit TIMEOUT 900 FOLDERS ${WT_UNIT} EXCEPT ${left_out} DEPS tools echo
         LINK $<TARGET_NAME_IF_EXISTS:rapidcheck> $<TARGET_NAME_IF_EXISTS:PkgConfig::rdkafka> $<TARGET_NAME_IF_EXISTS:protobuf_types>)
set_target_properties(unit_tests PROPERTIES LINK_DEPENDS $<TARGET_FILE:wavetank>)  # some cases run it
target_compile_definitions(unit_tests PRIVATE WT_HAS_LINUX_FEATURES=$<BOOL:${WT_LINUX_FEATURES}>)
if(WT_LINUX_FEATURES AND TEST unit.host.gateway)
  file(GLOB tags unit/host/gateway/*.cc)
  list(TRANSFORM tags REPLACE "^.*/(.*)[.]cc$" "[#\\1]")
  list(JOIN tags , tags)
  wt_catch_test(unit.host.gateway.asio "unit;quick" 900 unit_tests --filenames-as-tags "${tags}")
  set_tests_properties(unit.host.gateway.asio PROPERTIES ENVIRONMENT WT_POLLER=asio)
endif()
# With -Og g++ 12 mistrusts <regex> (GCC bug 105562).
target_compile_options(unit_tests PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

if(NOT WIN32)  # Its runner uses the sockets and processes of POSIX.
  add_subdirectory(conformance)
endif()
add_subdirectory(scenario)
if(WIN32 AND WT_LIBRARY_SOURCES)
  add_subdirectory(wine)
endif()
if(NOT WT_ALL_TESTS OR NOT WT_LINUX_FEATURES)
  return()
endif()

add_library(wt_corpus_main OBJECT fuzz/corpus_main.cc)
wt_precompile(wt_corpus_main)
target_link_libraries(wt_corpus_main PRIVATE absl::status absl::statusor)
wt_tier(fuzz)

# Every other folder with a CMakeLists.txt follows. The first has programs that others use.
file(GLOB folders RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */CMakeLists.txt search/*/CMakeLists.txt)
list(TRANSFORM folders REPLACE "/CMakeLists.txt" "")
list(REMOVE_ITEM folders conformance scenario search/process wine)
foreach(folder search/process ${folders})
  add_subdirectory(${folder})
endforeach()
