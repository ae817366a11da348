wt_bench(stream stream_bench.cc DEPS broker)
