package exports

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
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
		to := new(script)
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
