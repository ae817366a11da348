module client

go 1.27

require (
	github.com/IBM/sarama v1.61.1
)
