package proof_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// node is what a node has signed, and what it sends to prove it.
type node struct {
	t      *testing.T
	leaves []proof.Leaf
	items  []proof.Item
}

// store adds an entry at a log index, and returns the index of its leaf.
func (n *node) store(index uint64, e assertion.Entry) int {
	r := record(n.t, index, e)
	leaf := leafOf(n.t, r)
	n.leaves, n.items = append(n.leaves, leaf), append(n.items, proof.Item{Position: r.Commit.Position, Hash: new(leaf.Hash()), Record: r})
	return len(n.leaves) - 1
}

// drop removes the records of leaves, as an erasure does.
func (n *node) drop(leaves ...int) {
	for _, i := range leaves {
		n.items[i].Record, n.items[i].Erased = nil, &n.leaves[i]
	}
}

func (n *node) head() *v1.CheckpointResponse {
	return &v1.CheckpointResponse{Checkpoint: *treeOf(n.leaves...).checkpoint(uint64(len(n.leaves))), Index: 99}
}

func (n *node) walk(visit func(*proof.Item) error) error {
	for i := range n.items {
		if err := visit(&n.items[i]); err != nil {
			return err
		}
	}
	return nil
}

func (n *node) lines() string {
	var out strings.Builder
	if err := proof.WriteRecords(&out, n.head(), n.walk); err != nil {
		n.t.Fatal(err)
	}
	return out.String()
}

func check(t *testing.T, lines string) *proof.Report {
	t.Helper()
	_, report, err := proof.CheckRecords(strings.NewReader(lines), func(uint64) {})
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestRecordsMakeUpTreesOfEverySize(t *testing.T) {
	n := node{t: t}
	var want []uint64
	for size := range uint64(18) {
		var told []uint64
		head, report, err := proof.CheckRecords(strings.NewReader(n.lines()), func(leaves uint64) { told = append(told, leaves) })
		if err != nil || report.Err() != nil || report.Records != size || head.Checkpoint != n.head().Checkpoint || head.Index != 99 || !slices.Equal(told, want) {
			t.Fatalf("%d leaves: %+v, %+v, %v, with the progress %v", size, head, report, err, told)
		}
		n.store(size+1, claimtest.Claim(int(size)))
		want = append(want, size+1)
	}
}

func TestEveryRecordIsAccountedFor(t *testing.T) {
	claim := claimtest.Claim(1)
	source := &assertion.Source{Hash: assertion.Hash{1}, Title: "a title", URI: "urn:x"}
	redacted := &assertion.Source{Hash: assertion.Hash{1}, URI: "urn:x"}
	const claimLeaf, voteLeaf, otherLeaf, sourceLeaf = 0, 1, 2, 3 // at the log indexes 1 to 4
	eraseClaims := func(hashes ...assertion.Hash) *assertion.Erasure {
		return &assertion.Erasure{ID: "e", Reason: "r", Claims: hashes}
	}
	redact := func(index uint64, e assertion.Entry, fields uint64) *assertion.Erasure {
		return &assertion.Erasure{ID: "e", Reason: "r", Redactions: []assertion.Redaction{{Position: assertion.Position{Index: index}, Hash: entryHash(t, e), Fields: fields}}}
	}
	const (
		changed    = "the assertion at position 1.0 does not match leaf 0: it was changed"
		sourceGone = "the source at position 4.0 (leaf 3) is gone, and no erasure in the log names it"
	)
	for name, c := range map[string]struct {
		happens         func(*node)
		records, erased uint64
		fault           string
	}{
		"nothing":           {func(*node) {}, 4, 0, ""},
		"another value":     {func(n *node) { n.items[claimLeaf].Record.Bytes = n.items[otherLeaf].Record.Bytes }, 3, 0, changed},
		"another time":      {func(n *node) { n.items[claimLeaf].Record.Commit.At-- }, 3, 0, changed},
		"another authority": {func(n *node) { n.items[claimLeaf].Record.Authority = "eve" }, 3, 0, changed},
		"another position":  {func(n *node) { n.items[claimLeaf].Position.Offset++ }, 3, 0, "the assertion at position 1.1 does not match leaf 0"},
		"a damaged record":  {func(n *node) { n.items[voteLeaf].Record.Bytes = []byte{1} }, 3, 0, "the record at position 2.0 (leaf 1) cannot be read"},
		"a lost record":     {func(n *node) { n.items[voteLeaf].Record = nil }, 3, 0, "the record at position 2.0 (leaf 1) is missing"},
		"a lost leaf":       {func(n *node) { n.items = n.items[:3] }, 3, 0, "the 3 leaves do not make up the tree of 4 leaves"},
		"another order":     {func(n *node) { slices.Reverse(n.items) }, 4, 0, "the 4 leaves do not make up the tree of 4 leaves"},
		"no leaves at all":  {func(n *node) { n.items = nil }, 0, 0, "the 0 leaves do not make up the tree of 4 leaves"},
		"an added record": {func(n *node) {
			n.items = append(n.items, proof.Item{Position: assertion.Position{Index: 9}, Record: record(t, 9, claimtest.Claim(9))})
		}, 4, 0, "a record at position 9.0 has no leaf: it was added"},

		"a claim is erased with its vote": {func(n *node) { n.store(5, eraseClaims(claim.ContentHash())); n.drop(claimLeaf, voteLeaf) }, 3, 2, ""},
		"another claim is gone": {func(n *node) { n.store(5, eraseClaims(claim.ContentHash())); n.drop(otherLeaf) },
			4, 0, "the assertion at position 3.0 (leaf 2) is gone"},
		"an erasure names the hash of no claim":    {func(n *node) { n.store(5, eraseClaims(assertion.Hash{})); n.drop(sourceLeaf) }, 4, 0, sourceGone},
		"an entry is erased":                       {func(n *node) { n.store(5, redact(4, source, 0)); n.drop(sourceLeaf) }, 4, 1, ""},
		"an erasure names another position":        {func(n *node) { n.store(5, redact(3, source, 0)); n.drop(sourceLeaf) }, 4, 0, sourceGone},
		"an erasure names another entry":           {func(n *node) { n.store(5, redact(4, redacted, 0)); n.drop(sourceLeaf) }, 4, 0, sourceGone},
		"a part is erased, and the rest is kept":   {func(n *node) { n.store(5, redact(4, source, 1)); n.store(4, redacted); n.drop(sourceLeaf) }, 5, 1, ""},
		"the rest comes before its erasure":        {func(n *node) { n.store(4, redacted); n.store(5, redact(4, source, 1)); n.drop(sourceLeaf) }, 5, 1, ""},
		"a part is erased, and the rest is gone":   {func(n *node) { n.store(5, redact(4, source, 1)); n.drop(sourceLeaf) }, 4, 0, sourceGone},
		"an entry is rewritten without an erasure": {func(n *node) { n.store(4, redacted); n.drop(sourceLeaf) }, 4, 0, sourceGone},
		"a later erasure of a part takes nothing back": {func(n *node) {
			n.store(5, redact(4, source, 0))
			n.store(6, redact(4, source, 1))
			n.drop(sourceLeaf)
		}, 5, 1, ""},
		"the rest of a second erasure is gone": {func(n *node) {
			n.store(5, redact(4, source, 1))
			rest := n.store(4, redacted)
			n.store(6, redact(4, redacted, 2))
			n.drop(sourceLeaf, rest)
		}, 5, 1, "the source at position 4.0 (leaf 5) is gone"},
	} {
		t.Run(name, func(t *testing.T) {
			n := &node{t: t}
			for i, e := range []assertion.Entry{claim, &assertion.Vote{AssertionHash: claim.ContentHash(), Weight: 1, Timestamp: 1}, claimtest.Claim(2), source} {
				n.store(uint64(i+1), e)
			}
			c.happens(n)
			r := check(t, n.lines())
			if r.Records != c.records || r.Erased != c.erased {
				t.Errorf("%d records and %d erased, want %d and %d", r.Records, r.Erased, c.records, c.erased)
			}
			if c.fault == "" && r.Err() != nil || c.fault != "" && (r.Faults != 1 || !invalid(r.Err(), c.fault)) {
				t.Errorf("found %v, want %q", r.Err(), c.fault)
			}
		})
	}
}

func TestOnlyAPIKeysAreWithheld(t *testing.T) {
	n, encode := node{t: t}, base64.StdEncoding.EncodeToString
	key := n.store(1, &assertion.APIKey{ID: "k", Revision: 1, Role: assertion.RoleAdmin, Secret: assertion.Hash{7}})
	lines := n.lines()
	if r := check(t, lines); strings.Contains(lines, encode(n.items[key].Record.Bytes)) || r.Records != 1 || r.Err() != nil {
		t.Errorf("%+v for\n%s", r, lines)
	}
	if r := check(t, strings.Replace(lines, encode(n.leaves[key].Append(nil)), "AQ==", 1)); !invalid(r.Err(), "has no known form") {
		t.Errorf("with a damaged leaf: %v", r.Err())
	}
	n.drop(n.store(2, claimtest.Claim(1)))
	if r := check(t, strings.Replace(n.lines(), `"erased"`, `"withheld"`, 1)); r.Records != 1 || !invalid(r.Err(), "(leaf 1) cannot be read: the node withholds") {
		t.Errorf("with a claim withheld: %+v", r)
	}
	n.items[key].Record.Bytes = []byte{1}
	if err := proof.WriteRecords(io.Discard, n.head(), n.walk); err == nil {
		t.Error("a damaged API key was written")
	}
}

func TestAReportDescribesTheFirstTenFaults(t *testing.T) {
	n, want := node{t: t}, "the proof does not hold: the node's records are not those of its history (faults in all: 12)"
	for i := range 12 {
		n.store(uint64(i+1), claimtest.Claim(i))
		n.items[i].Record = nil
		if i < 10 {
			want += fmt.Sprintf("\nthe record at position %d.0 (leaf %d) is missing", i+1, i)
		}
	}
	if err := check(t, n.lines()).Err(); err == nil || err.Error() != want {
		t.Errorf("got %v\nwant %s", err, want)
	}
}

func TestRecordsThatDoNotComeToTheirEndProveNothing(t *testing.T) {
	n, broken := node{t: t}, errors.New("broken")
	n.store(1, claimtest.Claim(1))
	var unfinished bytes.Buffer
	err := proof.WriteRecords(&unfinished, n.head(), func(visit func(*proof.Item) error) error { return errors.Join(n.walk(visit), broken) })
	if !errors.Is(err, broken) {
		t.Errorf("writing ends with %v", err)
	}
	for want, in := range map[string]io.Reader{
		"after leaf 0: the node stopped before their end": strings.NewReader(""),
		"after leaf 1: the node stopped before their end": strings.NewReader(unfinished.String()),
		"after leaf 1: broken":                            io.MultiReader(strings.NewReader(unfinished.String()), iotest.ErrReader(broken)),
		"after leaf 1: invalid character":                 strings.NewReader(unfinished.String() + "<html>\n"),
		"after leaf 0: ":                                  strings.NewReader(strings.Replace(n.lines(), `"1.0"`, `"first"`, 1)),
	} {
		if head, report, err := proof.CheckRecords(in, func(uint64) {}); err == nil || !strings.Contains(err.Error(), want) || head != nil || report != nil {
			t.Errorf("got %+v, %v; want the error %q", report, err, want)
		}
	}
}

func TestALongLineIsRead(t *testing.T) {
	n := node{t: t}
	n.store(1, claimtest.Claim(1))
	if r := check(t, strings.Replace(n.lines(), `"record":`, `"record":`+strings.Repeat(" ", 1<<20), 1)); r.Records != 1 || r.Err() != nil {
		t.Errorf("%+v", r)
	}
}
