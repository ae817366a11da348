wt_fuzz(registry registry_fuzz.cc DEPS registry)
