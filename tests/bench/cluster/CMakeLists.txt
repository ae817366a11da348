wt_bench(cluster cluster_bench.cc DEPS cluster)
