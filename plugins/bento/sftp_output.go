// The `sftp` output: a whole, synced file for each message, or records appended to a file.

package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/pkg/sftp"
	"github.com/warpstreamlabs/bento/public/service"
)

func init() {
	must(service.RegisterOutput("sftp", sftpSpec().Fields(
		service.NewInterpolatedStringField("path"),
		service.NewStringField("codec").Default("all-bytes"),
		service.NewBoolField("overwrite").Default(false),
		service.NewOutputMaxInFlightField().Default(16)), newSftpOutput))
}

type sftpOutput struct {
	*sftpSession
	path                *service.InterpolatedString
	appends, overwrites bool
	delimiter           []byte
	appended            *sftp.File
	naming              sync.Mutex // some servers rename onto an existing file
	syncWarning         sync.Once
}

func newSftpOutput(parsed *service.ParsedConfig, resources *service.Resources) (_ service.Output, maxInFlight int, err error) {
	codec := linted(parsed.FieldString("codec"))
	out := &sftpOutput{appends: codec != "all-bytes", overwrites: linted(parsed.FieldBool("overwrite"))}
	switch delimiter, isDelimited := strings.CutPrefix(codec, "delim:"); {
	case out.appends && out.overwrites:
		return nil, 0, errors.New("`overwrite` needs `codec: all-bytes`")
	case isDelimited:
		out.delimiter = []byte(delimiter)
	case codec == "lines":
		out.delimiter = []byte("\n")
	case out.appends && codec != "append":
		return nil, 0, errors.New("`codec` must be all-bytes, append, lines or delim:TEXT")
	}
	if out.path, err = parsed.FieldInterpolatedString("path"); err != nil {
		return nil, 0, err
	}
	out.sftpSession, err = newSftpSession(parsed, resources)
	if out.appends || out.overwrites {
		return out, 1, err
	}
	return out, max(1, linted(parsed.FieldMaxInFlight())), err
}

func (out *sftpOutput) Write(_ context.Context, source *service.Message) error {
	name, err := out.path.TryString(source)
	if err != nil {
		return permanent(fmt.Errorf("path: %w", err))
	}
	content, err := source.AsBytes()
	if err != nil {
		return permanent(err)
	}
	write := out.upload
	if out.appends {
		write = out.append
	}
	if err := write(name, content); err != nil {
		return fmt.Errorf("cannot write %s: %w", name, err)
	}
	return nil
}

func (out *sftpOutput) create(name string, flags int) (*sftp.File, error) {
	if err := out.client.MkdirAll(path.Dir(name)); err != nil {
		return nil, err
	}
	return out.client.OpenFile(name, os.O_WRONLY|os.O_CREATE|flags)
}

func (out *sftpOutput) append(name string, content []byte) (err error) {
	if out.appended == nil || out.appended.Name() != name {
		if err := out.Close(context.Background()); err != nil {
			return err
		}
		if out.appended, err = out.create(name, os.O_APPEND); err != nil {
			return err
		}
		// Some servers ignore O_APPEND, and write at the offset that the client sends.
		if _, err = out.appended.Seek(0, io.SeekEnd); err != nil {
			return errors.Join(err, out.Close(context.Background()))
		}
	}
	_, err = out.appended.Write(slices.Concat(bytes.TrimSuffix(content, out.delimiter), out.delimiter))
	return err
}

func (out *sftpOutput) Close(context.Context) (err error) {
	if out.appended != nil {
		err = out.syncAndClose(out.appended)
		out.appended = nil
	}
	return err
}

func (out *sftpOutput) syncAndClose(file *sftp.File) error {
	if _, canSync := out.client.HasExtension("fsync@openssh.com"); canSync {
		return errors.Join(file.Sync(), file.Close())
	}
	out.syncWarning.Do(func() {
		out.log.Warn("the SFTP server cannot sync files, so a power failure there may lose recent ones")
	})
	return file.Close()
}

func (out *sftpOutput) upload(name string, content []byte) error {
	temporary := path.Join(path.Dir(name), uploadPrefix+rand.Text())
	file, err := out.create(temporary, os.O_TRUNC)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, out.syncAndClose(file)); err == nil {
		err = out.rename(temporary, name)
	}
	if err != nil {
		_ = out.client.Remove(temporary)
	}
	if err == fs.ErrExist {
		err = out.compare(name, content)
	}
	if err != nil {
		return err
	}
	// OpenSSH makes the name durable in this way. Other servers refuse it.
	directory, err := out.client.Open(path.Dir(name))
	if err == nil {
		err = out.syncAndClose(directory)
	}
	if err != nil && connectionText.MatchString(err.Error()) {
		return err
	}
	return nil
}

func (out *sftpOutput) rename(temporary, name string) error {
	if _, isPosix := out.client.HasExtension("posix-rename@openssh.com"); isPosix && out.overwrites {
		return out.client.PosixRename(temporary, name)
	}
	out.naming.Lock()
	defer out.naming.Unlock()
	_, err := out.client.Lstat(name)
	if err == nil && !out.overwrites {
		return fs.ErrExist
	} else if err == nil {
		err = out.client.Remove(name)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return out.client.Rename(temporary, name)
}

// compare tells a repeated message from another one with the same path.
func (out *sftpOutput) compare(name string, content []byte) error {
	file, err := out.client.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	present, err := io.ReadAll(io.LimitReader(file, int64(len(content))+1))
	if err == nil && !bytes.Equal(present, content) {
		return permanent(errors.New("it exists with other content; give each message its own `path`, or set `overwrite: true`"))
	}
	return err
}
