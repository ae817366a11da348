# `bench_targets` is main.py as a program. It uses the tools of the other benches.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND AND TARGET raw_loader AND TARGET wavetank)
  set(WT_BENCH_BIN ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  configure_file(bench_targets.in ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/bench_targets @ONLY
                 FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  add_custom_target(bench_targets DEPENDS wavetank raw_loader epoll_limit rdk_loader mock_server)
  if(TARGET wavetank_portable)
    add_dependencies(bench_targets wavetank_portable)
  endif()
endif()
