package search

import (
	"errors"
	"syscall"
	"testing"
)

func TestALackOfDescriptorsDoesNotDiscardTheIndex(t *testing.T) {
	saved := newStore(t).tell(8, 5).start(Config{})
	saved.saveAndStop()
	var usual syscall.Rlimit
	check(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &usual))
	check(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: usual.Max}))
	_, err := saved.openEngine(saved.config.Dir)
	check(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &usual))
	if !errors.Is(err, syscall.EMFILE) || errors.Is(err, errUnusable) || errors.Is(explain(err), errNotSaved) {
		t.Errorf("got %v", err)
	}
}
