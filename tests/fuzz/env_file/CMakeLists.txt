wt_fuzz(env_file env_file_fuzz.cc DEPS embed)
