package backup

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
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
