// A Bento input as an input of a route.

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/warpstreamlabs/bento/public/service"
)

const (
	linger        = 5 * time.Millisecond // how long a batch collects messages after its first
	frameOverhead = 32                   // bytes of a reply besides its messages
)

var (
	// Each is a single reader that can end. Its end is known before its last acknowledgement, for which a window or a rolling file may wait.
	endingInputs = []string{"sftp", "file", "csv", "generate", "sql_select", "sql_raw", "gcp_bigquery_select"}
	// These never end and cannot tell that they are empty, so a drain goes by silence.
	queueInputs = []string{"pulsar", "gcp_pubsub", "gcp_spanner_cdc", "aws_kinesis", "aws_sqs"}
)

type record struct {
	encoded msgpack.RawMessage
	ack     service.AckFunc // only on the last message of one of Bento's batches
}

// Invariants:
//   - Records leave `unsent` in order, and the host acknowledges in order. So a record's `ack` is called only when its whole batch is settled.
//   - Bento is read only while `unsent` is empty, which bounds the memory.
//   - After a failure, neither a message nor the end is reported.
type input struct {
	*component
	source       *service.OwnedInput
	maxBytes     int
	unsent       []record
	unsettled    [][]service.AckFunc // for each batch of the protocol, the oldest first
	acknowledged int
	silence      time.Duration // spent waiting since the last message or acknowledgement
}

func openInput(c *component, opening *request) (role, error) {
	if c.name == "pulsar" {
		if err := createSubscription(c.options); err != nil {
			return nil, err
		}
	}
	source, err := c.parsed.FieldInput(componentField)
	if err != nil {
		return nil, permanent(err)
	}
	in := &input{component: c, source: source, maxBytes: opening.MaxFrameBytes - frameOverhead}
	return in, c.health.await(func() bool {
		return c.health.wasActive.Load() || c.health.hasReadAll.Load() || isConnected(source)
	})
}

func (in *input) isWatcher() bool {
	return in.name == "sftp" && at(in.options, "watcher", "enabled") == true
}

func (in *input) answer(next *request) (reply, error) {
	if next.Op == "ack" {
		return reply{}, in.acknowledge(next.Batch)
	}
	response, err := in.receive(next)
	if failure := in.health.failure(); failure != nil {
		return reply{}, failure
	}
	return response, err
}

func (in *input) receive(next *request) (reply, error) {
	if len(in.unsent) == 0 {
		if hasEnded := in.awaitFirst(next); len(in.unsent) == 0 {
			return reply{End: hasEnded}, nil
		}
	}
	in.silence = 0
	ctx, cancel := context.WithTimeout(in.health, linger)
	defer cancel()
	var response reply
	var acks []service.AckFunc
	room := int(min(next.MaxBytes, uint64(in.maxBytes)))
	for len(in.unsent) > 0 {
		first := in.unsent[0]
		room -= len(first.encoded)
		if len(response.Messages) > 0 && (room < 0 || len(response.Messages) >= next.MaxMessages) {
			break
		}
		if len(first.encoded) > in.maxBytes {
			return reply{}, permanent(fmt.Errorf("a message has %d bytes; raise `max_message_bytes`, or split files with a `scanner`", len(first.encoded)))
		}
		response.Messages = append(response.Messages, first.encoded)
		if first.ack != nil {
			acks = append(acks, first.ack)
		}
		if in.unsent = in.unsent[1:]; len(in.unsent) == 0 {
			in.read(ctx)
		}
	}
	in.unsettled = append(in.unsettled, acks)
	return response, nil
}

func (in *input) awaitFirst(next *request) (hasEnded bool) {
	if in.health.hasReadAll.Load() && !in.hasProcessors && slices.Contains(endingInputs, in.name) {
		return true
	}
	wait := max(time.Duration(next.WaitMs)*time.Millisecond, time.Millisecond)
	ctx, cancel := context.WithTimeout(in.health, wait)
	defer cancel()
	if hasEnded = in.read(ctx); hasEnded || len(in.unsent) > 0 {
		return hasEnded
	}
	if in.health.openFiles.Load() == 0 {
		in.silence += wait
	}
	isQueue := in.isWatcher() || slices.Contains(queueInputs, in.name)
	return next.Drain && isQueue && in.silence >= in.idleTimeout
}

// read appends one of Bento's batches to `unsent`, if one comes in time.
func (in *input) read(ctx context.Context) (hasEnded bool) {
	batch, ack, err := in.source.ReadBatch(ctx)
	if err != nil {
		return errors.Is(err, service.ErrEndOfInput)
	}
	for index, each := range batch {
		var next record
		if next.encoded, err = encodeReceived(each); err != nil {
			in.health.fail(permanent(err))
		}
		if index == len(batch)-1 {
			next.ack = ack
		}
		in.unsent = append(in.unsent, next)
	}
	return false
}

func encodeReceived(source *service.Message) ([]byte, error) {
	result, err := fromBento(source)
	if err != nil {
		return nil, err
	}
	if key, isKeyed := result.Metadata["pulsar_key"]; isKeyed {
		result.Metadata["key"] = key
	}
	if id, isText := result.Metadata["pulsar_message_id"].(string); isText {
		result.Metadata["pulsar_message_id"] = []byte(id) // it is binary, and only by chance valid UTF-8
	}
	if err := source.GetError(); err != nil {
		result.Error = err.Error()
	}
	return msgpack.Marshal(&result)
}

func (in *input) acknowledge(batch int) error {
	if batch != in.acknowledged+1 || len(in.unsettled) == 0 {
		return fmt.Errorf("batch %d is not the next to be acknowledged", batch)
	}
	for _, ack := range in.unsettled[0] {
		if err := ack(context.Background(), nil); err != nil {
			return err
		}
	}
	in.unsettled = in.unsettled[1:]
	in.acknowledged = batch
	in.silence = 0
	return nil
}

// close gives the acknowledgements time to reach the source. Bento would also wait for messages that will never be settled.
func (in *input) close() {
	patience := 10 * time.Second
	if len(in.unsent)+len(in.unsettled) > 0 {
		patience = 500 * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_ = in.source.Close(ctx)
}
