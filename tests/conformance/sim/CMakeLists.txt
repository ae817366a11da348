# Conformance rows inside the simulation.
add_library(wt_conformance_sim STATIC sim_target.cc)
target_precompile_headers(wt_conformance_sim REUSE_FROM wt_pch_cluster)
target_link_libraries(wt_conformance_sim PUBLIC wt_conformance wt_cluster)
