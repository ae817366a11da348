# Adds every folder of the named tiers that has a CMakeLists.txt.
macro(wt_tiers)
  foreach(tier ${ARGN})
    file(GLOB folders CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${tier}/*/CMakeLists.txt)
    foreach(list_file ${folders})
      get_filename_component(folder ${list_file} DIRECTORY)
      get_filename_component(folder_name ${folder} NAME)
      if("${tier}" STREQUAL "unit" AND WT_UNIT AND NOT folder_name IN_LIST WT_UNIT)
        continue()
      endif()
      add_subdirectory(${folder})
    endforeach()
  endforeach()
endmacro()

if(WT_BENCHES)
  find_package(benchmark REQUIRED)
  wt_tiers(bench)
endif()

if(WT_TESTS)
  if(CMAKE_BUILD_TYPE STREQUAL "Dev")
    # Tests themselves need no speed: half the processor time for a build from nothing.
    add_compile_options(-Og)
  endif()
  find_package(Catch2 2 REQUIRED)
  find_package(rapidcheck REQUIRED)

  # Catch2's main, compiled once, and never under sanitizers: all of Catch2 is in it, and nothing of ours.
  add_library(wt_catch_main STATIC catch_main.cc)
  if(WT_SANITIZE)
    target_compile_options(wt_catch_main PRIVATE -fno-sanitize=all)
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      include_directories(BEFORE ${CMAKE_CURRENT_SOURCE_DIR}/sanitized)
    endif()
  endif()
  target_link_libraries(wt_catch_main PUBLIC Catch2::Catch2)

  wt_tiers(unit property conformance fuzz)
  wt_subdirectories(consumer readme interop browser scenario defects)
  if(NOT WT_SANITIZE)
    wt_subdirectories(source)  # nothing in it runs what was built
  endif()
endif()
