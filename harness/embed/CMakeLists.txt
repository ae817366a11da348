# The library that people embed: a cluster behind real sockets, and libwavetank.so.
wt_library(embed COLD DEPS cluster gateway journal kafka_handlers kafka_profiles kafka_wire kafka_wire_json controller)
if(TARGET wt_embed)
  target_include_directories(wt_embed PUBLIC ${CMAKE_SOURCE_DIR}/include)
  # Its objects and not its archive: what comes from archives is hidden (--exclude-libs).
  add_library(wavetank_shared SHARED $<TARGET_OBJECTS:wt_embed>)
  set_target_properties(wavetank_shared PROPERTIES LINKER_LANGUAGE CXX)
  target_link_libraries(wavetank_shared PRIVATE wt_embed)
  wt_install_public(wavetank_shared)
endif()
