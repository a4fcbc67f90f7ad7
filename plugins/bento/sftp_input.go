// The `sftp` input: finds files, passes them to one of Bento's scanners, and deletes those that are settled and unchanged.

package main

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/warpstreamlabs/bento/public/service"
)

const (
	unsettledFile = "unsettled"
	wildcards     = `*?[\`
)

func init() {
	must(service.RegisterBatchInput("sftp", sftpSpec().Fields(
		service.NewStringListField("paths"),
		service.NewScannerField("scanner").Default(object{"to_the_end": object{}}),
		service.NewBoolField("delete_on_finish").Default(false),
		service.NewAutoRetryNacksToggleField(),
		service.NewObjectField("watcher",
			service.NewBoolField("enabled").Default(false),
			service.NewDurationField("minimum_age").Default("1s"),
			service.NewDurationField("poll_interval").Default("1s"),
			service.NewStringField("cache").Default(""))), newSftpInput))
}

// Invariants:
//   - A file is not opened again while it has unsettled messages.
//   - A file is deleted or skipped only if it still has the version that it had before its first byte was read.
type sftpInput struct {
	*sftpSession
	resources            *service.Resources
	scanners             *service.OwnedScannerCreator
	patterns             []string
	deletes, watches     bool
	minimumAge, interval time.Duration
	cache                string

	versions sync.Map // by name: unsettledFile, or the version that was delivered
	listedAt time.Time
	waiting  []string
	name     string // of the file that `scanner` reads
	scanner  *service.OwnedScanner
}

func newSftpInput(parsed *service.ParsedConfig, resources *service.Resources) (service.BatchInput, error) {
	in := &sftpInput{
		resources: resources,
		patterns:  linted(parsed.FieldStringList("paths")),
		deletes:   linted(parsed.FieldBool("delete_on_finish")),
		watches:   linted(parsed.FieldBool("watcher", "enabled")),
	}
	problems := make([]error, 4)
	in.sftpSession, problems[0] = newSftpSession(parsed, resources)
	in.scanners, problems[1] = parsed.FieldScanner("scanner")
	in.minimumAge, problems[2] = parsed.FieldDuration("watcher", "minimum_age")
	in.interval, problems[3] = parsed.FieldDuration("watcher", "poll_interval")
	for _, pattern := range in.patterns {
		if _, err := path.Match(pattern, ""); err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", pattern, err))
		}
	}
	if in.watches && !in.deletes {
		in.cache = linted(parsed.FieldString("watcher", "cache"))
	}
	if in.cache != "" && !resources.HasCache(in.cache) {
		problems = append(problems, fmt.Errorf("`cache_resources` has no cache with the label %s", in.cache))
	}
	return in, errors.Join(problems...)
}

// cacheKey is also a valid name for the `file` cache.
func cacheKey(name string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(name))) }

func versionOf(info fs.FileInfo) string { return fmt.Sprint(info.Size(), info.ModTime().Unix()) }

func (in *sftpInput) ReadBatch(ctx context.Context) (service.MessageBatch, service.AckFunc, error) {
	for {
		if in.scanner == nil {
			if err := in.advance(ctx); err != nil {
				return nil, nil, err
			}
			continue
		}
		batch, ack, err := in.scanner.NextBatch(ctx)
		if err != nil {
			_ = in.scanner.Close(ctx)
			in.scanner = nil
		}
		for _, each := range batch {
			each.MetaSetMut("sftp_path", in.name)
		}
		if err != io.EOF {
			return batch, ack, err
		}
	}
}

// advance opens the next file, or looks for more.
func (in *sftpInput) advance(ctx context.Context) error {
	if len(in.waiting) > 0 {
		in.name, in.waiting = in.waiting[0], in.waiting[1:]
		if err := in.open(in.name); errors.Is(err, fs.ErrNotExist) {
			in.log.Warnf("%s was renamed or removed after it was listed, so it is skipped", in.name)
		} else if err != nil {
			return fmt.Errorf("cannot open %s: %v", in.name, err)
		}
		return nil
	}
	if !in.watches && !in.listedAt.IsZero() {
		return service.ErrEndOfInput
	}
	select {
	case <-time.After(time.Until(in.listedAt.Add(in.interval))):
		return in.list(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (in *sftpInput) list(ctx context.Context) error {
	files := map[string]fs.FileInfo{}
	for _, pattern := range in.patterns {
		if err := in.glob(path.Clean(pattern), files); err != nil {
			return fmt.Errorf("cannot list %s: %v", pattern, err)
		}
		if !in.watches && !strings.ContainsAny(pattern, wildcards) && files[path.Clean(pattern)] == nil {
			in.log.Warnf("%s does not exist", pattern)
		}
	}
	in.listedAt = time.Now()
	for name, version := range in.versions.Range {
		if files[name.(string)] == nil && version != unsettledFile {
			in.versions.Delete(name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if in.isDue(ctx, name, files[name]) {
			in.waiting = append(in.waiting, name)
		}
	}
	return nil
}

// glob adds the matches to `found`. The library's own takes any failure for an empty directory.
func (in *sftpInput) glob(pattern string, found map[string]fs.FileInfo) error {
	if !strings.ContainsAny(pattern, wildcards) {
		return in.addIfPresent(pattern, found)
	}
	parents := map[string]fs.FileInfo{}
	if parent := path.Dir(pattern); !strings.ContainsAny(parent, wildcards) {
		parents[parent] = nil
	} else if err := in.glob(parent, parents); err != nil {
		return err
	}
	for parent, info := range parents {
		if info != nil && !info.IsDir() {
			continue
		}
		entries, err := in.client.ReadDir(parent)
		for _, entry := range entries {
			name := path.Join(parent, entry.Name())
			switch isMatch, _ := path.Match(path.Base(pattern), entry.Name()); {
			case !isMatch:
			case entry.Mode()&fs.ModeSymlink != 0:
				err = errors.Join(err, in.addIfPresent(name, found))
			default:
				found[name] = entry
			}
		}
		if err != nil {
			return fmt.Errorf("%s: %w", parent, err)
		}
	}
	return nil
}

func (in *sftpInput) addIfPresent(name string, found map[string]fs.FileInfo) error {
	info, err := in.client.Stat(name)
	if err == nil {
		found[name] = info
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (in *sftpInput) isDue(ctx context.Context, name string, info fs.FileInfo) bool {
	isYoung := in.watches && time.Since(info.ModTime()).Abs() < in.minimumAge
	if isYoung || !info.Mode().IsRegular() || strings.HasPrefix(path.Base(name), uploadPrefix) {
		return false
	}
	version, isKnown := in.versions.Load(name)
	if !isKnown && in.cache != "" {
		_ = in.resources.AccessCache(ctx, in.cache, func(cache service.Cache) {
			saved, _ := cache.Get(ctx, cacheKey(name)) // a failure repeats the file
			version = string(saved)
		})
	}
	return version != unsettledFile && version != versionOf(info)
}

func (in *sftpInput) open(name string) error {
	info, err := in.client.Stat(name)
	if err != nil {
		return err
	}
	file, err := in.client.Open(name)
	if err != nil {
		return err
	}
	in.versions.Store(name, unsettledFile)
	details := service.NewScannerSourceDetails()
	details.SetName(name)
	content := struct {
		io.Reader
		io.Closer
	}{bufio.NewReaderSize(file, 32<<10), file}
	in.scanner, err = in.scanners.Create(content, func(ctx context.Context, failure error) error {
		if failure != nil {
			return nil
		}
		if err := in.finish(ctx, name, versionOf(info)); err != nil {
			in.log.Warnf("%s is delivered, but a later start will read it again: %v", name, err)
			in.versions.Store(name, versionOf(info))
		}
		return nil
	}, details)
	return err
}

func (in *sftpInput) finish(ctx context.Context, name, version string) (err error) {
	if !in.deletes {
		in.versions.Store(name, version)
		if in.cache != "" {
			_ = in.resources.AccessCache(ctx, in.cache, func(cache service.Cache) { err = cache.Set(ctx, cacheKey(name), []byte(version), nil) })
		}
		return err
	}
	info, err := in.client.Stat(name)
	if err == nil && versionOf(info) != version {
		in.log.Warnf("%s has changed since it was opened, so it stays to be read again; upload under another name, and then rename", name)
	} else if err == nil {
		err = in.client.Remove(name)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot delete it: %w", err)
	}
	in.versions.Delete(name)
	return nil
}
