wt_fuzz(json_schema json_schema_fuzz.cc DEPS registry)
