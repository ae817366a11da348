# What happened, for people: the story of a run, live or from a recording, and the pages that show it.
wt_library(report COLD DEPS embed journal cluster kafka_groups_consumer kafka_wire formats)
if(TARGET wt_report)
  include(pages/embed.cmake)
endif()
