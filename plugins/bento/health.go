// Notices the failures that Bento only logs, so that the host reports them and starts again from what is unacknowledged.

package main

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"reflect"
	"regexp"
	"strings"
	"sync/atomic"
	"time"
)

// These texts are those of the versions in go.mod. Compare them with the sources at each upgrade.
var failureLine = regexp.MustCompile(`^(Failed to (connect to|read message|acknowledge message)` +
	`|Maximum number of \w+ attempt|\[Failed to create \w+ at reconnect)`)

const (
	activeSuffix = " is now active"
	lastReadLine = "Waiting for pending acks to resolve before shutting down."
)

type health struct {
	context.Context // ends with the first failure
	fail            context.CancelCauseFunc
	wasActive       atomic.Bool
	hasReadAll      atomic.Bool // some reader has handed over its last message
	openFiles       atomic.Int32
}

func newHealth() *health {
	h := &health{}
	h.Context, h.fail = context.WithCancelCause(context.Background())
	return h
}

func (h *health) failure() error { return context.Cause(h) }

// await returns when the condition holds or something has failed. The host limits the time.
func (h *health) await(condition func() bool) error {
	for h.Err() == nil && !condition() {
		time.Sleep(2 * time.Millisecond)
	}
	return h.failure()
}

type logHandler struct {
	health  *health
	details string
}

func (l logHandler) Enabled(context.Context, slog.Level) bool { return true }
func (l logHandler) WithGroup(string) slog.Handler            { return l }

func (l logHandler) WithAttrs(attributes []slog.Attr) slog.Handler {
	for _, attribute := range attributes {
		if value := attribute.Value.String(); attribute.Key != "label" && !strings.HasPrefix(value, "root.") {
			l.details += " " + attribute.String()
		}
	}
	return l
}

func (l logHandler) Handle(_ context.Context, record slog.Record) error {
	text := strings.TrimSpace(record.Message)
	switch {
	case text == lastReadLine:
		l.health.hasReadAll.Store(true)
	case record.Level == slog.LevelInfo && strings.HasSuffix(text, activeSuffix):
		l.health.wasActive.Store(true)
	case record.Level < slog.LevelWarn:
	case failureLine.MatchString(text) && l.health.Err() == nil:
		l.health.fail(errors.New(text + l.details))
	default:
		log.Print("WARN ", text, l.details)
	}
	return nil
}

// isConnected asks an input or an output. It needs reflection, because the types on the way are internal to Bento.
func isConnected(owned interface{ XUnwrapper() any }) bool {
	stream := reflect.ValueOf(owned.XUnwrapper()).MethodByName("Unwrap").Call(nil)[0]
	statuses := stream.MethodByName("ConnectionStatus").Call(nil)[0]
	return statuses.Interface().(interface{ AllActive() bool }).AllActive()
}
