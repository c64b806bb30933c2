package suite

import (
	"fmt"
	"runtime"
	"testing"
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

func TestAMissingToolFailsOnlyInCI(t *testing.T) {
	for ci, want := range map[string]string{"": "skipped: no strace", "true": "failed: CI may not skip this test: no strace"} {
		t.Setenv("CI", ci)
		r, ended := new(recorder), make(chan struct{})
		go func() {
			defer close(ended)
			Missing(r, "no strace")
		}()
		<-ended
		if r.ending != want {
			t.Errorf("with CI=%q: %q, want %q", ci, r.ending, want)
		}
	}
}
