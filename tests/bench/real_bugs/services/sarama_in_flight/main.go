package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

type billing struct{ producer sarama.AsyncProducer }

func (billing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (billing) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (b billing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		b.producer.Input() <- &sarama.ProducerMessage{Topic: "invoices", Key: sarama.ByteEncoder(order.Key),
			Value: sarama.ByteEncoder(order.Value), Metadata: func() { session.MarkMessage(order, "") }}
	}
	return nil
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	config := sarama.NewConfig()
	config.ClientID = "billing"
	config.Version = sarama.V2_8_0_0
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.Retention = 24 * time.Hour // Without it, this sarama sends OffsetCommit v1, which Kafka 4 lacks.
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	producer, err := sarama.NewAsyncProducer(brokers, config)
	must(err)
	go func() {
		for {
			select {
			case sent := <-producer.Successes():
				sent.Metadata.(func())()
			case err := <-producer.Errors():
				log.Fatal(err)
			}
		}
	}()
	group, err := sarama.NewConsumerGroup(brokers, "billing", config)
	must(err)
	for {
		must(group.Consume(context.Background(), []string{"orders"}, billing{producer}))
	}
}
