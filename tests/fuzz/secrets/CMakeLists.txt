wt_fuzz(secrets secrets_fuzz.cc DEPS session_core)
