wt_fuzz(kafka_sasl kafka_sasl_fuzz.cc DEPS kafka)
