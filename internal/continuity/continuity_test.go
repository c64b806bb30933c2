package continuity_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/continuity"
)

// state has one claim, and the same term throughout.
type state struct {
	id          string
	index, term uint64
	digest      assertion.Hash
	leaves      []assertion.Hash
	claim       assertion.Claim
	missing     error
}

func (s state) Applied() cluster.Applied { return cluster.Applied{Index: s.index, Term: s.term} }
func (s state) ClusterID() string        { return s.id }
func (s state) Digest() assertion.Hash   { return s.digest }
func (s state) TreeSize() uint64         { return uint64(len(s.leaves)) }

func (s state) TermsAt(uint64) (lowest, highest uint64, err error) { return s.term, s.term, nil }

func (s state) Get(assertion.Hash) (*assertion.Claim, error) { return &s.claim, s.missing }

func (s state) MayHaveExpired(assertion.Position) bool { return false }

func (s state) LeafHashes(from, to uint64) ([]assertion.Hash, error) { return s.leaves[from:to], nil }

func TestAMarkIsContinuedOnlyByItsOwnHistory(t *testing.T) {
	marked := state{id: "one", index: 7, term: 2, digest: assertion.Hash{1}, leaves: []assertion.Hash{{1}, {2}}}
	marked.claim.Commit.Index = 6
	var mark continuity.Mark
	if continues, _ := mark.ContinuedBy(marked); !continues {
		t.Error("a state does not continue the zero mark")
	}
	mark.Note(marked)
	mark.NoteClaim(assertion.Hash{9}, marked.claim.Commit)
	mark.NoteClaim(assertion.Hash{8}, assertion.Commit{Position: assertion.Position{Index: 5}})
	if err := mark.NoteLeaf(marked); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		index            uint64
		change           func(*state)
		continues, ahead bool
	}{
		"the same state":               {7, func(*state) {}, true, false},
		"other records at that index":  {7, func(s *state) { s.digest[0]++ }, false, false},
		"a later state":                {9, func(s *state) { s.digest[0]++; s.leaves = append(s.leaves, assertion.Hash{3}) }, true, false},
		"an earlier state":             {6, func(*state) {}, false, true},
		"an empty state":               {0, func(s *state) { s.id = "" }, false, true},
		"another cluster":              {9, func(s *state) { s.id = "two" }, false, false},
		"another cluster that is back": {6, func(s *state) { s.id = "two" }, false, false},
		"a lower term":                 {9, func(s *state) { s.term-- }, false, false},
		"a higher term":                {9, func(s *state) { s.term++ }, false, false},
		"another leaf":                 {9, func(s *state) { s.leaves = []assertion.Hash{{1}, {3}} }, false, false},
		"a smaller tree":               {9, func(s *state) { s.leaves = s.leaves[:1] }, false, false},
		"the claim is elsewhere":       {9, func(s *state) { s.claim.Commit.Offset++ }, false, false},
		"the claim is missing":         {9, func(s *state) { s.missing = cluster.ErrNotFound }, false, false},
		"the claim is erased":          {9, func(s *state) { s.missing = cluster.ErrErased }, true, false},
	} {
		s := marked
		s.index = c.index
		c.change(&s)
		continues, err := mark.ContinuedBy(s)
		if ahead := mark.AheadOf(s); err != nil || continues != c.continues || ahead != c.ahead {
			t.Errorf("%s: continues is %v and ahead is %v (%v), want %v and %v", name, continues, ahead, err, c.continues, c.ahead)
		}
	}
}
