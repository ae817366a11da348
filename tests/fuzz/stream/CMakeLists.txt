wt_fuzz(stream_storage stream_storage_fuzz.cc DEPS broker)

# Rewrites tests/fuzz/corpus/stream_storage: make_stream_corpus <that folder>.
add_executable(make_stream_corpus EXCLUDE_FROM_ALL make_corpus.cc)
target_link_libraries(make_stream_corpus PRIVATE wt_broker)
