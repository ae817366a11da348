# Rows recorded from real brokers, what plays them, and its own tests.
set_source_files_properties(pulsar/commands.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # It includes Protobuf.
wt_library(conformance FOLDERS runner pulsar sim sockets EXCEPT runner/cli DEPS embed LINK protobuf::libprotobuf)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS pulsar/commands.proto)
set(descriptors ${CMAKE_CURRENT_BINARY_DIR}/commands.pb)
execute_process(COMMAND ${WT_PROTOC} --proto_path=${CMAKE_CURRENT_SOURCE_DIR}/pulsar
                        --descriptor_set_out=${descriptors} commands.proto COMMAND_ERROR_IS_FATAL ANY)
target_compile_definitions(wt_conformance PRIVATE WT_PULSAR_COMMANDS="${descriptors}")
wt_tests(conformance TIMEOUT 300 FOLDERS self DEPS conformance)

add_executable(conformance runner/cli/main.cc)
wt_precompile(conformance cluster)
target_link_libraries(conformance PRIVATE wt_conformance CLI11::CLI11)
target_compile_definitions(conformance PRIVATE WT_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

add_test(NAME conformance.rows COMMAND conformance --check)
set_tests_properties(conformance.rows PROPERTIES LABELS "conformance;needs:conformance" TIMEOUT 300)
foreach(where simulation sockets)
  add_test(NAME conformance.${where} COMMAND conformance --against ${where})
  set_tests_properties(conformance.${where} PROPERTIES LABELS "conformance;needs:conformance" TIMEOUT 900)
  add_test(NAME conformance.pulsar_${where} COMMAND conformance --pulsar --against ${where})
  set_tests_properties(conformance.pulsar_${where} PROPERTIES LABELS "conformance;needs:conformance" TIMEOUT 300)
endforeach()
add_test(NAME conformance.replicated COMMAND conformance --replicated)
set_tests_properties(conformance.replicated PROPERTIES LABELS "conformance;needs:conformance" TIMEOUT 900)
# Wavetank over sockets beside the simulation: no difference, whatever is asked.
add_test(NAME conformance.random COMMAND conformance --against sockets --random 100)
set_tests_properties(conformance.random PROPERTIES LABELS "conformance;needs:conformance" TIMEOUT 300)
add_test(NAME conformance.obsolete_entry COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/obsolete_entry_test.sh $<TARGET_FILE:conformance>)
set_tests_properties(conformance.obsolete_entry PROPERTIES LABELS "conformance;needs:conformance" TIMEOUT 300)
wt_label(quick conformance.rows conformance.simulation conformance.pulsar_simulation conformance.obsolete_entry)
# Over sockets, the rows wait in real time.
wt_label(merge conformance.sockets conformance.pulsar_sockets conformance.replicated)
wt_label(sweeps conformance.random)

add_executable(conformance_codec sequences/codec.cc)
wt_precompile(conformance_codec cluster)
target_link_libraries(conformance_codec PRIVATE wt_conformance)
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND)
  add_test(NAME conformance.sequences COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/sequences/test_compare.py)
  set_tests_properties(conformance.sequences PROPERTIES LABELS "conformance;merge;needs:conformance_codec" TIMEOUT 600
                       ENVIRONMENT "WT_BUILD_DIR=${CMAKE_BINARY_DIR}")
endif()
