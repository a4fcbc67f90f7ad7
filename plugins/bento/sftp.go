// The connection of the `sftp` input and output. They take the place and the options of Bento's, which can lose files and accept any host key.

package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/pkg/sftp"
	"github.com/warpstreamlabs/bento/public/service"
	"golang.org/x/crypto/ssh"
)

const uploadPrefix = ".mqbridge-upload-"

func sftpSpec() *service.ConfigSpec {
	return service.NewConfigSpec().Fields(
		service.NewStringField("address"),
		service.NewObjectField("credentials",
			service.NewStringField("username").Default(""),
			service.NewStringField("password").Secret().Default(""),
			service.NewStringField("private_key_file").Default(""),
			service.NewStringField("private_key_pass").Secret().Default(""),
			service.NewStringField("host_public_key").Default("")))
}

// linted takes a field that has a default or is required, and whose type Bento has checked.
func linted[T any](value T, err error) T {
	must(err)
	return value
}

// A session never reconnects, because the host replaces the process after a failure.
type sftpSession struct {
	address string
	login   ssh.ClientConfig
	log     *service.Logger
	dialing sync.Mutex
	client  *sftp.Client
}

func newSftpSession(parsed *service.ParsedConfig, resources *service.Resources) (*sftpSession, error) {
	credential := func(name string) string { return linted(parsed.FieldString("credentials", name)) }
	login := ssh.ClientConfig{User: credential("username"), HostKeyCallback: ssh.InsecureIgnoreHostKey(), Timeout: 20 * time.Second}
	if text := credential("host_public_key"); text != "" {
		key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(text))
		if err != nil {
			return nil, fmt.Errorf("`host_public_key` must be a line such as `ssh-ed25519 AAAA...`: %w", err)
		}
		login.HostKeyCallback = ssh.FixedHostKey(key)
		if key.Type() == ssh.KeyAlgoRSA {
			login.HostKeyAlgorithms = []string{ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256}
		}
		login.HostKeyAlgorithms = append(login.HostKeyAlgorithms, key.Type())
	}
	if name := credential("private_key_file"); name != "" {
		signer, err := readPrivateKey(name, credential("private_key_pass"))
		if err != nil {
			return nil, fmt.Errorf("private_key_file: %w", err)
		}
		login.Auth = append(login.Auth, ssh.PublicKeys(signer))
	}
	if password := credential("password"); password != "" {
		login.Auth = append(login.Auth, ssh.Password(password))
	}
	return &sftpSession{address: linted(parsed.FieldString("address")), login: login, log: resources.Logger()}, nil
}

func readPrivateKey(name, passphrase string) (ssh.Signer, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	if passphrase == "" {
		return ssh.ParsePrivateKey(text)
	}
	return ssh.ParsePrivateKeyWithPassphrase(text, []byte(passphrase))
}

func (s *sftpSession) Connect(context.Context) error {
	s.dialing.Lock()
	defer s.dialing.Unlock()
	if s.client != nil {
		return nil
	}
	connection, err := ssh.Dial("tcp", s.address, &s.login)
	if err == nil {
		s.client, err = sftp.NewClient(connection)
	}
	return err
}

func (s *sftpSession) Close(context.Context) error { return nil }
