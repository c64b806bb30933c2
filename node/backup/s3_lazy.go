package backup

import (
	"context"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"time"
)

// OpenStoreLazily is OpenStore for a node's schedule, and fails only for a malformed location. If a bucket's
// credentials or endpoint are wrong, each use of the store says so, and the node can still start.
func OpenStoreLazily(location string, keys Keys) (Store, error) {
	rest, inBucket := strings.CutPrefix(location, s3Scheme)
	if !inBucket {
		return OpenStore(location, keys)
	}

	address, err := parseBucketAddress(rest)
	if err != nil {
		return nil, fmt.Errorf("backups in %s: %w", location, err)
	}
	return encryptedStore{Store: &lazyBucket{bucketAddress: address}, keys: keys}, nil
}

// lazyBucket tries to open its bucket at each use, until that succeeds.
type lazyBucket struct {
	bucketAddress

	mu     sync.Mutex
	opened *bucket
}

func (l *lazyBucket) bucket() (_ *bucket, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.opened == nil {
		l.opened, err = l.connect()
	}
	return l.opened, err
}

// Names implements Store.
func (l *lazyBucket) Names(ctx context.Context) ([]string, error) {
	b, err := l.bucket()
	if err != nil {
		return nil, err
	}
	return b.Names(ctx)
}

// Encrypted implements Store.
func (l *lazyBucket) Encrypted(ctx context.Context) ([]string, error) {
	b, err := l.bucket()
	if err != nil {
		return nil, err
	}
	return b.Encrypted(ctx)
}

// Open implements Store.
func (l *lazyBucket) Open(ctx context.Context, name string) fs.FS {
	b, err := l.bucket()
	if err != nil {
		return unreachableFS{err}
	}
	return b.Open(ctx, name)
}

// Create implements Store.
func (l *lazyBucket) Create(ctx context.Context, at time.Time) (Destination, error) {
	b, err := l.bucket()
	if err != nil {
		return nil, err
	}
	return b.Create(ctx, at)
}

// Remove implements Store.
func (l *lazyBucket) Remove(ctx context.Context, name string) error {
	b, err := l.bucket()
	if err != nil {
		return err
	}
	return b.Remove(ctx, name)
}

// Leftovers implements Store.
func (l *lazyBucket) Leftovers(ctx context.Context, since time.Time) ([]string, error) {
	b, err := l.bucket()
	if err != nil {
		return nil, err
	}
	return b.Leftovers(ctx, since)
}

// OldVersions implements Store.
func (l *lazyBucket) OldVersions(ctx context.Context, e Erased) ([]Held, error) {
	b, err := l.bucket()
	if err != nil {
		return nil, err
	}
	return b.OldVersions(ctx, e)
}

type unreachableFS struct{ err error }

// Open implements fs.FS.
func (u unreachableFS) Open(string) (fs.File, error) { return nil, u.err }
