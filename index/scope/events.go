package scope

import "github.com/stemedb/stemedb/assertion"

// Tells reports whether the prefix is told of an event, and takes out of it what belongs to others.
func (s *Scope) Tells(e *assertion.Event) (told bool, err error) {
	if s.prefix == "" {
		return true, nil
	}
	if e.Claim != nil {
		return s.HasSubject(e.Claim.Subject), nil
	}
	switch entry := e.Entry.(type) {
	case *assertion.Cosignature:
		return s.HasSubject(entry.Assertion.Subject), nil
	case *assertion.Settlement:
		return s.HasSubject(entry.Subject), nil
	case *assertion.Label:
		return s.HasSubject(entry.Subject), nil
	case *assertion.Alias:
		return s.HasAlias(entry), nil
	case *assertion.Vote:
		return s.HasClaim(entry.AssertionHash)
	case *assertion.Supersession:
		return s.HasClaim(entry.Superseded)
	case *assertion.QuarantineReview:
		return s.HasClaim(entry.Claim)
	case *assertion.Epoch:
		return s.HasEpoch(entry.Hash())
	case *assertion.ImportStep:
		return s.HasStored(entry)
	case *assertion.Succession:
		return s.HasAgent(entry.AgentID)
	case *assertion.Revocation:
		if told, err = s.HasAgent(entry.AgentID); told && err == nil {
			e.Entry, err = s.revocation(entry)
		}
		return told, err
	case *assertion.Schema:
		return s.hasAnyPredicate(entry.Names())
	case *assertion.Source:
		return s.Owns(description{Entry: entry, Commit: e.Commit, Authority: e.Authority})
	case *assertion.SourceStatus:
		if told, err = s.Cites(entry.Source); told && err == nil {
			e.Entry, err = s.status(entry)
		}
		return told, err
	case *assertion.NodeKey:
		return true, nil
	case *assertion.Erasure: // readers must erase their copies, and nobody knows any more whose the claims were
		return entry.Erases(), nil
	}
	return false, nil
}

// revocation returns one that lists only the prefix's claims as void.
func (s *Scope) revocation(whole *assertion.Revocation) (*assertion.Revocation, error) {
	own := *whole
	own.Voids = whole.Voids[:0:0]
	for _, voided := range whole.Voids {
		if has, err := s.HasClaim(voided.Hash); err != nil {
			return nil, err
		} else if has {
			own.Voids = append(own.Voids, voided)
		}
	}
	return &own, nil
}

func (s *Scope) hasAnyPredicate(names []string) (has bool, err error) {
	for i := 0; i < len(names) && !has && err == nil; i++ {
		has, err = s.HasPredicate(names[i])
	}
	return has, err
}
