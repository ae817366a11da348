module client

go 1.27

require (
	github.com/apache/pulsar-client-go v0.19.0
)
