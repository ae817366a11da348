// For the linter. install.py builds each service in a module of its own, with the versions of pairs.py.
module services

go 1.27

require (
	github.com/IBM/sarama v1.47.0
	github.com/Shopify/sarama v1.38.0
	github.com/apache/pulsar-client-go v0.13.0
	github.com/lovoo/goka v1.1.1
	github.com/segmentio/kafka-go v0.4.28
	github.com/twmb/franz-go v1.20.7
)
