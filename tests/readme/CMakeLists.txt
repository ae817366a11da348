# The C++ samples of the manual, which `./dev generate` copies from these sources. `./dev package --check` builds the
# first test once more against the installed library.
if(TARGET wt_embed AND TARGET PkgConfig::rdkafka)
  add_executable(readme_samples campaign_test.cc features_test.cc fencing_test.cc orders_test.cc)
  target_link_libraries(readme_samples PRIVATE wt_embed wt_catch PkgConfig::rdkafka)
  add_test(NAME readme.samples COMMAND readme_samples)
  set_tests_properties(readme.samples PROPERTIES LABELS "readme;pages;needs:readme_samples" TIMEOUT 900)
endif()
