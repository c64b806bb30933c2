package query

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Spellings says under which spelling to write and read names, by the rule that
// v1.SpellingsRequest states. The caller has checked that the request's scope is within the key's.
func (r Reader) Spellings(req v1.SpellingsRequest) (out *v1.SpellingsResponse, err error) {
	r.Scope = cmp.Or(req.Scope, r.Scope)
	out = &v1.SpellingsResponse{Index: r.Index(), DefaultConfidence: DefaultConfidence}
	sameSubject := SubjectField.same
	if req.Scope != "" { // a key's prefix alone is no memory, and its tables may have both a and A
		sameSubject = spelling.SameInMemory
	}
	if out.Subjects, err = r.spellNames(&SubjectField, sameSubject, req.Subjects, req.Exact); err != nil {
		return nil, err
	}
	if out.Predicates, err = r.spellNames(&PredicateField, PredicateField.same, req.Predicates, req.Exact); err != nil {
		return nil, err
	}
	out.Sources, err = r.spellSources(req.Sources, req.Exact)
	return out, err
}

// DefaultConfidence is that of a claim whose author gives none.
const DefaultConfidence = 1.0

func (r Reader) spellNames(field *NameField, keyOf func(name, scope string) string, names []string, exact bool) ([]v1.Spelling, error) {
	similar, first := r.similarNames(field), map[string]string{}
	inUse := func(name string) (bool, error) {
		n, err := r.Uses(field, name, 1)
		return n > 0, err
	}
	return spellEach(field.Label, names, func(given string) (s v1.Spelling, err error) {
		name := unicode15.NFC(given)
		if used, err := inUse(name); used || err != nil {
			return s, err
		}
		spellings, err := field.Spellings(r.View, name)
		if err != nil {
			return s, err
		}
		key := keyOf(name, r.Scope)
		if !exact {
			same := slices.DeleteFunc(slices.Clone(spellings[name]), func(other string) bool { return keyOf(other, r.Scope) != key })
			if s.Use, err = r.mostUsed(field, same); s.Use != "" || err != nil {
				return s, err
			}
			s.Use = first[key]
			if s.Use != "" {
				return s, nil
			}
			first[key] = given
		}
		alike, err := similar(name)
		if err != nil {
			return s, err
		}
		s.Similar, err = paging.Keep(Union(spellings[name], alike), maxWarnedSpellings, inUse)
		return s, err
	})
}

// spellEach calls spell once for each distinct name, and completes its results. A result without
// Use keeps the name. So does a name that no claim could have, because the write will say why.
func spellEach(label string, names []string, spell func(string) (v1.Spelling, error)) ([]v1.Spelling, error) {
	out, done := make([]v1.Spelling, len(names)), map[string]v1.Spelling{}
	for i, name := range names {
		s, ok := done[name]
		if !ok && name != "" && len(name) <= assertion.MaxURIBytes && !strings.ContainsRune(name, 0) {
			var err error
			if s, err = spell(name); err != nil {
				return nil, err
			}
		}
		s.Given, s.Use = name, cmp.Or(s.Use, name)
		s.Changed = s.Use != name
		if s.Changed {
			s.Note = fmt.Sprintf("using the %s %q, which is another spelling of %q", label, s.Use, name)
		}
		out[i], done[name] = s, s
	}
	return out, nil
}

// Uses counts the visible claims in the reader's scope that have a name, up to most. An alias or a
// description counts as one.
func (r Reader) Uses(field *NameField, name string, most int) (n int, err error) {
	f, ok := field.Claims(r.Scope, name)
	if !ok {
		return 0, nil
	}
	_, err = r.Walk(f, ShortScan, func(*assertion.Claim) bool {
		n++
		return n < most
	})
	if n > 0 || err != nil {
		return n, err
	}
	if declared, err := field.declared(r, name); !declared || err != nil {
		return 0, err
	}
	return 1, nil
}

// mostUsed returns the name with the most claims, or "" if none is in use.
func (r Reader) mostUsed(field *NameField, names []string) (best string, _ error) {
	const enough = 100
	most := 0
	for _, name := range names {
		n, err := r.Uses(field, name, min(enough, 1+enough*(len(names)-1)))
		if err != nil {
			return "", err
		}
		if n > most {
			best, most = name, n
		}
	}
	return best, nil
}

// otherSpellings returns the questions with claims that differ from the asked one only in
// spelling, and are not read together with it.
func (r Reader) otherSpellings(a Ask) (others []v1.Suggestion, err error) {
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, err
	}
	predicates, _, err := r.PredicateNames(a.Filter.Predicate)
	if err != nil {
		return nil, err
	}
	allSubjects, err := r.WithSpellings(&SubjectField, subjects)
	if err != nil {
		return nil, err
	}
	allPredicates, err := r.WithSpellings(&PredicateField, predicates)
	if err != nil {
		return nil, err
	}
	checks := 0
	for i, subject := range allSubjects {
		for j, predicate := range allPredicates {
			if i < len(subjects) && j < len(predicates) || !r.Sees(subject) {
				continue
			}
			checks++
			if checks > ShortScan || len(others) == MaxOtherSpellings {
				return others, nil
			}
			if found, err := r.Exists(a.About(subject, predicate).Filter); err != nil {
				return nil, err
			} else if found {
				others = append(others, v1.Suggestion{Subject: subject, Predicate: predicate})
			}
		}
	}
	return others, nil
}

// MaxOtherSpellings bounds the other spellings that an answer names.
const MaxOtherSpellings = 10

// WithSpellings returns names, followed by their other spellings. Short subjects have some too,
// because naming them joins nothing. Other scopes are never named.
func (r Reader) WithSpellings(field *NameField, names []string) ([]string, error) {
	spellings, err := field.Spellings(r.View, names...)
	all := slices.Clone(names)
	for _, name := range names {
		scope := name[:strings.IndexByte(name, '/')+1]
		all = Union(all, slices.DeleteFunc(spellings[name], func(other string) bool {
			return spelling.Same(other) != spelling.Same(name) || field == &SubjectField && !strings.HasPrefix(other, scope)
		}))
	}
	return all, err
}
