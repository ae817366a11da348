package main

import (
	"context"
	"errors"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// needsOperator reports a refusal that no restart repairs, such as a missing permission.
func needsOperator(err error) bool {
	var refusal *kerr.Error
	if !errors.As(err, &refusal) {
		return false
	}
	switch refusal {
	case kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidProducerIDMapping, kerr.InvalidTxnState:
		return false
	}
	return !refusal.Retriable
}

func main() {
	ctx := context.Background()
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ClientID("billing"), kgo.TransactionalID("billing"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	must(err)
	for {
		err := session.Begin()
		if needsOperator(err) {
			log.Print("Billing has stopped: ", err)
			session.Close()
			return
		}
		must(err)
		orders := session.PollFetches(ctx)
		orders.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		sent := kgo.AbortingFirstErrPromise(session.Client())
		orders.EachRecord(func(order *kgo.Record) {
			session.Produce(ctx, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}, sent.Promise())
		})
		_, err = session.End(ctx, sent.Err() == nil)
		must(err)
	}
}
