package exports

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func blocksOf(name string) *assertion.Erasure {
	hash := assertion.HashName(name)
	return &assertion.Erasure{ID: assertion.CopyPrefix + name, Reason: "asked", Blocks: []assertion.Block{{Of: assertion.BlockMention, Hash: hash.Hash, Length: hash.Length}}}
}

func TestOnlyAMirrorErasesWhatAWholeExportHasTombstonesOf(t *testing.T) {
	erased := logOf(erasedClaim("a"), erasedClaim("b"), blocksOf("Ann"))
	withErasure := logOf(erasedClaim("a"), &assertion.Erasure{ID: "e", Reason: "asked", Claims: []assertion.Hash{hashOf("a")}})
	two := blocksOf("Ann")
	two.Blocks = append(two.Blocks, blocksOf("Bo").Blocks...)
	const rest = "restore tombstone tombstone, restore erasure"
	for name, c := range map[string]struct {
		log      original
		since    uint64
		held     string
		options  SignedOptions
		requests string
	}{
		"a move":                   {log: erased, held: "z", requests: rest},
		"a move into a mirror":     {log: erased, held: "z", options: SignedOptions{Mirror: true}, requests: rest},
		"a copy":                   {log: erased, held: "b"},
		"a partner":                {log: erased, held: "b", options: SignedOptions{KeepErased: true}, requests: rest},
		"a mirror":                 {log: erased, held: "b", options: SignedOptions{Mirror: true}, requests: "erase 0 claims and 1 names, erase 1 claims and 0 names, " + rest},
		"changes with the erasure": {log: withErasure, since: 1, held: "a", requests: "erase 1 claims and 0 names, restore tombstone"},
		"changes without it":       {log: erased, since: 1, held: "a"},
		"a partner's changes":      {log: withErasure, since: 1, held: "a", options: SignedOptions{KeepErased: true}, requests: "restore tombstone"},
		"one of two names that is used again": {
			log: logOf(erasedClaim("b"), two, &assertion.Alias{Name: "ann", Canonical: "x"}), held: "b", options: SignedOptions{Mirror: true},
			requests: "erase 0 claims and 1 names, erase 1 claims and 0 names, aliases ann, restore tombstone, restore erasure",
		},
		"a name that is used again": {log: erased.then(&assertion.Alias{Name: "ann", Canonical: "x"}), held: "b", options: SignedOptions{Mirror: true}, requests: "erase 1 claims and 0 names, aliases ann, " + rest},
	} {
		to := &script{held: []assertion.Hash{hashOf(c.held)}}
		c.options.Confirm = func(Removals) error { return nil }
		file := c.log.exportWith(t, export.Header{Version: export.Version, ClusterID: "c", Index: 9, Selection: &export.Selection{Since: c.since}})

		_, err := Signed(t.Context(), bytes.NewReader(file), to, c.options)
		if requests := strings.Join(to.requests, ", "); requests != c.requests || errors.Is(err, ErrMissesErasures) != (c.requests == "") {
			t.Errorf("%s: the requests are %q (%v), want %q", name, requests, err, c.requests)
		}
	}
}

func TestAFileOfChangesMustContinueTheLastImport(t *testing.T) {
	type file struct {
		database, subject string
		since, index      uint64
		options           SignedOptions
		refused           bool
	}
	for name, files := range map[string][]file{
		"in order":         {{index: 10}, {since: 10, index: 20}, {since: 15, index: 30}, {since: 10, index: 20}, {since: 30, index: 40}},
		"a skipped file":   {{index: 10}, {since: 11, index: 30, refused: true}, {since: 10, index: 11}, {since: 11, index: 30}},
		"without a record": {{since: 20, index: 30}, {since: 40, index: 50, refused: true}},
		"a whole export":   {{index: 10}, {index: 30}, {since: 30, index: 40}},
		"another database": {{index: 10}, {database: "2", since: 20, index: 30}, {since: 30, index: 40, refused: true}},
		"a partner": {
			{index: 10}, {since: 20, index: 30, options: SignedOptions{KeepErased: true}}, {since: 30, index: 40, refused: true},
		},
		"selections": {
			{subject: "a/*", index: 10}, {subject: "b/*", since: 20, index: 30}, {subject: "a/1", since: 20, index: 30, refused: true},
		},
		"a whole selection, which has no erasures": {
			{subject: "a/*", index: 10, options: SignedOptions{Mirror: true}}, {subject: "a/*", index: 20, options: SignedOptions{Mirror: true}, refused: true},
			{subject: "a/*", index: 20}, {subject: "a/*", since: 20, index: 30, refused: true},
		},
	} {
		to := &script{exported: logOf().export(t, export.Selection{})}
		for i, f := range files {
			header := export.Header{ClusterID: "c" + f.database, Index: f.index, Selection: &export.Selection{Subject: f.subject, Since: f.since}}
			_, err := Signed(t.Context(), bytes.NewReader(logOf().exportWith(t, header)), to, f.options)
			if f.refused && !errors.Is(err, ErrMissesErasures) || !f.refused && err != nil {
				t.Errorf("%s, file %d: %v", name, i, err)
			}
		}
	}
}

func TestAMirrorFollowsAReopening(t *testing.T) {
	reopened := scenario{log: logOf(decides("a", "first"), reopens("a", "doubt")), requests: "decisions, decisions first@1 doubt@2!", outcome: "2 created"}
	reopened.check(t, "a whole export", SignedOptions{Mirror: true})
}

func TestAMirrorErasesTheNamesThatAPlainImportHasPassedOver(t *testing.T) {
	to, log := new(script), logOf(decides("a", "1"), decides("b", "2"), blocksOf("Ann"))
	for _, step := range []struct {
		log    original
		mirror bool
	}{{log[:1], false}, {log, false}, {log, true}} {
		file := step.log.exportWith(t, export.Header{Version: export.Version, ClusterID: "c", Index: step.log[len(step.log)-1].Commit.Index})
		if _, err := Signed(t.Context(), bytes.NewReader(file), to, SignedOptions{Mirror: step.mirror, Confirm: func(Removals) error { return nil }}); err != nil {
			t.Fatal(err)
		}

		if requests := strings.Join(to.requests, ", "); strings.Contains(requests, "erase 0 claims and 1 names") != step.mirror {
			t.Errorf("as a mirror: %t: the requests are %q", step.mirror, requests)
		}
	}
}

func TestARepeatedSelectionMustNotLackWhatTheClusterKeeps(t *testing.T) {
	a, ab, abc := logOf(claim("a")), logOf(claim("a"), claim("b")), logOf(claim("a"), claim("b"), claim("c"))
	ac, withOwn := original{abc[0], abc[2]}, abc.then(claim("own"))
	type file struct {
		log     original
		whole   bool
		refused bool
	}
	for name, c := range map[string]struct {
		stored original
		files  []file
	}{
		"a partner adds claims":            {withOwn, []file{{log: a}, {log: ab}, {log: abc}}},
		"the first claim is erased":        {abc, []file{{log: a}, {log: abc[1:], refused: true}}},
		"a later claim is erased":          {abc, []file{{log: a}, {log: ab}, {log: original{abc[0], abc[2]}, refused: true}}},
		"the copy has erased it too":       {abc[1:], []file{{log: a}, {log: abc[1:]}}},
		"an older file":                    {abc, []file{{log: a}, {log: abc}, {log: ab}}},
		"an older one has an erased claim": {ac, []file{{log: a}, {log: ac}, {log: ab, refused: true}, {log: ac}}},
		"it follows the very first file":   {ac, []file{{log: ac}, {log: ab, refused: true}}},
		"after a whole export":             {ab, []file{{log: ab, whole: true}, {log: abc}}},
		"erased after a whole export":      {ab, []file{{log: ab, whole: true}, {log: abc[1:], refused: true}}},
		"a whole export comes between":     {ab, []file{{log: a}, {log: ab, whole: true}, {log: original{abc[0], abc[2]}, refused: true}}},
	} {
		to := &script{exported: c.stored.export(t, export.Selection{Predicate: "p"})}
		for _, record := range c.stored {
			to.held = append(to.held, record.Entry.(*assertion.Assertion).ContentHash())
		}

		for i, f := range c.files {
			header := export.Header{ClusterID: "c", Index: f.log[len(f.log)-1].Commit.Index}
			if !f.whole {
				header.Selection = &export.Selection{Predicate: "p"}
			}

			to.requests = nil
			_, err := Signed(t.Context(), bytes.NewReader(f.log.exportWith(t, header)), to, SignedOptions{})
			if f.refused && (!errors.Is(err, ErrMissesErasures) || len(to.requests) > 0) || !f.refused && err != nil {
				t.Errorf("%s, file %d: %v, after %q", name, i, err, to.requests)
			}
		}
	}
}

// writersScript is a cluster as it answers an API key with the role write.
type writersScript struct{ *script }

func (writersScript) Restore(context.Context, [][]byte) (*v1.RestoreResponse, error) {
	return nil, problem(http.StatusForbidden, v1.CodeForbidden)
}

func (writersScript) RestoreInOrder(context.Context, v1.RestoreRequest) (*v1.RestoreResponse, error) {
	return nil, problem(http.StatusForbidden, v1.CodeForbidden)
}

func (writersScript) Export(context.Context, client.ExportQuery) (io.ReadCloser, error) {
	return nil, problem(http.StatusForbidden, v1.CodeForbidden)
}

func (s writersScript) RecordExport(_ context.Context, file v1.ImportedExport) (*v1.ImportStepsResponse, error) {
	return s.recordExport(file, false)
}

func TestNeitherAnotherKeyNorAnInterruptionHidesAnErasure(t *testing.T) {
	abc := logOf(claim("a"), claim("b"), claim("c"))
	a, ab, ac, withOwn := abc[:1], abc[:2], original{abc[0], abc[2]}, abc.then(claim("own"))
	type file struct {
		log                         original
		since                       uint64
		admin, interrupted, refused bool
	}
	for name, c := range map[string]struct {
		stored original
		files  []file
	}{
		"a writer's nightly job":          {withOwn, []file{{log: a}, {log: ab}, {log: ab}, {log: abc}}},
		"an administrator takes it over":  {withOwn, []file{{log: a}, {log: a, admin: true}, {log: ab, admin: true}, {log: abc}}},
		"a writer stands in for a night":  {withOwn, []file{{log: a, admin: true}, {log: ab}, {log: abc, admin: true}}},
		"changes skip what a try brought": {a, []file{{log: a, interrupted: true}, {log: abc[2:], since: 2, refused: true}}},
		"the job is interrupted":          {withOwn, []file{{log: a, interrupted: true}, {log: a}, {log: ab, interrupted: true}, {log: abc}}},
		"an erasure stops both keys":      {ab, []file{{log: ab}, {log: ac, refused: true}, {log: ac, admin: true, refused: true}}},
		"a writer has brought that claim": {ab, []file{{log: a, admin: true}, {log: ab}, {log: ac, admin: true, refused: true}}},
		"a first try has brought it":      {ab, []file{{log: ab, interrupted: true}, {log: ac, refused: true}}},
		"a later try has brought it":      {ab, []file{{log: a}, {log: ab, interrupted: true}, {log: ac, refused: true}}},
		"a writer's file is skipped":      {a, []file{{log: a}, {log: abc[2:], since: 2, admin: true, refused: true}, {log: abc[1:], since: 1, admin: true}}},
		"the job goes on after changes": {ab, []file{
			{log: a}, {log: ab[1:], since: 1, admin: true}, {log: abc, refused: true}, {log: abc, admin: true}, {log: withOwn},
		}},
	} {
		node := &script{exported: c.stored.export(t, export.Selection{Predicate: "p"})}
		for i, f := range c.files {
			var to Cluster = writersScript{node}
			if f.admin {
				to = node
			}
			node.requests, node.replies = nil, nil
			if f.interrupted {
				node.replies = map[string]string{"claims a": "down", "claims a b": "down"}
			}

			header := export.Header{ClusterID: "c", Index: f.log[len(f.log)-1].Commit.Index, Selection: &export.Selection{Predicate: "p", Since: f.since}}
			_, err := Signed(t.Context(), bytes.NewReader(f.log.exportWith(t, header)), to, SignedOptions{})
			refused := errors.Is(err, ErrMissesErasures) && len(node.requests) == 0
			if refused != f.refused || (err != nil) != (f.refused || f.interrupted) {
				t.Errorf("%s, file %d: %v, after %q", name, i, err, node.requests)
			}
		}
	}
}

func TestAWriterStopsAtTheTombstoneOfAStoredClaim(t *testing.T) {
	to := writersScript{new(script)}
	file := logOf(claim("a"), erasedClaim("b")).exportWith(t, export.Header{ClusterID: "c", Index: 9})

	_, err := Signed(t.Context(), bytes.NewReader(file), to, SignedOptions{})
	if !errors.Is(err, ErrMissesErasures) || slices.Contains(to.requests, "claims a") {
		t.Errorf("%v, after %q", err, to.requests)
	}
}

// oldScript is a node of version 0.10.
type oldScript struct{ *script }

func (oldScript) RecordExport(context.Context, v1.ImportedExport) (*v1.ImportStepsResponse, error) {
	return nil, problem(http.StatusBadRequest, assertion.CodeUnknownField)
}

func TestAnOldNodeTakesAFileOfChangesWithoutARecord(t *testing.T) {
	to, warned := oldScript{new(script)}, false
	file := logOf(claim("a")).exportWith(t, export.Header{ClusterID: "c", Index: 9, Selection: &export.Selection{Since: 5}})

	_, err := Signed(t.Context(), bytes.NewReader(file), to, SignedOptions{Warned: func(string) { warned = true }})
	if err != nil || !warned || !slices.Contains(to.requests, "claims a") {
		t.Errorf("%v, after %q; warned: %t", err, to.requests, warned)
	}
}
