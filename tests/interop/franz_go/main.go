// franz-go; the command line and the lines are described in ../lines.py.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"client/golines"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var codecs = map[string]kgo.CompressionCodec{
	"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
	"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

func version(module string) string {
	info, _ := debug.ReadBuildInfo()
	for _, dependency := range info.Deps {
		if dependency.Path == module {
			return dependency.Version
		}
	}
	return "?"
}

func about() {
	golines.EmitAll(map[string]any{
		"client": "franz-go", "version": version("github.com/twmb/franz-go"),
		"codecs":    []string{"none", "gzip", "snappy", "lz4", "zstd"},
		"protocols": []string{"classic", "cooperative", "consumer"}, "idempotence": true, "transactions": true,
	})
}

func common(flags golines.Flags) []kgo.Opt {
	return []kgo.Opt{
		kgo.SeedBrokers(strings.Split(flags["bootstrap"], ",")...), kgo.ClientID(flags["client-id"]),
		kgo.MetadataMaxAge(5 * time.Second), kgo.MetadataMinAge(100 * time.Millisecond),
	}
}

func produce(flags golines.Flags) int {
	options := append(common(flags), kgo.ProducerBatchCompression(codecs[flags["codec"]]),
		kgo.RecordDeliveryTimeout(time.Minute), kgo.ProducerLinger(5*time.Millisecond))
	if flags["idempotent"] != "1" {
		options = append(options, kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(1))
	}
	switch flags["acks"] {
	case "0":
		options = append(options, kgo.RequiredAcks(kgo.NoAck()))
	case "1":
		options = append(options, kgo.RequiredAcks(kgo.LeaderAck()))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		panic(err)
	}
	var failed atomic.Int32
	flags.Produce(func(key, value string) {
		record := &kgo.Record{Topic: flags["topic"], Key: []byte(key), Value: []byte(value)}
		client.Produce(context.Background(), record, func(done *kgo.Record, err error) {
			if err != nil {
				failed.Add(1)
				golines.Failed(value, err)
				return
			}
			golines.Emit("acked", golines.Record{Key: key, Value: value, Partition: done.Partition, Offset: done.Offset})
		})
	})
	client.Flush(context.Background())
	client.Close()
	golines.Emit("done", map[string]int{"failed": int(failed.Load())})
	return int(min(failed.Load(), 1))
}

type member struct {
	topic    string
	progress *golines.Progress
}

func (m *member) commit(client *kgo.Client) {
	positions := m.progress.Positions()
	if len(positions) == 0 {
		return
	}
	offsets := map[int32]kgo.EpochOffset{}
	for partition, offset := range positions {
		offsets[partition] = kgo.EpochOffset{Epoch: -1, Offset: offset}
	}
	var failure error
	context, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	client.CommitOffsetsSync(context, map[string]map[int32]kgo.EpochOffset{m.topic: offsets},
		func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, answer *kmsg.OffsetCommitResponse, err error) {
			failure = err
			for i := 0; failure == nil && i < len(answer.Topics); i++ {
				for _, partition := range answer.Topics[i].Partitions {
					if failure == nil {
						failure = kerr.ErrorForCode(partition.ErrorCode)
					}
				}
			}
		})
	m.progress.Committed(positions, failure)
}

func (m *member) options(flags golines.Flags) []kgo.Opt {
	options := append(common(flags), kgo.ConsumerGroup(flags["group"]), kgo.ConsumeTopics(m.topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit(),
		kgo.FetchMaxWait(500*time.Millisecond),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
			golines.Assigned(partitions[m.topic])
		}),
		kgo.OnPartitionsRevoked(func(_ context.Context, client *kgo.Client, partitions map[string][]int32) {
			m.commit(client)
			m.progress.Forget(partitions[m.topic])
			golines.Revoked(partitions[m.topic])
		}),
		kgo.OnPartitionsLost(func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
			m.progress.Forget(partitions[m.topic])
			golines.Revoked(partitions[m.topic])
		}))
	if flags["instance-id"] != "" {
		options = append(options, kgo.InstanceID(flags["instance-id"]))
	}
	switch flags["protocol"] {
	case "consumer":
		return append(options, kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer()))
	case "cooperative":
		options = append(options, kgo.Balancers(kgo.CooperativeStickyBalancer()))
	default:
		options = append(options, kgo.Balancers(kgo.RangeBalancer()))
	}
	return append(options, kgo.SessionTimeout(time.Duration(flags.Number("session-ms"))*time.Millisecond),
		kgo.HeartbeatInterval(500*time.Millisecond))
}

func consume(flags golines.Flags) {
	m := &member{flags["topic"], golines.NewProgress(flags)}
	client, err := kgo.NewClient(append(m.options(flags), kgo.BlockRebalanceOnPoll())...)
	if err != nil {
		panic(err)
	}
	stopped := golines.Stopped()
	for running := true; running && !m.progress.Ended(); {
		waiting, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		fetches := client.PollRecords(waiting, 20)
		cancel()
		fetches.EachRecord(func(record *kgo.Record) {
			m.progress.Record(record.Key, record.Value, record.Partition, record.Offset)
		})
		if m.progress.CommitIsDue() {
			m.commit(client)
		}
		client.AllowRebalance()
		select {
		case <-stopped:
			running = false
		default:
		}
	}
	m.commit(client)
	client.CloseAllowingRebalance()
	m.progress.Done()
}

// transform opens a new session after a connection error, because franz-go has then given up on a request and does not
// know how the transaction ended. The new session learns it from the group's committed offsets.
func transform(flags golines.Flags) {
	for stopped := golines.Stopped(); ; time.Sleep(100 * time.Millisecond) {
		switch err := transformInSession(flags, stopped); {
		case err == nil:
			return
		case isFenced(err):
			golines.Emit("fenced", err.Error())
			return
		case isConnectionError(err):
			golines.Emit("error", err.Error())
		default:
			panic(err)
		}
	}
}

func isFenced(err error) bool {
	return errors.Is(err, kerr.ProducerFenced) || errors.Is(err, kerr.InvalidProducerEpoch)
}

func isConnectionError(err error) bool {
	var failure *net.OpError
	return errors.As(err, &failure) || errors.Is(err, io.EOF)
}

func transformInSession(flags golines.Flags, stopped <-chan struct{}) error {
	m := &member{flags["topic"], golines.NewProgress(flags)}
	session, err := kgo.NewGroupTransactSession(append(m.options(flags), kgo.TransactionalID(flags["transactional-id"]),
		kgo.RequireStableFetchOffsets(), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		return err
	}
	defer session.Close()
	if _, _, err := session.Client().ProducerID(context.Background()); err != nil {
		return err
	}
	golines.Emit("ready", flags["transactional-id"])
	for {
		waiting, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		fetches := session.PollRecords(waiting, 20)
		cancel()
		select {
		case <-stopped:
			return nil
		default:
		}
		if fetches.NumRecords() == 0 {
			continue
		}
		if err := write(session, flags["to"], fetches); err != nil {
			return err
		}
	}
}

// write returns an error only if the session cannot continue.
func write(session *kgo.GroupTransactSession, to string, fetches kgo.Fetches) error {
	if err := session.Begin(); err != nil {
		return err
	}
	promises := kgo.AbortingFirstErrPromise(session.Client())
	fetches.EachRecord(func(record *kgo.Record) {
		copied := &kgo.Record{Topic: to, Partition: record.Partition, Key: record.Key, Value: bytes.ToUpper(record.Value)}
		session.Produce(context.Background(), copied, promises.Promise())
	})
	refused := promises.Err()
	committed, err := session.End(context.Background(), refused == nil)
	switch {
	case committed:
		golines.Emit("committed", fetches.NumRecords())
	case isFenced(err) || isConnectionError(err):
		return err
	default:
		golines.Emit("aborted", fmt.Sprint(refused, err))
	}
	return nil
}

func follow(flags golines.Flags) {
	resets := map[string]kgo.Offset{
		"earliest": kgo.NewOffset().AtStart(), "latest": kgo.NewOffset().AtEnd(), "none": kgo.NoResetOffset(),
	}
	start := map[string]map[int32]kgo.Offset{flags["topic"]: {0: kgo.NewOffset().At(0)}}
	client, err := kgo.NewClient(
		append(common(flags), kgo.ConsumePartitions(start), kgo.ConsumeResetOffset(resets[flags["reset"]]))...)
	if err != nil {
		panic(err)
	}
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { golines.Emit("error", err.Error()) })
		fetches.EachRecord(func(record *kgo.Record) { golines.Emit("value", string(record.Value)) })
	}
}

func main() {
	command, flags := golines.Parse()
	switch command {
	case "about":
		about()
	case "produce":
		os.Exit(produce(flags))
	case "follow":
		follow(flags)
	case "transform":
		transform(flags)
	default:
		consume(flags)
	}
}
