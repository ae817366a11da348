wt_fuzz(record_batch record_batch_fuzz.cc DEPS core)
wt_fuzz(compression compression_fuzz.cc DEPS core)
wt_fuzz(entry entry_fuzz.cc DEPS core)

# Rewrites tests/fuzz/corpus/{record_batch,compression,entry}: make_formats_corpus <tests/fuzz/corpus>.
add_executable(make_formats_corpus EXCLUDE_FROM_ALL make_corpus.cc)
target_link_libraries(make_formats_corpus PRIVATE wt_core)
