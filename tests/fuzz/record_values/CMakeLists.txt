wt_fuzz(record_values record_values_fuzz.cc DEPS pulsar)
