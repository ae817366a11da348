# Every story in scenarios/, and searches of a fixed size that must find nothing.
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME scenario.all COMMAND wavetank run ${CMAKE_SOURCE_DIR}/scenarios)
# Under sanitizers, which take three times as long, a part of them is enough to see how memory is treated.
set(part 0/1)
if(WT_SANITIZE)
  set(part 0/3)
endif()
set(search wavetank fuzz --shard ${part} --out ${CMAKE_CURRENT_BINARY_DIR}/found)
add_test(NAME scenario.sweep COMMAND ${search} --sweep --passes 1)
add_test(NAME scenario.seeds COMMAND ${search} --seeds 200 --first 1100)
set_tests_properties(scenario.all scenario.sweep scenario.seeds PROPERTIES LABELS scenario TIMEOUT 900)
add_test(NAME scenario.replicated_seeds COMMAND ${search} --seeds 100 --log-kind replicated)
set_tests_properties(scenario.replicated_seeds PROPERTIES LABELS scenario TIMEOUT 900)
wt_label(quick scenario.all)
wt_label(merge scenario.seeds scenario.replicated_seeds)
wt_label(sweeps scenario.sweep)
# Exit code 77: there is no kcat here.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND AND NOT WIN32)
  add_test(NAME scenario.profiles COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/all_profiles.py
                                          $<TARGET_FILE:wavetank> ${CMAKE_SOURCE_DIR}/scenarios)
  set_tests_properties(scenario.profiles PROPERTIES LABELS scenario TIMEOUT 900)
  add_test(NAME scenario.replicated COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/on_replicated_log.py
                                            $<TARGET_FILE:wavetank> ${CMAKE_SOURCE_DIR}/scenarios)
  set_tests_properties(scenario.replicated PROPERTIES LABELS scenario TIMEOUT 900)
  add_test(NAME scenario.result_files
           COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_result_files.py $<TARGET_FILE:wavetank>)
  set_tests_properties(scenario.result_files PROPERTIES LABELS scenario TIMEOUT 300)
  add_test(NAME scenario.diagnoses
           COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_diagnoses.py $<TARGET_FILE:wavetank>)
  set_tests_properties(scenario.diagnoses PROPERTIES LABELS scenario TIMEOUT 300)
  add_test(NAME scenario.vocabulary
           COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_vocabulary.py $<TARGET_FILE:wavetank>)
  set_tests_properties(scenario.vocabulary PROPERTIES LABELS scenario TIMEOUT 300)
  add_test(NAME scenario.with_clients
           COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/with_clients/test_with_clients.py
                   $<TARGET_FILE:wavetank>)
  set_tests_properties(scenario.with_clients PROPERTIES LABELS scenario TIMEOUT 600 SKIP_RETURN_CODE 77)
  wt_label(quick scenario.result_files scenario.diagnoses scenario.vocabulary scenario.with_clients)
  wt_label(sweeps scenario.profiles scenario.replicated)
endif()
