package wavetank

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"sort"

	"wavetank/api"
)

// A Message is what Write takes and Records finds. A nil Value is a tombstone.
type Message struct {
	Partition int
	Offset    int64
	Key       []byte
	Value     []byte
}

type sentMessage struct {
	Partition *int    `json:"partition,omitempty"`
	Key       *string `json:"key_base64,omitempty"`
	Value     *string `json:"value_base64,omitempty"`
}

func encoded(content []byte) *string {
	if content == nil {
		return nil
	}
	text := base64.StdEncoding.EncodeToString(content)
	return &text
}

// Write writes messages without a client, so past all rules of kafka.*. If none has a Partition other than 0, a Key
// chooses the partition, as in Kafka's Java producer. Otherwise each goes to its Partition.
func (tank *Tank) Write(topic string, messages ...Message) {
	tank.t.Helper()
	hasPartitions := slices.ContainsFunc(messages, func(message Message) bool { return message.Partition != 0 })
	sent := make([]sentMessage, len(messages))
	for i, message := range messages {
		sent[i] = sentMessage{nil, encoded(message.Key), encoded(message.Value)}
		if hasPartitions || message.Key == nil {
			sent[i].Partition = &messages[i].Partition
		}
	}
	tank.send(topic, sent)
}

// WriteTo is like Write, but all messages go to this partition, whatever their keys are.
func (tank *Tank) WriteTo(topic string, partition int, messages ...Message) {
	tank.t.Helper()
	sent := make([]sentMessage, len(messages))
	for i, message := range messages {
		sent[i] = sentMessage{&partition, encoded(message.Key), encoded(message.Value)}
	}
	tank.send(topic, sent)
}

func (tank *Tank) send(topic string, sent []sentMessage) {
	tank.t.Helper()
	tank.Call("POST", "/v1/topics/"+url.PathEscape(topic)+"/records", fields{"records": sent}, nil)
}

// WriteJSON marshals each value as JSON, and writes it as the latest schema of the subject encodes it.
func (tank *Tank) WriteJSON(topic, subject string, values ...any) {
	tank.t.Helper()
	sent := make([]fields, len(values))
	for i, value := range values {
		text, err := json.Marshal(value)
		if err != nil {
			tank.t.Fatalf("wavetank: %v", err)
		}
		sent[i] = fields{"value_json": string(text), "schema": fields{"subject": subject}}
	}
	tank.Call("POST", "/v1/topics/"+url.PathEscape(topic)+"/records", fields{"records": sent}, nil)
}

// Records is what is in a topic, as a committed reader gets it.
func (tank *Tank) Records(topic string) []Message {
	tank.t.Helper()
	content := func(text, binary *string) []byte {
		if text != nil {
			return []byte(*text)
		}
		if binary == nil {
			return nil
		}
		decoded, err := base64.StdEncoding.DecodeString(*binary)
		if err != nil {
			tank.t.Fatalf("wavetank: %v", err)
		}
		return decoded
	}
	records := tank.StoredRecords(topic)
	messages := make([]Message, len(records))
	for i, record := range records {
		messages[i] = Message{record.Partition, record.Offset, content(record.Key, record.KeyBase64),
			content(record.Value, record.ValueBase64)}
	}
	return messages
}

// StoredRecords returns the same records as Records, with their timestamps, headers, schemas and decoded JSON.
func (tank *Tank) StoredRecords(topic string) []api.StoredRecord {
	tank.t.Helper()
	var records []api.StoredRecord
	for unread := []api.Continuation{{Partition: -1}}; len(unread) > 0; unread = unread[1:] {
		page, err := tank.API().ReadRecords(
			api.ReadRecordsRequest{Topic: topic, Partition: &unread[0].Partition, From: &unread[0].Offset})
		if err != nil {
			tank.t.Fatalf("wavetank: %v", err)
		}
		records = append(records, page.Records...)
		unread = append(unread, page.More...)
	}
	sort.SliceStable(records, func(i, j int) bool { return records[i].Partition < records[j].Partition })
	return records
}
