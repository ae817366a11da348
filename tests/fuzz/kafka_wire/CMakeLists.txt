wt_fuzz(kafka_wire kafka_wire_fuzz.cc DEPS kafka)
