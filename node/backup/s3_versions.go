package backup

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/minio/minio-go/v7"
)

// OldVersions implements Store. It reads only the manifests from between the erasure and the first
// full backup that is free of it, because a bucket may keep thousands.
func (b *bucket) OldVersions(ctx context.Context, e Erased) (held []Held, err error) {
	if e.Index == 0 {
		return nil, nil
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("old versions of removed backups may hold erased content, and cannot be examined: %w", b.failed(err))
		}
	}()
	manifests, err := b.removedBackups(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(manifests)) {
		f := Found{Path: b.Path(name), Name: name}
		if !f.MayHold(e) && manifests[name] != "" {
			raw, err := b.oldManifest(ctx, name, manifests[name])
			if err != nil {
				return held, err
			}
			f.Metadata, f.Err = DecodeMetadata(raw)
		}
		if f.MayHold(e) {
			held = append(held, Held{Found: f, OldVersions: true})
		} else if m := f.Metadata; m != nil && m.Kind == Full && m.ClusterID == e.ClusterID {
			break
		}
	}
	return held, nil
}

// removedBackups finds the backups that no longer count, but have files with old versions. It maps
// each name to the version of the manifest, or to "" if there is none.
func (b *bucket) removedBackups(ctx context.Context) (map[string]string, error) {
	// Credentials may allow only one of the two requests, so a refusal of the first decides nothing.
	var versioning minio.BucketVersioningConfiguration
	err := b.client.do(func(c *minio.Client) (err error) {
		versioning, err = c.GetBucketVersioning(ctx, b.name)
		return err
	})
	if err == nil && versioning.Status == "" {
		return nil, nil
	}

	var manifests map[string]string
	err = b.client.do(func(c *minio.Client) (err error) {
		manifests, err = b.listRemoved(ctx, c)
		return err
	})
	return manifests, err
}

func (b *bucket) listRemoved(ctx context.Context, c *minio.Client) (map[string]string, error) {
	manifests := map[string]string{}
	counts := map[string]bool{}
	for o := range c.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix, Recursive: true, WithVersions: true}) {
		name, file, ours := b.splitKey(o.Key)
		switch {
		case minio.ToErrorResponse(o.Err).Code == minio.NotImplemented: // the store has no versions
			return nil, nil
		case o.Err != nil:
			return nil, o.Err
		case !ours || o.IsDeleteMarker:
		case o.IsLatest:
			counts[name] = counts[name] || file == MetadataName
		case file == MetadataName:
			manifests[name] = o.VersionID
		default:
			if _, known := manifests[name]; !known {
				manifests[name] = ""
			}
		}
	}
	maps.DeleteFunc(manifests, func(name, _ string) bool { return counts[name] })
	return manifests, context.Cause(ctx)
}

func (b *bucket) oldManifest(ctx context.Context, name, version string) ([]byte, error) {
	body, _, _, err := b.get(ctx, b.prefix+name+"/"+MetadataName, minio.GetObjectOptions{VersionID: version})
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(io.LimitReader(body, maxMetadataBytes))
}
