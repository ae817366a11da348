wt_bench(formats formats_bench.cc DEPS core)
