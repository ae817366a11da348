// `client pool|buffer faulty|correct` writes an invoice for each order. Any error ends it.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	client *kgo.Client
	faulty = os.Args[2] == "faulty"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func bill(order *kgo.Record) {
	must(client.ProduceSync(context.Background(), &kgo.Record{Topic: "invoices", Value: order.Value}).FirstErr())
}

// Each faulty worker commits its own order, also past a slower one.
func pool(orders []*kgo.Record) {
	var workers sync.WaitGroup
	for _, order := range orders {
		workers.Add(1)
		go func() {
			defer workers.Done()
			must(os.WriteFile("receipt-"+string(order.Value), order.Value, 0o600))
			bill(order)
			if faulty {
				must(client.CommitRecords(context.Background(), order))
			}
		}()
	}
	workers.Wait()
}

// The faulty one drops its buffer when it shuts down.
func buffer(running context.Context, orders []*kgo.Record) {
	select {
	case <-time.After(time.Second):
	case <-running.Done():
		if faulty {
			return
		}
	}
	for _, order := range orders {
		bill(order)
	}
}

func main() {
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var err error
	client, err = kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.SessionTimeout(10*time.Second))
	must(err)
	defer client.Close()
	for running.Err() == nil {
		orders := client.PollFetches(running).Records()
		if os.Args[1] == "pool" {
			pool(orders)
		} else {
			buffer(running, orders)
		}
		must(client.CommitRecords(context.Background(), orders...))
	}
}
