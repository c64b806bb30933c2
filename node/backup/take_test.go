package backup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// fakeNode is a Source whose log holds the entries from first to 30. Its first log backups fail with
// the given errors, after they have sent a file.
type fakeNode struct {
	t     *testing.T
	first uint64
	fails []error
}

func (n *fakeNode) write(r Request, sink Sink) (*Metadata, error) {
	ctx, from := n.t.Context(), max(r.After+1, n.first)
	switch {
	case r.Kind == Full:
		return Write(ctx, sink, full(30), writing([]byte("state")), Options{})
	case r.After == 30:
		return nil, cluster.ErrLogUnchanged
	case r.After != 0 && r.After+1 < n.first:
		return nil, cluster.ErrLogGap
	case len(n.fails) > 0:
		err := n.fails[0]
		n.fails = n.fails[1:]
		return nil, errors.Join(sink.Put(ctx, segmentName(Log, 0), []byte("a part")), err)
	}
	return Write(ctx, sink, logOf(from, 30), writing(entries(from, 30)), Options{})
}

func TestALogBackupThatCannotContinueBecomesAFullOne(t *testing.T) {
	another := full(10)
	another.ClusterID = "c2"
	refused := errors.New("refused")
	for name, tc := range map[string]struct {
		there  []Metadata
		broken bool // the first of them lacks its segment
		node   fakeNode
		kind   Kind
		reason string
		err    error
	}{
		"the log just reaches back":      {there: []Metadata{full(10), logOf(11, 20)}, node: fakeNode{first: 21}, kind: Log},
		"one entry is missing":           {there: []Metadata{full(10), logOf(11, 20)}, node: fakeNode{first: 22}, kind: Full, reason: "does not continue"},
		"no backup, and the whole log":   {node: fakeNode{first: 1}, kind: Log},
		"no backup, and a part of it":    {node: fakeNode{first: 2}, kind: Full, reason: "no full backup"},
		"only another cluster's backup":  {there: []Metadata{another}, node: fakeNode{first: 11}, kind: Full, reason: "no full backup"},
		"the full backup lacks a file":   {there: []Metadata{full(10), logOf(11, 20)}, broken: true, node: fakeNode{first: 1}, kind: Full, reason: "it lacks"},
		"the connection breaks once":     {there: []Metadata{full(10)}, node: fakeNode{first: 1, fails: []error{ErrCutOff}}, kind: Log},
		"truncated while it is read":     {there: []Metadata{full(10)}, node: fakeNode{first: 1, fails: []error{ErrCutOff, cluster.ErrLogGap}}, kind: Full, reason: "does not continue"},
		"it breaks off again and again":  {there: []Metadata{full(10)}, node: fakeNode{first: 1, fails: []error{ErrCutOff, ErrCutOff}}, kind: Full, reason: "cut off"},
		"nothing is new":                 {there: []Metadata{full(30)}, node: fakeNode{first: 1}, err: cluster.ErrLogUnchanged},
		"another failure is passed back": {there: []Metadata{full(10)}, node: fakeNode{first: 1, fails: []error{refused}}, err: refused},
	} {
		t.Run(name, func(t *testing.T) {
			parent := t.TempDir()
			paths := store(t, parent, tc.there...)
			if tc.broken {
				if err := os.Remove(filepath.Join(paths[0], segmentName(Full, 0))); err != nil {
					t.Fatal(err)
				}
			}
			var said []string
			tc.node.t = t
			taken, err := TakeLog(t.Context(), Folder(parent), "c1", tc.node.write, func(what string) { said = append(said, what) })
			if !errors.Is(err, tc.err) {
				t.Fatalf("%v, want %v", err, tc.err)
			}
			if files, _ := os.ReadDir(parent); len(files) != len(paths)+boolean(err == nil) {
				t.Errorf("the folder holds %v", files)
			}
			if err != nil {
				return
			}
			told := slices.Contains(said, "taking a full backup instead of a log backup: "+taken.Fallback)
			if taken.Kind != tc.kind || !strings.Contains(taken.Fallback, tc.reason) || told != (tc.kind == Full) {
				t.Errorf("a %s backup because %q; it said %q", taken.Kind, taken.Fallback, said)
			}
			if _, err := Plan(t.Context(), Folder(parent), filepath.Base(taken.Path), Target{}); err != nil {
				t.Errorf("it cannot be restored: %v", err)
			}
		})
	}
}

func TestLogBackupsGoOnAfterAFallbackInEveryStore(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	_, recipient := identity(t)
	for name, kind := range kinds(t) {
		s := openStore(t, kind.location, parseKeys(t, []string{recipient}, ""))
		take(t, s, 1e9, full(10), []byte("state"))
		node := fakeNode{t: t, first: 25}
		if taken, err := TakeLog(t.Context(), s, "c1", node.write, func(string) {}); err != nil || taken.Kind != Full {
			t.Fatalf("%s: %+v, %v", name, taken, err)
		}
		if _, err := TakeLog(t.Context(), s, "c1", node.write, func(string) {}); !errors.Is(err, cluster.ErrLogUnchanged) {
			t.Errorf("%s: the next run: %v", name, err)
		}
	}
}
