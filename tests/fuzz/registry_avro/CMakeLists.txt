wt_fuzz(registry_avro registry_avro_fuzz.cc DEPS registry)
