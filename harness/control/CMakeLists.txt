# The HTTP control API.
wt_library(control COLD DEPS report embed LINK Threads::Threads)
