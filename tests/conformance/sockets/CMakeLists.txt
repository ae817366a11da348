# Conformance rows over Wavetank's own sockets.
if(TARGET wt_embed)
  add_library(wt_conformance_sockets STATIC double_target.cc)
  target_precompile_headers(wt_conformance_sockets REUSE_FROM wt_pch_cluster)
  target_link_libraries(wt_conformance_sockets PUBLIC wt_conformance wt_embed)
endif()
