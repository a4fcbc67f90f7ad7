// A Bento processor as a step of a route.

package main

import (
	"context"
	"errors"
	"net"

	"github.com/warpstreamlabs/bento/public/service"
)

type step struct {
	processor *service.OwnedProcessor
}

func openStep(c *component) (role, error) {
	processor, err := c.parsed.FieldProcessor(componentField)
	if err != nil {
		return nil, permanent(err)
	}
	return step{processor}, nil
}

func (s step) answer(next *request) (reply, error) {
	results := make([]any, len(next.Messages))
	for index, each := range next.Messages {
		if each.Payload == nil { // a tombstone passes unchanged
			continue
		}
		replacements, err := s.process(each)
		switch {
		case err == nil:
			results[index] = replacements
		case errors.As(err, new(net.Error)) || connectionText.MatchString(err.Error()):
			results[index] = failureOf(err)
		default:
			results[index] = failureOf(permanent(err))
		}
	}
	return reply{Results: results}, nil
}

// process takes a single message, so that each result has one origin to acknowledge.
func (s step) process(original message) ([]message, error) {
	batch, err := s.processor.Process(context.Background(), toBento(original))
	if err != nil {
		return nil, err
	}
	replacements := make([]message, len(batch))
	for index, each := range batch {
		if err := each.GetError(); err != nil {
			return nil, err
		}
		if replacements[index], err = fromBento(each); err != nil {
			return nil, err
		}
	}
	return replacements, nil
}

func (s step) close() { _ = s.processor.Close(context.Background()) }
