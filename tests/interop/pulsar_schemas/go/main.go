// Evolves an Avro schema with Pulsar's Go client. See ../test_pulsar_schemas.py.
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

const timeout = 60 * time.Second

type order struct {
	ID   int    `avro:"id" json:"id"`
	Note string `avro:"note" json:"note"`
}

var replies = bufio.NewScanner(os.Stdin)

func require(ok bool, what ...any) {
	if !ok {
		panic(fmt.Sprint(what...))
	}
}

func ask(fault string) {
	fmt.Println("ask", fault, "orders")
	require(replies.Scan(), "the test has not replied")
}

func orderSchema(moreFields string) pulsar.Schema {
	fields := `{"name":"id","type":"int"}` + moreFields
	return pulsar.NewAvroSchema(`{"type":"record","name":"Order","fields":[`+fields+`]}`, nil)
}

// This client does not try again if the connection ends while it creates a producer.
func createProducer(client pulsar.Client, schema pulsar.Schema) (pulsar.Producer, error) {
	for deadline := time.Now().Add(timeout); ; time.Sleep(100 * time.Millisecond) {
		producer, err := client.CreateProducer(pulsar.ProducerOptions{Topic: "orders", Schema: schema})
		if err == nil || strings.Contains(err.Error(), "IncompatibleSchema") || time.Now().After(deadline) {
			return producer, err
		}
	}
}

func send(producer pulsar.Producer, value order) {
	_, err := producer.Send(context.Background(), &pulsar.ProducerMessage{Value: value})
	require(err == nil, err)
}

func main() {
	client, err := pulsar.NewClient(pulsar.ClientOptions{URL: os.Args[1], Logger: log.DefaultNopLogger()})
	require(err == nil, err)
	defer client.Close()
	withNote := orderSchema(`,{"name":"note","type":"string","default":""}`)

	first, err := createProducer(client, orderSchema(""))
	require(err == nil, err)
	send(first, order{ID: 1})
	ask("crash-on-store")
	second, err := createProducer(client, withNote)
	require(err == nil, err)
	send(second, order{ID: 2, Note: "gift"})
	ask("crash")
	send(first, order{ID: 3})
	_, err = createProducer(client, orderSchema(`,{"name":"price","type":"int"}`))
	require(err != nil && strings.Contains(err.Error(), "'price'"), "the rejection must name the field: ", err)

	consumer, err := client.Subscribe(pulsar.ConsumerOptions{Topic: "orders", SubscriptionName: "s", Schema: withNote,
		SubscriptionInitialPosition: pulsar.SubscriptionPositionEarliest})
	require(err == nil, err)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for index, wanted := range []order{{1, ""}, {2, "gift"}, {3, ""}} {
		message, err := consumer.Receive(ctx)
		require(err == nil, err)
		require(int(message.SchemaVersion()[7]) == index%2, "message ", index, " has ", message.SchemaVersion())
		var got order
		err = message.GetSchemaValue(&got)
		require(err == nil && got == wanted, "got ", got, " and ", err)
	}
	fmt.Println("fine evolution")
}
