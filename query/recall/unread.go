package recall

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// Only a model can tell whether a passage repeats an old value or returns to it. So until one has read the
// passage, no older fact makes it outdated.

// mayReturnTo reports whether a passage is unread, and was said after the fact that has replaced a claim.
// The assistant cannot return to a forgotten value, whatever a model will make of its words.
func (m *marker) mayReturnTo(p *passage, replaced assertion.Hash, now *v1.Drawn) (bool, error) {
	if newer, err := m.isUnreadAndNewer(p, now); !newer || err != nil {
		return false, err
	}
	claim, err := m.View.Get(replaced)
	if err != nil {
		return false, err
	}
	if p.byAssistant {
		if forgotten, err := m.IsForgotten(claim); forgotten || err != nil {
			return false, err
		}
	}
	withdrawn, err := m.saidAfter(claim, &now.Answer) // an older fact cannot have replaced it
	return !withdrawn, err
}

// withoutEarlierReadings takes from an unread note that was said anew the marks of the time before.
func (m *marker) withoutEarlierReadings(p *passage, answer *v1.Answer, drawn []v1.Drawn) ([]v1.Drawn, error) {
	if answer.Verdict != v1.VerdictOutdated {
		return drawn, nil
	}
	if own, err := p.hasClaims(m.Reader); own || err != nil {
		return drawn, err
	}
	var kept []v1.Drawn
	for i := range drawn {
		newer, err := m.isUnreadAndNewer(p, &drawn[i])
		if err != nil {
			return nil, err
		}
		if !newer {
			kept = append(kept, drawn[i])
		}
	}
	unmarked, err := m.StandingOf(p.Claim)
	if err != nil {
		return nil, err
	}
	answer.Verdict = unmarked.Answer.Verdict
	answer.Reason = unmarked.Answer.Reason
	answer.Status = unmarked.Answer.Status
	return query.MarkByWorst(answer, kept), nil
}

// isUnreadAndNewer reports whether a passage is unread, and newer than the values that would make it outdated.
// A decision stands whatever is said after it.
func (m *marker) isUnreadAndNewer(p *passage, now *v1.Drawn) (bool, error) {
	if now.Standing != v1.VerdictOutdated || len(now.Answer.Shown) == 0 || now.Answer.Verdict == v1.VerdictSettled {
		return false, nil
	}
	if after, err := m.saidAfter(p.Claim, &now.Answer); !after || err != nil {
		return false, err
	}
	return m.IsUnread(p.Hash)
}

// saidAfter reports whether a claim was said after all values that an answer shows.
func (m *marker) saidAfter(claim *assertion.Claim, a *v1.Answer) (bool, error) {
	if slices.ContainsFunc(a.Shown, func(v v1.AnswerValue) bool { return v.Newest > claim.Timestamp }) {
		return false, nil
	}
	said, err := m.whenSaid(claim)
	if err != nil {
		return false, err
	}
	for _, source := range sourcesOf(a.Shown) {
		if source.Timestamp < claim.Timestamp {
			continue
		}
		fact, err := m.View.Get(source.Claim)
		if err != nil {
			return false, err
		}
		if stated, err := m.whenSaid(fact); err != nil || stated.compare(said) >= 0 {
			return false, err
		}
	}
	return true, nil
}

// whenSaid gives a claim the place of its passage, since later messages may be stored before a model replies.
func (m *marker) whenSaid(claim *assertion.Claim) (moment, error) {
	said := momentOf(claim)
	if len(claim.DerivedFrom) == 0 {
		return said, nil
	}
	switch origin, err := m.View.Get(claim.DerivedFrom[0]); {
	case errors.Is(err, cluster.ErrNotFound), errors.Is(err, cluster.ErrErased):
	case err != nil:
		return said, err
	case assertion.IsPassage(origin.Predicate):
		said.stored = origin.Commit.Position
	}
	return said, nil
}
