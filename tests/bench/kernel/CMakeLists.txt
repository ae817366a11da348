wt_bench(kernel kernel_bench.cc DEPS core)
