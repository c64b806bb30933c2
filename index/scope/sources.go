package scope

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// WithheldReason stands for the reason why a source was retracted or reinstated, in the prefixes
// that did not cite it first.
const WithheldReason = "[not shown in this scope]"

// description is one that the log has recorded of a source.
type description = assertion.Recorded[*assertion.Source]

// Source is what the prefix is told of a source that it has.
func (s *Scope) Source(h assertion.Hash) (out assertion.SourceRecord, err error) {
	whole, err := s.view.Source(h)
	if err != nil {
		return whole, err
	}
	out.Statuses = slices.Clone(whole.Statuses)
	for i := 0; i < len(out.Statuses) && err == nil; i++ {
		out.Statuses[i].Entry, err = s.status(out.Statuses[i].Entry)
	}
	if err != nil {
		return out, err
	}
	var name *description
	onlyNamed := false
	err = s.view.Descriptions(h, func(d description) (bool, error) {
		bare := NameOnly(d.Entry)
		if *bare == *d.Entry && d.Authority == "" { // as claims name their sources, which is the usual case
			onlyNamed = onlyNamed || out.Source == nil
			return out.Add(d), nil
		}
		own, err := s.Owns(d)
		if own {
			if onlyNamed && d.Authority != "" { // any team's claim may have brought the name
				out.Source = nil
			}
			onlyNamed = false
			return out.Add(d), err
		}
		if name == nil && bare.URI+bare.Title != "" {
			name = &description{Entry: bare, Commit: d.Commit}
		}
		return true, err
	})
	if out.Source == nil {
		out.Source = name
	}
	return out, err
}

// Common returns the description of a source for readers of all subjects, or nil. That of a restricted key
// counts only if it cannot change what stands behind another team's answers: its team has cited the
// source first or nobody has, and no other team did when it was written.
func Common(view View, memory *Cache, source assertion.Hash) (*description, error) {
	var counted, others assertion.SourceRecord
	err := view.Descriptions(source, func(d description) (bool, error) {
		counts, err := countsForAll(view, memory, d)
		if counts {
			return counted.Add(d), err
		}
		// Its name and its content are all that the hash allows, whoever wrote them.
		if bare := NameOnly(d.Entry); bare.URI+bare.Title != "" || d.Entry.Content != "" {
			bare.Content = d.Entry.Content
			others.Add(description{Entry: bare, Commit: d.Commit})
		}
		return true, err
	})
	if others.Source != nil {
		counted.Add(*others.Source)
	}
	return counted.Source, err
}

func countsForAll(view View, memory *Cache, d description) (bool, error) {
	if d.Authority == "" || strings.HasPrefix(d.Authority, onlyFor) {
		return d.Authority == "", nil
	}
	prefix, known, err := prefixOf(view, d.Authority)
	if !known {
		return false, err
	}
	first, cited, err := citedFirst(view, memory, d.Entry.Hash, prefix)
	return first || !cited, err
}

// NameOnly is a description without the texts that its hash was not made from, and without content.
// Whoever cites the source by its name knows that much.
func NameOnly(source *assertion.Source) *assertion.Source {
	bare := &assertion.Source{Hash: source.Hash, SourceClass: source.SourceClass}
	if blake3.Sum256([]byte(source.URI)) == source.Hash {
		bare.URI = source.URI
	}
	if blake3.Sum256([]byte(source.Title)) == source.Hash {
		bare.Title = source.Title
	}
	return bare
}

// HasSource reports whether the prefix cites a source or has described it.
func (s *Scope) HasSource(h assertion.Hash) (has bool, err error) {
	if has, err = s.Cites(h); has || err != nil {
		return has, err
	}
	err = s.view.Descriptions(h, func(d description) (_ bool, err error) {
		if d.Authority != "" {
			has, err = s.Owns(d)
		}
		return !has, err
	})
	return has, err
}

const (
	// ofPerson begins an Owner that is a prefix, and no id of a key.
	ofPerson = "@"
	// onlyFor comes before the Owner of a description that was written while other teams cited its source.
	onlyFor = "only:"
)

// Owner is the authority that the log records with a key's description of a source: none without a
// prefix, else the key's id. A person who has signed in has no stored key, so theirs is the prefix.
func Owner(key *assertion.APIKey) string {
	switch {
	case key.SubjectPrefix == "":
		return ""
	case assertion.IsPerson(key.ID):
		return ofPerson + key.SubjectPrefix
	}
	return key.ID
}

// OwnerOfShared is Owner for a source that other teams cite. It needs assertion.TeamFormat.
func OwnerOfShared(key *assertion.APIKey) string { return onlyFor + Owner(key) }

// CitedOutside reports whether a claim outside the prefix rests on a source. It says yes if there are more
// than scan claims to look at.
func (s *Scope) CitedOutside(source assertion.Hash, scan int) (outside bool, _ error) {
	complete, err := s.view.Walk(inAnyState(assertion.Filter{Source: &source}), scan, func(c *assertion.Claim) bool {
		outside = !s.HasSubject(c.Subject)
		return !outside && s.ctx.Err() == nil
	})
	return outside || !complete, cmp.Or(err, s.ctx.Err())
}

// IsPrefix reports whether an Owner is a prefix, which means the same in every cluster.
func IsPrefix(owner string) bool {
	return strings.HasPrefix(strings.TrimPrefix(owner, onlyFor), ofPerson)
}

// AsPrefix returns an Owner that is the id of a key as the prefix of that key, and any other as it is.
func AsPrefix(view View, owner string) (string, error) {
	if owner == "" || IsPrefix(owner) {
		return owner, nil
	}
	id := strings.TrimPrefix(owner, onlyFor)
	key, err := view.APIKey(id)
	if err != nil {
		return "", err
	}
	return strings.TrimSuffix(owner, id) + ofPerson + key.SubjectPrefix, nil
}

// prefixOf returns the prefix of an Owner. It is unknown if the cluster lacks the key.
func prefixOf(view View, owner string) (prefix string, known bool, err error) {
	if owner, err = AsPrefix(view, owner); errors.Is(err, cluster.ErrNotFound) {
		return "", false, nil
	}
	return strings.TrimPrefix(strings.TrimPrefix(owner, onlyFor), ofPerson), err == nil, err
}

// Owns reports whether a description belongs to the prefix. One by a key with a wider prefix, or with
// none, does if the prefix cited the source first.
func (s *Scope) Owns(d description) (bool, error) {
	prefix, known, err := prefixOf(s.view, d.Authority)
	if !known {
		return false, err
	}
	if own := s.HasSubject(prefix); own || !strings.HasPrefix(s.prefix, prefix) {
		return own, nil
	}
	return s.CitedFirst(d.Entry.Hash)
}

// status is a change of a source's status as the prefix is told of it.
func (s *Scope) status(whole *assertion.SourceStatus) (*assertion.SourceStatus, error) {
	if first, err := s.CitedFirst(whole.Source); first || err != nil {
		return whole, err
	}
	return &assertion.SourceStatus{Source: whole.Source, Retracted: whole.Retracted, Reason: WithheldReason}, nil
}

// CitedFirst reports whether the prefix has the claim that was stored first of those on a source, or had it
// until it was erased.
func (s *Scope) CitedFirst(source assertion.Hash) (bool, error) {
	first, _, err := citedFirst(s.view, s.memory, source, s.prefix)
	return first, err
}

func citedFirst(view View, memory *Cache, source assertion.Hash, prefix string) (first, cited bool, _ error) {
	if owner, err := view.PinnedOwner(source); err != nil {
		return false, true, err
	} else if owner != nil {
		return prefix == "" || slices.Contains(owner.Marks, assertion.OwnerMark(source, prefix)), true, nil
	}
	if h, ok := memory.get(memoKey{about: source}); ok {
		if claim, err := view.Get(h); !errors.Is(err, cluster.ErrNotFound) {
			return err == nil && strings.HasPrefix(claim.Subject, prefix), true, err
		}
	}
	claim, err := view.FirstOnSource(source)
	if claim == nil || err != nil {
		return false, false, err
	}
	memory.put(memoKey{about: source}, claim.Hash)
	return strings.HasPrefix(claim.Subject, prefix), true, nil
}
