wt_fuzz(pulsar_schemas pulsar_schemas_fuzz.cc DEPS pulsar)
