package query

import (
	"errors"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

const (
	// maxHashMatches bounds the hashes that are examined for one prefix, and
	// maxHashesListed those that a refusal names.
	maxHashMatches  = 64
	maxHashesListed = 5
)

// hashFinders look up the hashes of each kind by a prefix.
var hashFinders = map[v1.HashKind]func(HashView, assertion.HashPrefix, int) ([]assertion.Hash, error){
	v1.HashOfClaim:  HashView.ClaimHashes,
	v1.HashOfSource: HashView.SourceHashes,
	v1.HashOfEpoch:  HashView.EpochHashes,
	v1.HashOfAgent:  HashView.AgentHashes,
}

// Expands reports whether ExpandHash knows a kind of hash.
func Expands(kind v1.HashKind) bool { return hashFinders[kind] != nil }

// HashRequest asks for the full hash that begins with some digits.
type HashRequest struct {
	Kind   v1.HashKind
	Prefix assertion.HashPrefix
	// Field and Digits are the name and the text of the parameter, for a refusal.
	Field, Digits string
}

// ExpandHash returns the only hash with a prefix among those in the reader's scope.
func (r Reader) ExpandHash(req HashRequest) (*v1.HashResponse, error) {
	matches, err := hashFinders[req.Kind](r.view, req.Prefix, maxHashMatches)
	if err != nil {
		return nil, err
	}
	complete := len(matches) < maxHashMatches
	if r.scope != "" {
		if matches, err = hashesInScope(r.view, req.Kind, matches, r.scope); err != nil {
			return nil, err
		}
	}
	switch {
	case complete && len(matches) == 1:
		return &v1.HashResponse{Hash: matches[0], Kind: req.Kind, Index: r.index()}, nil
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

// NotFoundCode is the code of a hash that does not exist. It is the same for a short hash as for a full one.
func NotFoundCode(kind v1.HashKind) string {
	if kind == v1.HashOfClaim {
		return v1.CodeAssertionNotFound
	}
	return v1.CodeNotFound
}

// hashesInScope keeps the hashes that occur in a claim whose subject begins with scope.
func hashesInScope(v ClaimView, kind v1.HashKind, hashes []assertion.Hash, scope string) (kept []assertion.Hash, _ error) {
	for _, h := range hashes {
		occurs, err := occursInScope(v, kind, h, scope)
		if err != nil {
			return nil, err
		}
		if occurs {
			kept = append(kept, h)
		}
	}
	return kept, nil
}

func occursInScope(v ClaimView, kind v1.HashKind, h assertion.Hash, scope string) (bool, error) {
	f := assertion.Filter{Subject: scope, SubjectPrefix: true,
		Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true}
	switch kind {
	case v1.HashOfClaim:
		claim, err := v.Get(h)
		if errors.Is(err, cluster.ErrErased) {
			return false, nil
		}
		return err == nil && f.Match(claim), err
	case v1.HashOfSource:
		f.Source = &h
	case v1.HashOfEpoch:
		f.Epoch = &h
	case v1.HashOfAgent:
		f.Agent = (*assertion.AgentID)(&h)
	}
	claims, _, _, err := v.Claims(f, 1, v1.MaxScannedClaims)
	return len(claims) > 0, err
}
