package backup

import (
	"context"
	"maps"
	"sync"

	"github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"
)

const (
	// maxCachedBytes bounds a file in the cache. It is enough for the manifest of 100 MiB of log.
	maxCachedBytes = 8 << 10
	// parallelFetches is how many of those files are fetched at once.
	parallelFetches = 16
)

// manifestCache holds the manifests of a bucket's log backups. A week has a thousand of those, and the
// schedule lists them before each new one, which would otherwise take a thousand requests in a row.
type manifestCache struct {
	mu    sync.Mutex
	files map[string]cachedFile // by key
}

type cachedFile struct {
	version objectVersion
	content []byte
}

// objectVersion changes whenever an object does.
type objectVersion struct {
	tag            string
	size, modified int64
}

func versionOf(o minio.ObjectInfo) objectVersion {
	return objectVersion{o.ETag, o.Size, o.LastModified.UnixNano()}
}

// cacheManifests brings the cache up to date with a scan. It stops at the first failure, and leaves
// it to the reader of that file to report it.
func (b *bucket) cacheManifests(ctx context.Context, found map[string]backupObjects) {
	wanted := map[string]objectVersion{}
	for _, backup := range found {
		for key, version := range backup.manifests {
			if backup.isLog && version.size <= maxCachedBytes {
				wanted[key] = version
			}
		}
	}
	b.manifests.keepOnly(wanted)

	fetches, ctx := errgroup.WithContext(ctx)
	fetches.SetLimit(parallelFetches)
	for key, version := range wanted {
		if _, cached := b.manifests.get(key); cached || ctx.Err() != nil {
			continue
		}
		fetches.Go(func() error {
			content, err := b.fetch(ctx, key)
			if err != nil {
				return err
			}
			b.manifests.put(key, cachedFile{version, content})
			return nil
		})
	}
	_ = fetches.Wait()
}

func (c *manifestCache) keepOnly(current map[string]objectVersion) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.files, func(key string, f cachedFile) bool { return current[key] != f.version })
}

func (c *manifestCache) get(key string) ([]byte, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f, ok := c.files[key]
	return f.content, ok
}

func (c *manifestCache) put(key string, f cachedFile) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files == nil {
		c.files = map[string]cachedFile{}
	}
	c.files[key] = f
}
