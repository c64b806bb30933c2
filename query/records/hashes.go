package records

import (
	"errors"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxHashMatches bounds the hashes that are examined for one prefix, and
	// maxHashesListed those that a refusal names.
	maxHashMatches  = 64
	maxHashesListed = 5
)

// hashKinds look up the hashes of each kind by a prefix, and say whether a scope has one.
var hashKinds = map[v1.HashKind]struct {
	find   func(query.HashView, assertion.HashPrefix, int) ([]assertion.Hash, error)
	inside func(*scope.Scope, assertion.Hash) (bool, error)
}{
	v1.HashOfClaim:  {query.HashView.ClaimHashes, (*scope.Scope).HasClaim},
	v1.HashOfSource: {query.HashView.SourceHashes, (*scope.Scope).HasSource},
	v1.HashOfEpoch:  {query.HashView.EpochHashes, (*scope.Scope).HasEpoch},
	v1.HashOfAgent:  {query.HashView.AgentHashes, func(s *scope.Scope, h assertion.Hash) (bool, error) { return s.HasAgent(assertion.AgentID(h)) }},
}

// Expands reports whether ExpandHash knows a kind of hash.
func Expands(kind v1.HashKind) bool { return hashKinds[kind].find != nil }

// HashRequest asks for the full hash that begins with some digits.
type HashRequest struct {
	Kind   v1.HashKind
	Prefix assertion.HashPrefix
	// Field and Digits are the name and the text of the parameter, for a refusal.
	Field, Digits string
}

// ExpandHash returns the only hash with a prefix among those in the reader's scope.
func ExpandHash(r query.Reader, req HashRequest) (*v1.HashResponse, error) {
	matches, err := hashKinds[req.Kind].find(r.View, req.Prefix, maxHashMatches)
	if err != nil {
		return nil, err
	}
	complete := len(matches) < maxHashMatches
	matches, err = paging.Keep(matches, len(matches), func(h assertion.Hash) (bool, error) { return showsHash(r, req.Kind, h) })
	if err != nil {
		return nil, err
	}
	switch {
	case complete && len(matches) == 1:
		return &v1.HashResponse{Hash: matches[0], Kind: req.Kind, Index: r.Index()}, nil
	case complete && len(matches) == 0:
		return nil, &fault.Error{Code: NotFoundCode(req.Kind), Field: req.Field,
			Detail: fmt.Sprintf("no %s begins with %s", req.Kind, req.Digits), Fix: "check the digits, or give all 64"}
	}
	detail := fmt.Sprintf("more than one %s begins with %s", req.Kind, req.Digits)
	if len(matches) > 0 {
		detail += ": " + strings.Trim(fmt.Sprint(matches[:min(len(matches), maxHashesListed)]), "[]")
	}
	return nil, &fault.Error{Code: v1.CodeHashAmbiguous, Field: req.Field, Detail: detail, Fix: "give more digits"}
}

// showsHash reports whether a hash is within the reader's scope, and not that of a source or a claim which it may not be shown.
func showsHash(r query.Reader, kind v1.HashKind, h assertion.Hash) (bool, error) {
	inside, err := hashKinds[kind].inside(r.Inside, h)
	if !inside || err != nil || r.Own == nil {
		return inside, err
	}

	switch kind {
	case v1.HashOfSource:
		return r.ShowsSource(h), nil
	case v1.HashOfClaim:
		claim, err := r.View.Get(h)
		if errors.Is(err, cluster.ErrErased) || errors.Is(err, cluster.ErrNotFound) {
			return false, nil
		}
		return err == nil && r.ShowsClaim(&claim.Assertion), err
	default:
		return true, nil
	}
}

// NotFoundCode is the code of a hash that does not exist. It is the same for a short hash as for a full one.
func NotFoundCode(kind v1.HashKind) string {
	if kind == v1.HashOfClaim {
		return v1.CodeAssertionNotFound
	}
	return v1.CodeNotFound
}
