// The frames and messages of the child protocol.

package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/warpstreamlabs/bento/public/service"
)

type object = map[string]any

type request struct {
	Op            string    `msgpack:"op"`
	Protocol      int       `msgpack:"protocol"`
	Role          string    `msgpack:"role"`
	Config        string    `msgpack:"config"`
	Guarantees    []string  `msgpack:"guarantees"`
	MaxFrameBytes int       `msgpack:"max_frame_bytes"`
	TimeoutMs     int64     `msgpack:"timeout_ms"`
	MaxMessages   int       `msgpack:"max_messages"`
	MaxBytes      uint64    `msgpack:"max_bytes"`
	WaitMs        int64     `msgpack:"wait_ms"`
	Drain         bool      `msgpack:"drain"`
	Batch         int       `msgpack:"batch"`
	Messages      []message `msgpack:"messages"`
}

type reply struct {
	Protocol   int                  `msgpack:"protocol,omitempty"`
	Guarantees []string             `msgpack:"guarantees,omitempty"`
	Messages   []msgpack.RawMessage `msgpack:"messages,omitempty"`
	End        bool                 `msgpack:"end,omitempty"`
	Results    []any                `msgpack:"results,omitempty"`
}

type message struct {
	Payload  []byte `msgpack:"payload"` // nil is a tombstone
	Metadata object `msgpack:"metadata"`
	Error    any    `msgpack:"error"` // a string or nil
}

type permanentError struct{ error }

// permanent marks an error that another attempt would repeat.
func permanent(err error) error { return permanentError{err} }

func failureOf(err error) object {
	return object{"error": err.Error(), "permanent": errors.As(err, &permanentError{})}
}

func readRequest(host io.Reader) (*request, error) {
	var length uint32
	if err := binary.Read(host, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	frame := make([]byte, length)
	if _, err := io.ReadFull(host, frame); err != nil {
		return nil, err
	}
	result := &request{}
	return result, msgpack.Unmarshal(frame, result)
}

func writeFrame(host io.Writer, content any) error {
	frame, err := msgpack.Marshal(content)
	if err != nil {
		return err
	}
	length := binary.BigEndian.AppendUint32(nil, uint32(len(frame)))
	_, err = host.Write(append(length, frame...))
	return err
}

func toBento(source message) *service.Message {
	result := service.NewMessage(source.Payload)
	for key, value := range source.Metadata {
		result.MetaSetMut(key, widened(value))
	}
	return result
}

// widened gives every integer the type with which Bloblang computes.
func widened(value any) any {
	switch number := reflect.ValueOf(value); {
	case number.CanInt():
		return number.Int()
	case number.CanUint():
		return int64(number.Uint())
	}
	return value
}

func fromBento(source *service.Message) (message, error) {
	payload, err := source.AsBytes()
	if err != nil {
		return message{}, err
	}
	if len(payload) == 0 {
		payload = []byte{}
		// Bento serializes a value that JSON cannot express, such as NaN, as nothing.
		if value, absent := source.AsStructured(); absent == nil {
			if _, err := json.Marshal(value); err != nil {
				return message{}, err
			}
		}
	}
	metadata := object{}
	err = source.MetaWalkMut(func(key string, value any) error {
		switch typed := value.(type) {
		case nil, bool, int, int64, float64, []byte:
		case string:
			if !utf8.ValidString(typed) {
				value = []byte(typed)
			}
		default:
			value, _ = source.MetaGet(key)
		}
		metadata[key] = value
		return nil
	})
	return message{Payload: payload, Metadata: metadata}, err
}
