// The registry client and the wire format of franz-go's pkg/sr, which leaves the codecs to the application.
// test_schema_registry.py describes the commands and their results.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
)

type schema struct {
	Type sr.SchemaType
	Text string
}

type command struct {
	Name    string
	Topic   string
	Schema  schema
	Value   json.RawMessage
	Schemas map[string]schema
	Count   int
}

// A codec converts between a value in JSON and the payload of a record.
type codec struct {
	encode func(json.RawMessage) ([]byte, error)
	decode func([]byte) (json.RawMessage, error)
	index  []int // Only Protobuf has one: the place of the message in its file.
}

type client struct {
	seeds    kgo.Opt
	producer *kgo.Client
	registry *sr.Client
	header   sr.ConfluentHeader
	ids      map[string]int
}

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func avroCodec(text string) codec {
	parsed := must(avro.ParseWithCache(text, "", &avro.SchemaCache{}))
	return codec{
		encode: func(value json.RawMessage) ([]byte, error) {
			var fields map[string]any
			if err := json.Unmarshal(value, &fields); err != nil {
				return nil, err
			}
			for name, field := range fields {
				if number, ok := field.(float64); ok {
					fields[name] = int(number)
				}
			}
			return avro.Marshal(parsed, fields)
		},
		decode: func(payload []byte) (json.RawMessage, error) {
			var fields map[string]any
			if err := avro.Unmarshal(parsed, payload, &fields); err != nil {
				return nil, err
			}
			return json.Marshal(fields)
		},
	}
}

func protobufCodec(text string) codec {
	source := protocompile.SourceAccessorFromMap(map[string]string{"order.proto": text})
	compiler := protocompile.Compiler{Resolver: &protocompile.SourceResolver{Accessor: source}}
	order := dynamicpb.NewMessage(must(compiler.Compile(ctx, "order.proto"))[0].Messages().Get(0))
	return codec{
		encode: func(value json.RawMessage) ([]byte, error) {
			if err := protojson.Unmarshal(value, order); err != nil {
				return nil, err
			}
			return proto.Marshal(order)
		},
		decode: func(payload []byte) (json.RawMessage, error) {
			if err := proto.Unmarshal(payload, order); err != nil {
				return nil, err
			}
			return protojson.Marshal(order)
		},
		index: []int{0},
	}
}

func codecOf(of sr.Schema) codec {
	switch of.Type {
	case sr.TypeAvro:
		return avroCodec(of.Schema)
	case sr.TypeProtobuf:
		return protobufCodec(of.Schema)
	default:
		return codec{
			encode: func(value json.RawMessage) ([]byte, error) { return value, nil },
			decode: func(payload []byte) (json.RawMessage, error) { return payload, nil },
		}
	}
}

func (c *client) produce(order command) (map[string]any, error) {
	wanted, key := sr.Schema{Type: order.Schema.Type, Schema: order.Schema.Text}, order.Topic+order.Schema.Text
	if _, known := c.ids[key]; !known {
		registered, err := c.registry.CreateSchema(ctx, order.Topic+"-value", wanted)
		if err != nil {
			return nil, err
		}
		c.ids[key] = registered.ID
	}
	format := codecOf(wanted)
	data := append(must(c.header.AppendEncode(nil, c.ids[key], format.index)), must(format.encode(order.Value))...)
	return map[string]any{}, c.producer.ProduceSync(ctx, &kgo.Record{Topic: order.Topic, Value: data}).FirstErr()
}

func (c *client) decode(data []byte) (json.RawMessage, error) {
	id, payload, err := c.header.DecodeID(data)
	if err != nil {
		return nil, err
	}
	written, err := c.registry.SchemaByID(ctx, id)
	if err != nil {
		return nil, err
	}
	format := codecOf(written)
	if format.index != nil {
		if _, payload, err = c.header.DecodeIndex(payload, 1); err != nil {
			return nil, err
		}
	}
	return format.decode(payload)
}

func (c *client) consume(order command) (map[string]any, error) {
	var topics []string
	for topic := range order.Schemas {
		topics = append(topics, topic)
	}
	consumer := must(kgo.NewClient(c.seeds, kgo.ConsumeTopics(topics...)))
	defer consumer.Close()
	values := map[string][]json.RawMessage{}
	for left := order.Count; left > 0; {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		for _, record := range fetches.Records() {
			value, err := c.decode(record.Value)
			if err != nil {
				return nil, err
			}
			values[record.Topic] = append(values[record.Topic], value)
			left--
		}
	}
	return map[string]any{"values": values}, nil
}

func main() {
	c := client{seeds: kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), ids: map[string]int{}}
	c.producer = must(kgo.NewClient(c.seeds))
	defer c.producer.Close()
	// The default HTTP client of pkg/sr gives up after five seconds, which a pause of the registry may outlast.
	c.registry = must(sr.NewClient(sr.URLs(os.Args[2]), sr.HTTPClient(&http.Client{})))
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var order command
		if err := input.Decode(&order); err != nil {
			panic(err)
		}
		run := c.produce
		if order.Name == "consume" {
			run = c.consume
		}
		result, err := run(order)
		if err != nil {
			result = map[string]any{"error": err.Error(), "status": 0}
			if refusal := (*sr.ResponseError)(nil); errors.As(err, &refusal) {
				result["status"] = refusal.StatusCode
			}
		}
		fmt.Println(string(must(json.Marshal(result))))
	}
}
