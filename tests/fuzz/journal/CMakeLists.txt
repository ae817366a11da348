wt_fuzz(journal journal_fuzz.cc DEPS echo)
