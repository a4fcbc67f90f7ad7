// Command mqbridge-bento runs one Bento component as a child of mqbridge. See docs/extend/child-protocol.md.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime/debug"
)

// A role answers the requests that follow `open`.
type role interface {
	answer(*request) (reply, error)
	close()
}

func open(opening *request) (role, error) {
	if opening.Op != "open" || opening.Protocol != 1 {
		return nil, permanent(errors.New("the first request must open protocol 1"))
	}
	subject, err := newComponent(opening)
	if err != nil {
		return nil, permanent(err)
	}
	switch opening.Role {
	case "input":
		return openInput(subject, opening)
	case "output":
		return openOutput(subject, opening)
	}
	return openStep(subject)
}

// serve ends with the socket, or after it has reported a failure.
func serve(host io.ReadWriter) error {
	requests := bufio.NewReader(host)
	var current role
	for {
		next, err := readRequest(requests)
		if err != nil {
			if current != nil {
				current.close()
			}
			return err
		}
		var response reply
		if current == nil {
			current, err = open(next)
			response = reply{Protocol: 1, Guarantees: next.Guarantees} // the manifest derives them from the options
		} else {
			response, err = current.answer(next)
		}
		if err != nil {
			if err := writeFrame(host, failureOf(err)); err != nil {
				return err
			}
			_, err = io.Copy(io.Discard, requests)
			return err
		}
		if err := writeFrame(host, response); err != nil {
			return err
		}
	}
}

func main() {
	log.SetFlags(0)
	debug.SetGCPercent(300) // the live heap is small, so the default collects every few batches
	var err error
	switch {
	case len(os.Args) == 2 && os.Args[1] == "serve":
		err = serve(os.NewFile(3, "host"))
	case len(os.Args) == 3 && os.Args[1] == "manifest":
		err = json.NewEncoder(os.Stdout).Encode(manifest(os.Args[2]))
	default:
		err = fmt.Errorf("mqbridge starts this program for the type `bento`\nusage: %s serve | manifest VERSION", os.Args[0])
	}
	if err != nil && err != io.EOF {
		log.Fatal(err)
	}
}
