package timeline

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// ErrNeedsAllClaims says that no small selection is certain to give the same answer as all claims.
var ErrNeedsAllClaims = errors.New("the answer may depend on any claim of the question")

const (
	// maxSelected bounds the claims of a selection.
	maxSelected = 10_000
	// maxSearched bounds the steps that are taken in search of a claim that may matter.
	maxSearched = 500
)

// Rules are what a selection has to know of the rules that its claims will be weighed by.
type Rules struct {
	// At is the time of the answer.
	At uint64
	// Many says that the values can coexist, and Changes that the newest of them holds.
	Many, Changes bool
	Decay         assertion.Decay
	// Same must be true of all spellings of one value. It is needed only with Changes.
	Same func(a, b assertion.ObjectValue) bool
}

// Selection is a growing set of claims from one History.
type Selection struct {
	history *History
	rules   Rules
	claims  []*assertion.Claim
	loaded  map[assertion.Position]*assertion.Claim
	// current has, for each speaker, the claims that may still count.
	current [][]*assertion.Claim
	// holding are the qualified claims that hold at the time of the answer, and holdingOf those of each speaker.
	holding   []*assertion.Claim
	holdingOf map[int][]*assertion.Claim
	searched  int
}

// Claims returns what is selected, newest first.
func (s *Selection) Claims() []*assertion.Claim {
	claims := slices.Clone(s.claims)
	slices.SortFunc(claims, assertion.NewestFirst)
	return claims
}

// Len is the number of selected claims.
func (s *Selection) Len() int { return len(s.claims) }

// add selects a claim and returns it.
func (s *Selection) add(e *Entry) (*assertion.Claim, error) {
	if c := s.loaded[e.Position]; c != nil {
		return c, nil
	}
	if len(s.claims) == maxSelected {
		return nil, ErrNeedsAllClaims
	}

	c, err := s.history.Load(e)
	if err != nil {
		return nil, err
	}
	if _, amends := c.Amends(); amends || s.misleads(e.Speaker, c) { // an amendment depends on another speaker
		return nil, ErrNeedsAllClaims
	}
	s.loaded[e.Position] = c
	s.claims = append(s.claims, c)
	return c, nil
}

// step counts one step of a search.
func (s *Selection) step() error {
	s.searched++
	if s.searched > maxSearched {
		return ErrNeedsAllClaims
	}
	return nil
}
