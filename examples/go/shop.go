// Package shop is the service under test. It uses franz-go, and not Wavetank.
package shop

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Shop writes an order and its payment in one Kafka transaction.
type Shop struct{ client *kgo.Client }

// Open returns a new instance. All have one transactional id, so its first order fences the earlier ones.
func Open(options ...kgo.Opt) (*Shop, error) {
	client, err := kgo.NewClient(append(options, kgo.ClientID("shop"), kgo.TransactionalID("shop"))...)
	if err != nil {
		return nil, err
	}
	return &Shop{client}, nil
}

// Order begins a transaction and writes the order.
func (s *Shop) Order(ctx context.Context, item string) error {
	if err := s.client.BeginTransaction(); err != nil {
		return err
	}
	return s.send(ctx, "orders", item)
}

// Pay writes the payment and commits.
func (s *Shop) Pay(ctx context.Context, item string) error {
	if err := s.send(ctx, "payments", item); err != nil {
		return err
	}
	return s.client.EndTransaction(ctx, kgo.TryCommit)
}

// Close closes the client.
func (s *Shop) Close() { s.client.Close() }

func (s *Shop) send(ctx context.Context, topic, value string) error {
	return s.client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr()
}
