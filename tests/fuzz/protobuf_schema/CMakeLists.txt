wt_fuzz(protobuf_schema protobuf_schema_fuzz.cc DEPS registry)
