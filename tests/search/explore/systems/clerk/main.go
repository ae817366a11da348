// Command clerk stores each order in PostgreSQL through pgx, and then commits its offset.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	database, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	must(err)
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("shop"), kgo.ConsumeTopics("input"), kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
	must(err)
	for {
		for _, order := range client.PollFetches(ctx).Records() {
			must(pgx.BeginFunc(ctx, database, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING", string(order.Value))
				return err
			}))
			must(client.CommitRecords(ctx, order))
		}
		client.AllowRebalance()
	}
}
