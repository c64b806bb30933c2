package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
)

// oddStore stands in for stores that differ from the one in s3test: it lists a folder
// marker, and answers every DELETE with the given error. It returns the deleted paths.
func oddStore(t *testing.T, status int, code string) <-chan string {
	t.Helper()
	deleted := make(chan string, 16)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			deleted <- r.URL.Path
			w.WriteHeader(status)
			fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
			return
		}
		fmt.Fprint(w, `<ListBucketResult><Contents><Key>old/</Key><Size>0</Size></Contents>
			<Contents><Key>old/state</Key><Size>9</Size></Contents></ListBucketResult>`)
	}))
	t.Cleanup(server.Close)
	t.Setenv("AWS_ENDPOINT_URL_S3", server.URL)
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "test-secret")
	return deleted
}

func TestS3RemovesPastMissingObjects(t *testing.T) {
	deleted := oddStore(t, http.StatusNotFound, "NoSuchKey")
	if err := openStore(t, "s3://bucket", Keys{}).Remove(t.Context(), "old"); err != nil || len(deleted) != 3 {
		t.Errorf("%d deletions of manifest, marker and segment: %v", len(deleted), err)
	}
	oddStore(t, http.StatusForbidden, "AccessDenied")
	if err := openStore(t, "s3://bucket", Keys{}).Remove(t.Context(), "old"); err == nil {
		t.Error("a refused deletion counts as done")
	}
}

func TestS3IgnoresFolderMarkers(t *testing.T) {
	oddStore(t, http.StatusNotFound, "NoSuchKey")
	b, err := openBucket("bucket")
	if err != nil {
		t.Fatal(err)
	}
	if names, err := fs.Glob(b.Open(t.Context(), "old"), "*"); err != nil || !slices.Equal(names, []string{"state"}) {
		t.Errorf("files %q: %v", names, err)
	}
}

func TestS3NeedsTheSecret(t *testing.T) {
	oddStore(t, http.StatusNotFound, "NoSuchKey")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	t.Setenv("AWS_SECRET_KEY", "")
	if _, err := openBucket("bucket"); err == nil || !strings.Contains(err.Error(), "AWS_SECRET_ACCESS_KEY is not set") {
		t.Errorf("without a secret: %v", err)
	}
}

func TestTheListingSaysWhetherARefusedFileExists(t *testing.T) {
	for _, refusal := range []struct {
		status int
		code   string
	}{{http.StatusForbidden, "AccessDenied"}, {http.StatusNotFound, "NotFound"}} {
		var unlistable atomic.Bool
		b, err := mockedBucket(t, "bucket/prefix", accessKey, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("prefix") && !unlistable.Load() {
				fmt.Fprint(w, "<ListBucketResult><Contents><Key>prefix/old/state.age</Key><Size>9</Size></Contents></ListBucketResult>")
				return
			}
			w.WriteHeader(refusal.status)
			fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", refusal.code)
		})
		if err != nil {
			t.Fatal(err)
		}

		files := b.Open(t.Context(), "old")
		for name, missing := range map[string]bool{extraName: true, "state": true, "state.age": false} {
			if _, err := files.Open(name); err == nil || errors.Is(err, fs.ErrNotExist) != missing {
				t.Errorf("%s of %s: %v", refusal.code, name, err)
			}
			if err := b.remove(t.Context(), "prefix/old/"+name); (err == nil) != missing {
				t.Errorf("%s on removing %s: %v", refusal.code, name, err)
			}
		}

		unlistable.Store(true)
		if _, err := files.Open(extraName); err == nil || errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s without a listing: %v", refusal.code, err)
		}
	}
}

func TestEveryRequestFollowsTheStoreToItsRegion(t *testing.T) {
	refusals := map[string]http.HandlerFunc{
		"in the body": func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>right</Region></Error>")
		},
		"in a header": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("X-Amz-Bucket-Region", "right")
			w.WriteHeader(http.StatusMovedPermanently)
			fmt.Fprint(w, "<Error><Code>PermanentRedirect</Code></Error>")
		},
	}
	requests := map[string]func(*bucket) error{
		"list":   func(b *bucket) error { _, err := b.Names(t.Context()); return err },
		"fetch":  func(b *bucket) error { _, err := b.fetch(t.Context(), "file"); return err },
		"remove": func(b *bucket) error { return b.remove(t.Context(), "file") },
		"put": func(b *bucket) error {
			return (&upload{bucket: b, name: "new", tags: map[string]string{}}).put(t.Context(), "file", []byte("content"), false)
		},
		"old versions": func(b *bucket) error { _, err := b.OldVersions(t.Context(), Erased{Index: 1}); return err },
	}

	for how, refuse := range refusals {
		for name, request := range requests {
			var refused atomic.Int32
			b, err := mockedBucket(t, "bucket", accessKey+"AWS_REGION=wrong", func(w http.ResponseWriter, r *http.Request) {
				switch {
				case !strings.Contains(r.Header.Get("Authorization"), "/right/s3/"):
					refused.Add(1)
					refuse(w, r)
				case r.Method == http.MethodDelete:
					w.WriteHeader(http.StatusNoContent)
				case r.URL.Query().Has("versioning"):
					fmt.Fprint(w, "<VersioningConfiguration/>")
				default:
					serveObject(w, r, []byte("<ListBucketResult/>"), "tag", func(int) {})
				}
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(request(b), request(b)); err != nil || refused.Load() != 1 {
				t.Errorf("%s, with the region %s: %d refusals, %v", name, how, refused.Load(), err)
			}
		}
	}
}
