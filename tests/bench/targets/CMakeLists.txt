# `bench_targets` is main.py as a program. It uses the tools of the other benches.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND AND TARGET raw_loader AND TARGET wavetank_portable)
  set(WT_BENCH_BIN ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  configure_file(bench_targets.in ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/bench_targets @ONLY
                 FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  # The programs of packages/making/training.py. tests/search/process adds its own to both targets.
  add_custom_target(training_programs DEPENDS wavetank_portable raw_loader pulsar_loader rdk_loader group_loader)
  add_custom_target(bench_targets DEPENDS epoll_limit mock_server)
  add_dependencies(bench_targets training_programs)
endif()
