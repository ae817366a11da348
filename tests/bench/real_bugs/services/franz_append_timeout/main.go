package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func send(client *kgo.Client, topic string, order *kgo.Record) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return client.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: order.Key, Value: order.Value}).FirstErr()
}

func main() {
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ClientID("billing"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll())
	must(err)
	for {
		orders := client.PollFetches(ctx)
		orders.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		orders.EachRecord(func(order *kgo.Record) {
			if err := send(client, "invoices", order); err != nil {
				log.Print(err)
				must(send(client, "orders-dlq", order))
			}
		})
		must(client.CommitUncommittedOffsets(ctx))
		client.AllowRebalance()
	}
}
