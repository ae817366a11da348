# The program that runs conformance rows, and the library behind it.
wt_library(conformance DEPS kafka_wire_json kafka_groups_classic kafka_groups_consumer kafka_transactions kafka_sasl formats LINK ZLIB::ZLIB)

add_executable(conformance cli/main.cc)
wt_precompile(conformance cluster)
target_link_libraries(conformance PRIVATE wt_conformance wt_conformance_pulsar wt_conformance_sim wt_conformance_sockets)
target_compile_definitions(conformance PRIVATE WT_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

add_test(NAME conformance.rows COMMAND conformance --check)
set_tests_properties(conformance.rows PROPERTIES LABELS conformance TIMEOUT 60)
foreach(where simulation sockets)
  add_test(NAME conformance.${where} COMMAND conformance --against ${where})
  set_tests_properties(conformance.${where} PROPERTIES LABELS conformance TIMEOUT 900)
  add_test(NAME conformance.pulsar_${where} COMMAND conformance --pulsar --against ${where})
  set_tests_properties(conformance.pulsar_${where} PROPERTIES LABELS conformance TIMEOUT 300)
endforeach()
# Wavetank over sockets beside the simulation: no difference, whatever is asked.
add_test(NAME conformance.random COMMAND conformance --against sockets --random 100)
set_tests_properties(conformance.random PROPERTIES LABELS conformance TIMEOUT 300)
