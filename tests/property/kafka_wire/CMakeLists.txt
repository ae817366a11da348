wt_test(property kafka_wire DEPS kernel kafka_wire kafka_wire_json RAPIDCHECK)
