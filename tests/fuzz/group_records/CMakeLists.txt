wt_fuzz(group_records group_records_fuzz.cc DEPS kafka)
