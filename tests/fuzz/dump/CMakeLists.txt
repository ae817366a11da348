wt_fuzz(dump dump_fuzz.cc DEPS cluster)
