wt_bench(gateway gateway_bench.cc DEPS echo LINK Threads::Threads)
