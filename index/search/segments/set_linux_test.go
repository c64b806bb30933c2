package segments

import (
	"context"
	"errors"
	"syscall"
	"testing"
)

func TestALackOfDescriptorsIsNoDamage(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	for _, id := range []string{"a", "b"} { // two files, which need more descriptors than the manifest
		var b Batch
		model{}.put(&b, id, "record", "term")
		check(t, errors.Join(s.Apply(t.Context(), nil, &b), s.Flush(t.Context())))
	}
	check(t, s.Close())
	var usual syscall.Rlimit
	check(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &usual))
	for limit := range usual.Cur {
		check(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: limit, Max: usual.Max}))
		s, err := Open(dir, context.Context.Err)
		check(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &usual))
		if err == nil {
			check(t, s.Close())
			return
		}
		if !Exhausted(err) || errors.Is(err, ErrDamaged) {
			t.Fatalf("with %d descriptors: %v", limit, err)
		}
	}
}
