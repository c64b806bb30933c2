package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

// recorder notes how a test was ended.
type recorder struct {
	testing.TB
	ending string
}

func (r *recorder) Helper()                   {}
func (r *recorder) Skip(args ...any)          { r.end("skipped: " + fmt.Sprint(args...)) }
func (r *recorder) Fatalf(f string, a ...any) { r.end("failed: " + fmt.Sprintf(f, a...)) }

func (r *recorder) end(how string) {
	r.ending = how
	runtime.Goexit()
}

// endingOf says how a function ends its test, if it does.
func endingOf(t *testing.T, test func(testing.TB)) string {
	r := &recorder{TB: t}
	var running sync.WaitGroup
	running.Go(func() { test(r) })
	running.Wait()
	return r.ending
}

func TestAMissingToolFailsOnlyInCI(t *testing.T) {
	endings := map[string]string{"": "skipped: no strace", "true": "failed: CI may not skip this test: no strace"}
	if runtime.GOOS != "linux" {
		endings["true"] = endings[""]
	}

	for ci, want := range endings {
		t.Setenv("CI", ci)
		if got := endingOf(t, func(t testing.TB) { t.Helper(); Missing(t, "no strace") }); got != want {
			t.Errorf("with CI=%q: %q, want %q", ci, got, want)
		}
	}
}

func TestAnOpenSSLWithoutEd25519IsMissing(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "openssl"), []byte("#!/bin/sh\ntest $1 != pkeyutl\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))

	if got := endingOf(t, NeedOpenSSLWithEd25519); !strings.Contains(got, "needs OpenSSL 3") {
		t.Errorf("the test ends with %q", got)
	}
}

func TestDatasetsAreFoundWhereMakePutsThem(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, fstest.MapFS{"go.mod": {}, "a/b/b.go": {}, ".cache/data/wells": {}, "other/wells": {}}); err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Join(root, "a/b"))

	for variable, want := range map[string]string{"": ".cache/data", "other": "other", root + "/other": "other"} {
		t.Setenv("DATASETS", variable)
		var found string
		ending := endingOf(t, func(t testing.TB) {
			t.Helper()
			found = Dataset(t, "wells")
			Dataset(t, "lakes")
		})
		if found != filepath.Join(root, want, "wells") || !strings.HasPrefix(ending, "skipped: its data is missing") {
			t.Errorf("with DATASETS=%q, the wells are at %q, and the test ends with %q", variable, found, ending)
		}
	}
}
