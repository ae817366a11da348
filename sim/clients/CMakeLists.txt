# Small clients that run inside the simulation.
wt_library(clients DEPS kafka_wire pulsar_wire controller network formats kernel)
