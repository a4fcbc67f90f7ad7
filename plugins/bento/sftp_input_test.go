package main

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/warpstreamlabs/bento/public/service"
)

func TestAListedFileThatIsGoneIsReported(t *testing.T) {
	var log strings.Builder
	session := localSftpSession(t)
	logger := slog.New(slog.NewTextHandler(&log, nil))
	session.log = service.MockResources(service.MockResourcesOptUseSlogger(logger)).Logger()
	name := filepath.Join(t.TempDir(), "renamed")

	in := &sftpInput{sftpSession: session, waiting: []string{name}}
	must(in.advance(t.Context()))

	if !strings.Contains(log.String(), name+" was renamed or removed") {
		t.Fatalf("the log holds %q", log.String())
	}
}
