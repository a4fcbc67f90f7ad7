// A scanner around the user's scanner. After a failed read, Bento would deliver the cut record as a whole one and go on to the next file.

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/warpstreamlabs/bento/public/service"
)

const guardName = "mqbridge_guard"

var fileInputs = []string{"sftp", "file", "aws_s3", "gcp_cloud_storage"}

func registerGuard(environment *service.Environment, h *health) error {
	spec := service.NewConfigSpec().Field(service.NewScannerField("scanner"))
	return environment.RegisterBatchScannerCreator(guardName, spec,
		func(parsed *service.ParsedConfig, _ *service.Resources) (service.BatchScannerCreator, error) {
			inner, err := parsed.FieldScanner("scanner")
			return guard{inner, h}, err
		})
}

type guard struct {
	*service.OwnedScannerCreator
	health *health
}

func (g guard) Create(source io.ReadCloser, ack service.AckFunc, details *service.ScannerSourceDetails) (service.BatchScanner, error) {
	file := guardedFile{source, details.Name(), g.health}
	g.health.openFiles.Add(1)
	finish := sync.OnceFunc(func() { g.health.openFiles.Add(-1) })
	inner, err := g.OwnedScannerCreator.Create(file, ack, details)
	if err != nil {
		finish()
		return nil, err
	}
	return guardedScanner{inner, file, finish}, nil
}

type guardedFile struct {
	io.ReadCloser
	name   string
	health *health
}

func (f guardedFile) Read(buffer []byte) (int, error) {
	count, err := f.ReadCloser.Read(buffer)
	if err != nil && err != io.EOF {
		err = fmt.Errorf("cannot read %s: %v", f.name, err) // not wrapped: a connection's EOF is not the file's
		f.health.fail(err)
	}
	return count, err
}

type guardedScanner struct {
	*service.OwnedScanner
	file   guardedFile
	finish func()
}

func (s guardedScanner) NextBatch(ctx context.Context) (service.MessageBatch, service.AckFunc, error) {
	batch, ack, err := s.OwnedScanner.NextBatch(ctx)
	if errors.Is(err, io.EOF) {
		s.finish()
	} else if err != nil {
		s.file.health.fail(permanent(fmt.Errorf("cannot scan %s: %w; correct the file or `scanner`", s.file.name, err)))
	}
	return batch, ack, err
}
