// This program carries out Pulsar transactions step by step. It reads the lines "open TOPIC VALUE", "commit" and
// "abort", and prints "ok" after each.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"
	"github.com/apache/pulsar-client-go/pulsar/log"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func open(client pulsar.Client, topic, value string) pulsar.Transaction {
	producer, err := client.CreateProducer(pulsar.ProducerOptions{Topic: topic})
	must(err)
	defer producer.Close()
	transaction, err := client.NewTransaction(10 * time.Minute)
	must(err)
	_, err = producer.Send(context.Background(), &pulsar.ProducerMessage{Payload: []byte(value), Transaction: transaction})
	must(err)
	return transaction
}

func main() {
	client, err := pulsar.NewClient(pulsar.ClientOptions{URL: os.Args[1], EnableTransaction: true, Logger: log.DefaultNopLogger()})
	must(err)
	defer client.Close()
	var transaction pulsar.Transaction
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); fmt.Println("ok") {
		switch words := strings.Fields(lines.Text()); words[0] {
		case "open":
			transaction = open(client, words[1], words[2])
		case "commit":
			must(transaction.Commit(context.Background()))
		case "abort":
			must(transaction.Abort(context.Background()))
		}
	}
}
