package main

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/pkg/sftp"
	"github.com/warpstreamlabs/bento/public/service"
)

func localSftpSession(t *testing.T) *sftpSession {
	clientSide, serverSide := net.Pipe()
	t.Cleanup(func() { clientSide.Close() })
	server, err := sftp.NewServer(serverSide)
	must(err)
	go server.Serve()
	client, err := sftp.NewClientPipe(clientSide, clientSide)
	must(err)
	return &sftpSession{client: client, log: service.MockResources().Logger()}
}

// Unlike OpenSSH, the server of pkg/sftp ignores O_APPEND.
func TestAppendKeepsEarlierRecords(t *testing.T) {
	name := filepath.Join(t.TempDir(), "records")
	must(os.WriteFile(name, []byte("first\n"), 0o600))

	out := &sftpOutput{sftpSession: localSftpSession(t), delimiter: []byte("\n")}
	must(out.append(name, []byte("second")))
	must(out.Close(t.Context()))

	content, err := os.ReadFile(name)
	must(err)
	if string(content) != "first\nsecond\n" {
		t.Fatalf("the file holds %q", content)
	}
}
