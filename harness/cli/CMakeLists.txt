# The `wavetank` program.
find_package(CLI11 REQUIRED)
wt_library(cli COLD DEPS report embed control scenario campaign kafka_wire LINK CLI11::CLI11)
if(TARGET wt_cli)
  target_compile_definitions(wt_cli PRIVATE WT_VERSION="${PROJECT_VERSION}")
  add_executable(wavetank program/main.cc)
  target_precompile_headers(wavetank REUSE_FROM wt_pch_cluster)
  target_link_libraries(wavetank PRIVATE wt_cli)
  wt_install_program(wavetank)

  # The same program for other machines: it needs the C library and nothing else. `./dev package` asks for it.
  if(NOT WT_SANITIZE)
    add_executable(wavetank_portable EXCLUDE_FROM_ALL program/main.cc program/portable/stand_ins.cc)
    target_precompile_headers(wavetank_portable REUSE_FROM wt_pch_cluster)
    target_link_libraries(wavetank_portable PRIVATE wt_cli)
    find_package(Python3 COMPONENTS Interpreter REQUIRED)
    set_target_properties(wavetank_portable PROPERTIES
      RULE_LAUNCH_LINK "${Python3_EXECUTABLE} -B ${CMAKE_SOURCE_DIR}/cmake/link_portable.py"
      LINK_DEPENDS ${CMAKE_SOURCE_DIR}/cmake/link_portable.py)
  endif()
endif()
