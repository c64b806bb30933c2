package index

import (
	"bytes"
	"errors"

	"github.com/stemedb/stemedb/assertion"
)

// IsLoneVoice reports whether all visible claims on a question are those of one signer on one source, and have no
// period or denial. It reads no claim, and says false where it would have to.
func (v *View) IsLoneVoice(q assertion.Question, source assertion.Hash, key assertion.AgentID) (lone bool, err error) {
	w := agentWalk{view: v, agent: v.Keys().Voice(key)}
	if !v.keepsStatements(w.agent) {
		return false, nil
	}
	defer func() { err = errors.Join(err, w.close()) }()

	state, err := v.storedState(question(q.Subject, q.Predicate))
	if err != nil || state.qualified > 0 {
		return false, err
	}

	if state.inline {
		for e := range state.inlineList.entries {
			if e.source() != nameTag(source[:]) || e.agent() != nameTag(w.agent[:]) {
				return false, nil
			}
		}
		return true, nil
	}

	lone, err = w.hasOnly(supportKey(supportSource, state.id[:]), source[:])
	if err != nil || !lone {
		return false, err
	}
	return w.hasOnly(supportKey(supportCurrent, state.id[:], source[:]), w.agent[:])
}

// hasOnly reports whether a single key has a prefix, and goes on with rest.
func (w *agentWalk) hasOnly(prefix, rest []byte) (bool, error) {
	it, err := w.below(prefix)
	if err != nil {
		return false, err
	}

	only := it.First() && bytes.Equal(it.Key()[len(prefix):], rest) && !it.NextPrefix() // a busy key has many versions
	return only, w.view.db.checkCorruption(it.Error())
}
