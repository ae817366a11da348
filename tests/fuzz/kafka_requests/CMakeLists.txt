add_executable(hammer_kafka_requests crowd.cc hammer.cc main.cc messages.cc)
wt_unity_build(hammer_kafka_requests)
wt_precompile(hammer_kafka_requests cluster)
target_link_libraries(hammer_kafka_requests PRIVATE wt_cluster)
# Long: hammer_kafka_requests --runs 1000000 --first 1000
add_test(NAME fuzz.kafka_requests COMMAND hammer_kafka_requests --runs 60)
add_test(NAME fuzz.kafka_requests.crowd COMMAND hammer_kafka_requests --crowd 20000)
set_tests_properties(fuzz.kafka_requests fuzz.kafka_requests.crowd PROPERTIES TIMEOUT 900
                     LABELS "fuzz;sweeps;no-program;needs:hammer_kafka_requests")
