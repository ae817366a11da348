module shop

go 1.27

require (
	github.com/apache/pulsar-client-go v0.19.0
	github.com/twmb/franz-go v1.22.3
	wavetank v0.0.0
)
