package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

const (
	// s3Retries is how often a request is tried.
	s3Retries = 4
	// s3Cleanup bounds the removal of each file that a failed upload has left.
	s3Cleanup = 5 * time.Second
)

// bucket is a store of objects that speaks S3. A backup is the objects below
// PREFIX/NAME/. It counts once its manifest is there, which is put last and removed
// first.
type bucket struct {
	bucketAddress

	client  *regionalClient
	network *http.Transport
	outages outages

	manifests manifestCache
}

// bucketAddress is what the URL of a bucket says.
type bucketAddress struct {
	name         string
	prefix       string // "" or with a slash at its end
	root         string // the URL up to the end of the prefix
	askedForRole bool
}

// InBucket reports whether a location is in a bucket, and not in a folder.
func InBucket(location string) bool { return strings.HasPrefix(location, s3Scheme) }

// parseBucketAddress reads BUCKET/PREFIX.
func parseBucketAddress(location string) (bucketAddress, error) {
	host, prefix, _ := strings.Cut(location, "/")
	name, askedForRole := strings.CutPrefix(host, machineRole)
	prefix = strings.Trim(prefix, "/")
	if prefix != "" {
		prefix += "/"
	}

	if name == "" {
		return bucketAddress{}, errors.New("it names no bucket: give s3://BUCKET/PREFIX")
	}
	if strings.Contains(name, "@") {
		return bucketAddress{}, errors.New("only " + machineRole + " may stand before the name of the bucket")
	}
	return bucketAddress{name: name, prefix: prefix, root: s3Scheme + host + "/" + prefix, askedForRole: askedForRole}, nil
}

// openBucket returns the store in BUCKET/PREFIX.
func openBucket(location string) (*bucket, error) {
	address, err := parseBucketAddress(location)
	if err != nil {
		return nil, err
	}
	return address.connect()
}

// findEndpoint returns where requests go, and the region for which the first one is signed. That is "" if the
// library is to discover it, which not every store besides Amazon's supports.
func findEndpoint(p profile) (u *url.URL, region string, err error) {
	endpoint, err := p.endpoint("S3")
	if err != nil {
		return nil, "", err
	}

	u, err = url.Parse(cmp.Or(endpoint, "https://s3.amazonaws.com"))
	if err != nil {
		return nil, "", fmt.Errorf("the endpoint in AWS_ENDPOINT_URL or %s: %w", p, err)
	}
	if u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || strings.Trim(u.Path, "/") != "" || u.User != nil {
		return nil, "", fmt.Errorf("the endpoint %q in AWS_ENDPOINT_URL or %s is no base URL: give https://HOST:PORT", u.Redacted(), p)
	}

	if s3utils.IsAmazonEndpoint(*u) {
		return u, p.region(), nil
	}
	return u, cmp.Or(p.region(), defaultRegion), nil
}

// connect makes a client for the bucket, and sends no request. Endpoint, region and credentials
// come from the variables, and the files, that every program for S3 reads.
func (a bucketAddress) connect() (*bucket, error) {
	p := currentProfile()
	u, region, err := findEndpoint(p)
	if err != nil {
		return nil, err
	}
	provider, err := findCredentials(p, a.askedForRole)
	if err != nil {
		return nil, err
	}

	network, err := minio.DefaultTransport(u.Scheme == "https")
	if err != nil {
		return nil, err
	}
	network.Proxy = proxyFor
	network.ResponseHeaderTimeout = 0 // it would run while the kernel still sends the request
	client, err := newRegionalClient(u.Host, minio.Options{
		Creds: credentials.New(provider), Region: region, Secure: u.Scheme == "https", MaxRetries: s3Retries, Transport: stallGuard{network},
	})
	if err != nil {
		return nil, err
	}
	return &bucket{bucketAddress: a, client: client, network: network}, nil
}

// Path implements Store.
func (a bucketAddress) Path(name string) string { return a.root + name }

// failed says where a request failed.
func (b *bucket) failed(err error) error {
	if err == nil {
		return nil
	}
	where := fmt.Sprintf("bucket %s at %s", b.name, b.client.host)
	if code := minio.ToErrorResponse(err).Code; code != "" { // the text that follows is each store's own
		where += ": " + code
	}
	return fmt.Errorf("%s: %w", where, err)
}

// objects are what lies below a prefix.
func (b *bucket) objects(ctx context.Context, prefix string) (all []minio.ObjectInfo, err error) {
	err = b.outages.outlast(ctx, func() (advanced bool, err error) {
		all, err = b.list(ctx, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) // not every store can continue after a key
		return false, err
	})
	if err != nil {
		return nil, b.failed(err)
	}
	return all, nil
}

// list makes one attempt at a listing.
func (b *bucket) list(ctx context.Context, options minio.ListObjectsOptions) (all []minio.ObjectInfo, err error) {
	err = b.client.do(func(c *minio.Client) error {
		all = nil
		for o := range c.ListObjectsIter(ctx, b.name, options) {
			if o.Err != nil {
				return o.Err
			}
			all = append(all, o)
		}
		return context.Cause(ctx)
	})
	return all, err
}

// isMissing reports whether a request for an object has failed because there is no such object. Some stores
// answer that as they answer a lack of rights, so after any refusal the listing decides.
func (b *bucket) isMissing(ctx context.Context, key string, err error) bool {
	refusal := minio.ToErrorResponse(err)
	if refusal.Code == minio.NoSuchKey {
		return true
	}
	if refusal.StatusCode == 0 || mayPass(err) {
		return false
	}

	listed, err := b.objects(ctx, key)
	return err == nil && !slices.ContainsFunc(listed, func(o minio.ObjectInfo) bool { return o.Key == key })
}

// files are the objects below a prefix without the empty ones that web consoles make to
// stand for folders.
func (b *bucket) files(ctx context.Context, prefix string) ([]minio.ObjectInfo, error) {
	all, err := b.objects(ctx, prefix)
	return slices.DeleteFunc(all, func(o minio.ObjectInfo) bool { return o.Size == 0 && strings.HasSuffix(o.Key, "/") }), err
}

// backupObjects is what there is of a backup.
type backupObjects struct {
	counts, encrypted bool
	newest            time.Time
	isLog             bool
	// manifests are the objects that List reads, by key.
	manifests map[string]objectVersion
}

// splitKey returns the backup and the file that an object is, if it is part of a backup.
func (b *bucket) splitKey(key string) (name, file string, ok bool) {
	name, file, ok = strings.Cut(strings.TrimPrefix(key, b.prefix), "/")
	return name, file, ok && namePattern.MatchString(name)
}

// scan finds every backup, whether it counts or not.
func (b *bucket) scan(ctx context.Context) (map[string]backupObjects, error) {
	all, err := b.objects(ctx, b.prefix)
	if err != nil {
		return nil, err
	}
	found := map[string]backupObjects{}
	for _, o := range all {
		name, file, ok := b.splitKey(o.Key)
		if !ok {
			continue
		}
		s, known := found[name]
		if !known {
			s.manifests = map[string]objectVersion{}
		}
		if file == MetadataName || file == previousName {
			s.manifests[o.Key] = versionOf(o)
		}
		s.isLog = s.isLog || strings.HasPrefix(file, segmentName(Log, 0))
		s.counts = s.counts || file == MetadataName
		s.encrypted = s.encrypted || strings.HasSuffix(file, sealedSuffix)
		if o.LastModified.After(s.newest) {
			s.newest = o.LastModified
		}
		found[name] = s
	}
	return found, nil
}

// Names implements Store.
func (b *bucket) Names(ctx context.Context) ([]string, error) {
	found, err := b.scan(ctx)
	if err != nil {
		return nil, err
	}

	maps.DeleteFunc(found, func(_ string, s backupObjects) bool { return !s.counts })
	b.cacheManifests(ctx, found)
	return slices.Collect(maps.Keys(found)), nil
}

// Encrypted implements Store.
func (b *bucket) Encrypted(ctx context.Context) ([]string, error) {
	found, err := b.scan(ctx)
	maps.DeleteFunc(found, func(_ string, s backupObjects) bool { return !s.counts || !s.encrypted })
	return slices.Collect(maps.Keys(found)), err
}

// Leftovers implements Store.
func (b *bucket) Leftovers(ctx context.Context, since time.Time) ([]string, error) {
	found, err := b.scan(ctx)
	maps.DeleteFunc(found, func(_ string, s backupObjects) bool { return s.counts || !s.newest.Before(since) })
	return slices.Collect(maps.Keys(found)), err
}

// Remove implements Store.
func (b *bucket) Remove(ctx context.Context, name string) error {
	folder := b.prefix + name + "/"
	if err := b.remove(ctx, folder+MetadataName); err != nil {
		return err
	}
	all, err := b.objects(ctx, folder)
	if err != nil {
		return err
	}
	for _, o := range all {
		if err := b.remove(ctx, o.Key); err != nil {
			return err
		}
	}
	return nil
}

// remove deletes an object. Some stores refuse that if it is gone already.
func (b *bucket) remove(ctx context.Context, key string) error {
	err := b.client.do(func(c *minio.Client) error { return c.RemoveObject(ctx, b.name, key, minio.RemoveObjectOptions{}) })
	if err != nil && !b.isMissing(ctx, key, err) {
		return fmt.Errorf("remove %s: %w", key, b.failed(err))
	}
	return nil
}

// Create implements Store. The name is chosen when the first file comes.
func (b *bucket) Create(_ context.Context, at time.Time) (Destination, error) {
	return &upload{bucket: b, at: at, tags: map[string]string{}}, nil
}

// upload is a backup that is being put into a bucket.
type upload struct {
	bucket    *bucket
	at        time.Time
	name      string            // "" before the first file
	tags      map[string]string // by key: the entity tag of what was put, "" if that is not known
	committed bool
}

// Path implements Destination.
func (u *upload) Path() string { return u.bucket.Path(u.name) }

// Put implements Sink. Before the manifest makes the backup count, all that was put
// must still be there, and nothing else: another node may have taken an upload that
// stood still for an abandoned one.
func (u *upload) Put(ctx context.Context, name string, content []byte) error {
	if u.name == "" {
		if err := u.claim(ctx, name, content); err != nil || name != MetadataName {
			return err
		}
	}
	if name != MetadataName {
		return u.put(ctx, name, content, false)
	}
	all, err := u.bucket.files(ctx, u.folder())
	if err != nil {
		return err
	}
	there := map[string]string{}
	for _, o := range all {
		there[o.Key] = strings.Trim(o.ETag, `"`)
	}
	if !maps.Equal(there, u.tags) {
		return fmt.Errorf("%s changed while it was uploaded: another node works there", u.Path())
	}
	return u.put(ctx, name, content, false)
}

// folder is what the keys of the backup begin with.
func (u *upload) folder() string { return u.bucket.prefix + u.name + "/" }

// claim takes a name that no other backup has, not even one that begins now, and
// puts the first segment under it; of a backup without any segment nothing is put.
func (u *upload) claim(ctx context.Context, name string, content []byte) error {
	found, err := u.bucket.scan(ctx)
	if err != nil {
		return err
	}
	for ; ; u.at = u.at.Add(time.Second) {
		if _, taken := found[Name(u.at)]; taken {
			continue
		}
		u.name = Name(u.at)
		if name == MetadataName {
			return nil
		}
		if err := u.put(ctx, name, content, true); !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
}

// put puts a file, or returns fs.ErrExist if it is to be new and is not. A store
// that cannot compare is not asked to.
func (u *upload) put(ctx context.Context, name string, content []byte, isNew bool) error {
	// With object lock, AWS refuses an upload that has no checksum. MD5 is the one that every store knows.
	o := minio.PutObjectOptions{DisableMultipart: true, SendContentMd5: true, ContentType: "application/octet-stream"}
	if isNew {
		o.SetMatchETagExcept("*")
	}
	key := u.folder() + name
	u.tags[key] = "" // it may be there after a failure, too
	var info minio.UploadInfo
	err := u.bucket.outages.outlast(ctx, func() (advanced bool, err error) {
		return false, u.bucket.client.do(func(c *minio.Client) (err error) {
			info, err = c.PutObject(ctx, u.bucket.name, key, bytes.NewReader(content), int64(len(content)), o)
			return err
		})
	})
	switch code := minio.ToErrorResponse(err).Code; {
	case err == nil:
		u.tags[key] = strings.Trim(info.ETag, `"`)
	case isNew && code == minio.NotImplemented:
		return u.put(ctx, name, content, false)
	case isNew && (code == minio.PreconditionFailed || code == conflict):
		delete(u.tags, key)
		return fs.ErrExist
	}
	return u.bucket.failed(err)
}

// conflict is how a store refuses one of two uploads of a new object at once.
const conflict = "ConditionalRequestConflict"

// Commit implements Sink.
func (u *upload) Commit(context.Context) error {
	u.committed = true
	return nil
}

// Close implements Destination. It removes what this upload has put, and nothing that
// another one may have put beside it; the manifest first.
func (u *upload) Close() error {
	if u.committed {
		return nil
	}
	keys := slices.Sorted(maps.Keys(u.tags))
	if manifest := slices.Index(keys, u.folder()+MetadataName); manifest > 0 {
		keys[0], keys[manifest] = keys[manifest], keys[0]
	}
	for _, key := range keys {
		ctx, cancel := context.WithTimeout(context.Background(), s3Cleanup)
		err := u.bucket.remove(ctx, key)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

// Open implements Store.
func (b *bucket) Open(ctx context.Context, name string) fs.FS {
	return objects{ctx, b, b.prefix + name + "/"}
}

// objects are the files of a backup in a bucket.
type objects struct {
	ctx    context.Context
	bucket *bucket
	folder string
}

// Open implements fs.FS. A file is fetched as a whole.
func (o objects) Open(name string) (fs.File, error) {
	missing := func(err error) error { return &fs.PathError{Op: "open", Path: o.folder + name, Err: err} }
	if !fs.ValidPath(name) {
		return nil, missing(fs.ErrInvalid)
	}
	if content, cached := o.bucket.manifests.get(o.folder + name); cached {
		return &fetchedObject{bytes.NewReader(content), objectInfo{name, int64(len(content))}}, nil
	}
	content, err := o.bucket.fetch(o.ctx, o.folder+name)
	if err != nil && o.bucket.isMissing(o.ctx, o.folder+name, err) {
		return nil, missing(fs.ErrNotExist)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch %s: %w", o.folder+name, o.bucket.failed(err))
	}
	return &fetchedObject{bytes.NewReader(content), objectInfo{name, int64(len(content))}}, nil
}

// fetch downloads an object, of which it reads one byte more than any file may have. A download that
// breaks off continues where it stopped.
func (b *bucket) fetch(ctx context.Context, key string) ([]byte, error) {
	var content bytes.Buffer
	var tag string
	furthest := 0
	err := b.outages.outlast(ctx, func() (advanced bool, err error) {
		var options minio.GetObjectOptions
		if content.Len() > 0 && tag != "" {
			if err := errors.Join(options.SetRange(int64(content.Len()), 0), options.SetMatchETag(tag)); err != nil {
				return false, err
			}
		}
		body, info, header, err := b.get(ctx, key, options)
		if err != nil {
			return false, err
		}
		defer body.Close()
		if header.Get("Content-Range") == "" { // the store sends all of it
			content.Reset()
		}
		tag = info.ETag
		_, err = content.ReadFrom(io.LimitReader(body, maxMetadataBytes+1-int64(content.Len())))
		advanced = content.Len() > furthest
		furthest = max(furthest, content.Len())
		return advanced, err
	})
	return content.Bytes(), err
}

// get begins one download.
func (b *bucket) get(ctx context.Context, key string, options minio.GetObjectOptions) (body io.ReadCloser, info minio.ObjectInfo, header http.Header, err error) {
	err = b.client.do(func(c *minio.Client) (err error) {
		body, info, header, err = minio.Core{Client: c}.GetObject(ctx, b.name, key, options)
		return err
	})
	return body, info, header, err
}

// ReadDir implements fs.ReadDirFS.
func (o objects) ReadDir(string) ([]fs.DirEntry, error) {
	all, err := o.bucket.files(o.ctx, o.folder)
	if err != nil {
		return nil, err
	}
	entries := make([]fs.DirEntry, len(all))
	for i, object := range all {
		entries[i] = fs.FileInfoToDirEntry(objectInfo{strings.TrimPrefix(object.Key, o.folder), object.Size})
	}
	return entries, nil
}

// fetchedObject is an object that is in memory.
type fetchedObject struct {
	*bytes.Reader
	entry objectInfo
}

// Stat implements fs.File.
func (f *fetchedObject) Stat() (fs.FileInfo, error) { return f.entry, nil }

// Close implements fs.File.
func (f *fetchedObject) Close() error { return nil }

// objectInfo describes an object as a file.
type objectInfo struct {
	name string
	size int64
}

// Name, Size, Mode, ModTime, IsDir and Sys implement fs.FileInfo.
func (e objectInfo) Name() string     { return e.name }
func (e objectInfo) Size() int64      { return e.size }
func (objectInfo) Mode() fs.FileMode  { return 0o400 }
func (objectInfo) ModTime() time.Time { return time.Time{} }
func (objectInfo) IsDir() bool        { return false }
func (objectInfo) Sys() any           { return nil }
