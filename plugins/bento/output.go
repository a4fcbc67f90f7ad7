// A Bento output as the output of a route.

package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/warpstreamlabs/bento/public/service"
)

const writeWindow = 4096 // writes that wait for Bento's workers

var (
	// These send the messages of a batch one after the other, and separate batches in parallel.
	singleOutputs = []string{"pulsar", "sftp", "aws_sns", "aws_s3", "gcp_cloud_storage"}
	// Bento does not classify its errors. Any other is retried.
	refusalText    = regexp.MustCompile(`interpolation error|exceeds MaxMessageSize|MessageTooBig|failed assignment \(line`)
	connectionText = regexp.MustCompile(`connection (lost|refused|reset)|failed to send packet|broken pipe`)
	errTombstone   = permanent(errors.New("a Bento output cannot send a tombstone; filter it out, or give it a payload"))
)

type output struct {
	*component
	sink    *service.OwnedOutput
	timeout time.Duration // shorter than the host's, which would blame the messages
}

func openOutput(c *component, opening *request) (role, error) {
	sink, err := c.parsed.FieldOutput(componentField)
	if err != nil {
		return nil, permanent(err)
	}
	if err := sink.PrimeBuffered(writeWindow); err != nil {
		return nil, err
	}
	out := &output{c, sink, time.Duration(opening.TimeoutMs) * time.Millisecond * 8 / 10}
	return out, c.health.await(func() bool { return isConnected(sink) })
}

func (out *output) answer(next *request) (reply, error) {
	ctx, cancel := context.WithTimeoutCause(out.health, out.timeout, fmt.Errorf("%s has not confirmed a batch within `request_timeout`", out.name))
	defer cancel()
	results := make([]any, len(next.Messages))
	var positions []int // in `results`, for each message of `batch`
	var batch service.MessageBatch
	for position, each := range next.Messages {
		if each.Payload == nil {
			results[position] = failureOf(errTombstone)
			continue
		}
		positions = append(positions, position)
		batch = append(batch, toBento(each))
	}
	outcomes, err := out.send(ctx, batch)
	if err != nil {
		return reply{}, err
	}
	for index, outcome := range outcomes {
		if outcome == nil {
			continue
		}
		if refusalText.MatchString(outcome.Error()) {
			outcome = permanent(outcome)
		}
		results[positions[index]] = failureOf(outcome)
	}
	return reply{Results: results}, out.health.failure()
}

// send returns an outcome for each message. If a batch fails without naming messages, they are tried one by one.
func (out *output) send(ctx context.Context, batch service.MessageBatch) ([]error, error) {
	if len(batch) > 1 && !slices.Contains(singleOutputs, out.name) {
		indexer := batch.Index()
		whole, err := out.write(ctx, []service.MessageBatch{batch.Copy()})
		outcomes := make([]error, len(batch))
		if err != nil || whole[0] == nil {
			return outcomes, err
		}
		var partial *service.BatchError
		if errors.As(whole[0], &partial) && partial.IndexedErrors() > 0 {
			isNamed := make([]bool, len(batch))
			partial.WalkMessagesIndexedBy(indexer, func(index int, _ *service.Message, err error) bool {
				isNamed[index] = true
				outcomes[index] = errors.Join(outcomes[index], err)
				return true
			})
			if !slices.Contains(isNamed, false) && errors.Join(outcomes...) != nil {
				return outcomes, nil
			}
		}
	}
	var outcomes []error
	for window := range slices.Chunk(batch, writeWindow) {
		part, err := out.write(ctx, slices.Collect(slices.Chunk(window, 1)))
		if err != nil {
			return nil, err
		}
		outcomes = append(outcomes, part...)
	}
	return outcomes, nil
}

// write returns an outcome for each batch. A lost connection is an error of the child, because not every output recovers from one.
func (out *output) write(ctx context.Context, batches []service.MessageBatch) ([]error, error) {
	outcomes := make([]error, len(batches))
	done := make(chan error, len(batches))
	for index, batch := range batches {
		err := out.sink.WriteBatchNonBlocking(batch, func(_ context.Context, outcome error) error {
			outcomes[index] = outcome
			done <- outcome
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	ticks := time.Tick(500 * time.Millisecond)
	for pending := len(batches); pending > 0; {
		select {
		case outcome := <-done:
			if outcome != nil && connectionText.MatchString(outcome.Error()) {
				return nil, outcome
			}
			pending--
		case <-ticks:
			if !isConnected(out.sink) {
				return nil, fmt.Errorf("%s has lost its connection", out.name)
			}
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	return outcomes, nil
}

func (out *output) close() {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	_ = out.sink.Close(ctx)
}
