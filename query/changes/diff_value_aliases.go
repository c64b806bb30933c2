package changes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
)

// maxSeveral bounds the questions with several values that a diff examines after an alias.
const maxSeveral = 10_000

// renamedValues adds the questions with a value that the aliases of the chunk have joined with
// another or parted from it. No index has claims by their value, so it reads those that the diff
// selects. If they are too many, it goes on with the questions that have several values now.
func (t *chunk) renamedValues() error {
	if len(t.Entities) == 0 || t.diff.beginsEmpty() {
		return nil
	}
	if t.renames { // a decided value needs no claim
		err := t.EachDecision(t.Scope, query.Forever, func(q assertion.Question) error {
			t.add(q.Subject, q.Predicate)
			return nil
		})
		if err != nil {
			return err
		}
	}
	s := valueSearch{chunk: t, names: map[string]bool{}}
	for _, name := range slices.Concat(t.Entities...) {
		s.names[spelling.Loose(name)] = true
	}
	s.left = v1.MaxScannedClaims
	if complete, err := s.inSelection(); complete || err != nil {
		return err
	}
	s.left = v1.MaxScannedClaims
	t.truncated = t.truncated || t.renames // the alias of a row never changes how a value is spelled
	questions, err := t.View.SeveralValues(t.diff.Filter.Subject, maxSeveral)
	for i := 0; err == nil && i < len(questions); i++ {
		_, err = s.in(assertion.Filter{Subject: questions[i].Subject, Predicate: questions[i].Predicate})
	}
	return err
}

// valueSearch looks for claims whose value is one of some names.
type valueSearch struct {
	*chunk
	// names are spelling.Loose keys, since an alias holds for the other spellings of its names too.
	names map[string]bool
	left  int // claims that may still be read
}

// inSelection searches the subjects of the diff, also under their names that lack its prefix.
func (s *valueSearch) inSelection() (complete bool, err error) {
	prefix, predicate := s.diff.Filter.Subject, ""
	if len(s.predicates) == 1 {
		predicate = s.diff.Filter.Predicate
	}
	if complete, err = s.in(query.Under(prefix, predicate)); !complete || err != nil || prefix == "" || !s.diff.Aliases {
		return complete, err
	}
	aliases, err := s.View.AliasPage(nil, query.MaxNames)
	if err != nil {
		return false, err
	}
	searched := map[string]bool{}
	for _, a := range aliases {
		if strings.HasPrefix(a.Entry.Name, prefix) == strings.HasPrefix(a.Entry.Canonical, prefix) {
			continue
		}
		names, _, err := s.View.Aliases(a.Entry.Name)
		if err != nil {
			return false, err
		}
		for _, name := range names {
			if searched[name] || strings.HasPrefix(name, prefix) || !s.Sees(name) {
				continue
			}
			searched[name] = true
			if complete, err = s.in(assertion.Filter{Subject: name, Predicate: predicate}); !complete || err != nil {
				return false, err
			}
		}
	}
	return len(aliases) < query.MaxNames, nil
}

// in searches the claims on some names, with the diff's other filters.
func (s *valueSearch) in(names assertion.Filter) (complete bool, err error) {
	if s.left <= 0 {
		return false, nil
	}
	f := s.diff.Filter
	f.Subject, f.SubjectPrefix, f.Predicate = names.Subject, names.SubjectPrefix, names.Predicate
	return s.Walk(f, s.left, func(c *assertion.Claim) bool {
		reference, _ := c.Object.Reference()
		text, _ := c.Object.Text()
		s.left--
		if s.names[spelling.Loose(cmp.Or(reference, text))] {
			s.add(c.Subject, c.Predicate)
		}
		return true
	})
}
