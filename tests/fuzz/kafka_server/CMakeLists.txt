wt_fuzz(kafka_server kafka_server_fuzz.cc DEPS cluster)
