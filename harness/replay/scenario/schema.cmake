# Scenario files. The schema is part of the program, as text and as protoc reads it, so that it explains itself.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/scenario.proto)
set(descriptors ${CMAKE_CURRENT_BINARY_DIR}/scenario.pb)
execute_process(COMMAND ${WT_PROTOC} --proto_path=${CMAKE_CURRENT_LIST_DIR}
                        --descriptor_set_out=${descriptors} scenario.proto COMMAND_ERROR_IS_FATAL ANY)
file(READ ${descriptors} WT_SCENARIO_DESCRIPTORS HEX)
string(REGEX REPLACE "(..)" "\\\\x\\1" WT_SCENARIO_DESCRIPTORS "${WT_SCENARIO_DESCRIPTORS}")
file(READ ${CMAKE_CURRENT_LIST_DIR}/scenario.proto WT_SCENARIO_PROTO)
configure_file(${CMAKE_CURRENT_LIST_DIR}/schema_text.cc.in ${CMAKE_CURRENT_BINARY_DIR}/schema_text.cc @ONLY)
target_sources(wt_tools PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/schema_text.cc)
