package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	orders := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders", MinBytes: 1, MaxBytes: 1 << 20,
		Dialer: &kafka.Dialer{ClientID: "billing", Timeout: 10 * time.Second}})
	invoices := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "invoices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll,
		BatchTimeout: 10 * time.Millisecond, Transport: &kafka.Transport{ClientID: "billing"}}
	for {
		order, err := orders.FetchMessage(ctx)
		must(err)
		must(invoices.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value}))
		must(orders.CommitMessages(ctx, order))
	}
}
