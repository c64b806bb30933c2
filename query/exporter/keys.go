package exporter

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// keyHistory writes the revocations, each with the records of the selection that it voids, and then
// the successions. Where claims are chosen, it writes only those that bear on their signers.
func (x *exportRun) keyHistory() error {
	keys := x.view.Keys()
	changes := keys.Changes()
	if len(changes) == 0 || changes[len(changes)-1].Commit.Index <= x.Since {
		return nil
	}
	voids, concerned := assertion.NewVoidList(keys), map[assertion.AgentID]bool{}
	byAdministrator := slices.ContainsFunc(changes, func(c assertion.Recorded[assertion.Entry]) bool {
		return c.Entry.Kind() == assertion.KindRevocation && assertion.Signers(c.Entry) == nil
	})
	if byAdministrator || x.narrowed() {
		if err := x.readSignatures(voids, concerned); err != nil {
			return err
		}
	}
	var events []assertion.Event
	for _, c := range changes {
		if v, ok := c.Entry.(*assertion.Revocation); ok && (!x.narrowed() || concerned[v.AgentID]) && (!v.Signed() || c.Commit.Index > x.Since) {
			for _, part := range voids.Portable(v, c.Commit) { // any later change may have changed the list
				events = append(events, assertion.Event{Commit: c.Commit, Kind: v.Kind(), Entry: part, Authority: c.Authority})
			}
		}
	}
	for _, c := range changes {
		if s, ok := c.Entry.(*assertion.Succession); ok && (!x.narrowed() || concerned[s.AgentID]) && c.Commit.Index > x.Since {
			events = append(events, assertion.Event{Commit: c.Commit, Kind: s.Kind(), Entry: s, Authority: c.Authority})
		}
	}
	for i := range events {
		if err := x.add(&events[i]); err != nil {
			return err
		}
	}
	return nil
}

// readSignatures lists what is void in the selection, also before Since. It notes the keys with a
// history that have signed in it, and all that successions tie to them.
func (x *exportRun) readSignatures(voids *assertion.VoidList, concerned map[assertion.AgentID]bool) error {
	keys, tied := x.view.Keys(), map[assertion.AgentID][]assertion.AgentID{}
	for _, c := range keys.Changes() {
		if s, ok := c.Entry.(*assertion.Succession); ok {
			tied[s.AgentID], tied[s.Successor] = append(tied[s.AgentID], s.Successor), append(tied[s.Successor], s.AgentID)
		}
	}
	var successions []assertion.Event
	err := x.records(0, func(e *assertion.Event) error {
		_, signers := e.Signed()
		signers = slices.DeleteFunc(signers, func(key assertion.AgentID) bool { return tied[key] == nil && !keys.Revoked(key) })
		if e.Kind == assertion.KindSuccession {
			successions, signers = append(successions, *e), nil
		}
		if len(signers) == 0 {
			return nil
		}
		if selected, err := x.selects(e); err != nil || !selected {
			return err
		}
		for voids.Add(e); len(signers) > 0; signers = signers[1:] {
			if !concerned[signers[0]] {
				concerned[signers[0]], signers = true, append(signers, tied[signers[0]]...)
			}
		}
		return nil
	}, assertion.SignedKinds()...)
	for i := range successions {
		if _, signers := successions[i].Signed(); len(signers) > 0 && (!x.narrowed() || concerned[signers[0]]) {
			voids.Add(&successions[i])
		}
	}
	return err
}

// selects reports whether a signed record belongs to the selection.
func (x *exportRun) selects(e *assertion.Event) (bool, error) {
	if !x.narrowed() {
		return true, nil
	}
	switch entry := e.Entry.(type) {
	case *assertion.Tombstone:
		return x.keepsTombstone(entry, []assertion.Kind{assertion.KindSupersession, assertion.KindEpoch})
	case *assertion.Epoch:
		return x.keepsEpoch(e)
	case *assertion.Supersession, *assertion.ImportStep:
		return x.keepsSupersession(e)
	case *assertion.Vote:
		return x.keepsVote(e)
	}
	return x.keepsClaim(e)
}
