wt_fuzz(raw_steps raw_steps_fuzz.cc DEPS tools)
