// Copies each message of `in` to `out` in upper case, exactly once, until it is killed.
package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"
	"github.com/apache/pulsar-client-go/pulsar/log"
)

const timeout = 2 * time.Second

func transform(client pulsar.Client, producer pulsar.Producer, consumer pulsar.Consumer, message pulsar.Message) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	transaction, err := client.NewTransaction(timeout)
	if err != nil {
		return err
	}
	output := &pulsar.ProducerMessage{Payload: bytes.ToUpper(message.Payload()), Transaction: transaction}
	if _, err := producer.Send(ctx, output); err != nil {
		return err
	}
	if err := consumer.AckWithTxn(message, transaction); err != nil {
		return err
	}
	return transaction.Commit(ctx)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	client := must(pulsar.NewClient(pulsar.ClientOptions{
		URL: os.Args[1], EnableTransaction: true, OperationTimeout: 2 * timeout, Logger: log.DefaultNopLogger(),
	}))
	producer := must(client.CreateProducer(pulsar.ProducerOptions{Topic: "out", DisableBatching: true}))
	consumer := must(client.Subscribe(pulsar.ConsumerOptions{
		Topic: "in", SubscriptionName: "transform", Type: pulsar.Shared, AckWithResponse: true,
		SubscriptionInitialPosition: pulsar.SubscriptionPositionEarliest, NackRedeliveryDelay: 200 * time.Millisecond,
	}))
	for {
		message := must(consumer.Receive(context.Background()))
		if err := transform(client, producer, consumer, message); err != nil {
			// The transaction times out, unless it has been committed. Only in the first case does the message return.
			fmt.Println("failed:", err)
			consumer.Nack(message)
		}
	}
}
