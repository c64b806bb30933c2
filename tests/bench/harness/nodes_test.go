package harness

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

func TestOnlyErrorsThatMayPassAreRetried(t *testing.T) {
	refusal := func(code string) error { return &client.Error{Problem: v1.Problem{Code: code}} }
	for _, c := range []struct {
		err  error
		want bool
	}{
		{refusal(v1.CodeTimeout), true},
		{refusal(v1.CodeRecovering), true},
		{fmt.Errorf("ask: %w", client.ErrUnreachable), true},
		{errors.Join(errSearchBehind, refusal(v1.CodeBuilding)), true},
		{refusal(v1.CodeAssertionNotFound), false},
		{errors.New("the metrics have no index"), false},
	} {
		if got := mayPass(c.err); got != c.want {
			t.Errorf("%v: %t, want %t", c.err, got, c.want)
		}
	}
}

func TestAFileWithTwoNamesTakesItsSpaceOnce(t *testing.T) {
	n := &localcluster.Node{DataDir: t.TempDir()}
	write := func(name string, size int) {
		t.Helper()
		path := filepath.Join(n.DataDir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, bytes.Repeat([]byte{1}, size), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("state/1.sst", 1<<20)
	write("raft.db", 2<<20)
	write("raft-wal/1.wal", 1<<20)
	if err := os.Link(filepath.Join(n.DataDir, "state/1.sst"), filepath.Join(n.DataDir, "state/link.sst")); err != nil {
		t.Fatal(err)
	}
	log, rest, err := DiskOf(n)
	const blocks = 64 << 10 // a file system may need some more
	if err != nil || log < 3<<20 || log > 3<<20+blocks || rest < 1<<20 || rest > 1<<20+blocks {
		t.Errorf("log %d, rest %d, %v; want 3 and 1 MiB", log, rest, err)
	}
}
