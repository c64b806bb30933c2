package scope

import (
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
	if whole.Source == nil || err != nil {
		return out, err
	}
	var name *description
	err = s.view.Descriptions(h, func(d description) (bool, error) {
		bare := NameOnly(d.Entry)
		if *bare == *d.Entry && d.Authority == "" { // as claims name their sources, which is the usual case
			return out.Add(d), nil
		}
		own, err := s.Owns(d)
		if own {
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

// ofPerson begins an Owner that is a prefix, and no id of a key.
const ofPerson = "@"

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

// IsPrefix reports whether an Owner is a prefix, which means the same in every cluster.
func IsPrefix(owner string) bool { return strings.HasPrefix(owner, ofPerson) }

// AsPrefix returns an Owner that is the id of a key as the prefix of that key, and any other as it is.
func AsPrefix(view View, owner string) (string, error) {
	if owner == "" || IsPrefix(owner) {
		return owner, nil
	}
	key, err := view.APIKey(owner)
	if err != nil {
		return "", err
	}
	return ofPerson + key.SubjectPrefix, nil
}

// Owns reports whether a description belongs to the prefix. One by a key with a wider prefix, or with
// none, does if the prefix cited the source first.
func (s *Scope) Owns(d description) (bool, error) {
	owner, err := AsPrefix(s.view, d.Authority)
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	prefix := strings.TrimPrefix(owner, ofPerson)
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

// CitedFirst reports whether the prefix has the claim that was stored first of those on a source.
func (s *Scope) CitedFirst(source assertion.Hash) (bool, error) {
	if h, ok := s.memory.get(finding{about: source}); ok {
		if first, err := s.view.Get(h); !errors.Is(err, cluster.ErrNotFound) {
			return err == nil && s.HasSubject(first.Subject), err
		}
	}
	first, err := s.view.FirstOnSource(source)
	if first == nil || err != nil {
		return false, err
	}
	s.memory.put(finding{about: source}, first.Hash)
	return s.HasSubject(first.Subject), nil
}
