package ingest

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/query"
)

// settle stores a decision that has no condition. One that keeps earlier decisions must not lose a
// colleague's that comes in between, so it gets a condition and is tried until that holds.
func (w *write) settle(asked *assertion.Settlement) (*v1.AssertResponse, error) {
	for {
		decision, adds, last := asked, false, uint64(0)
		var settled []assertion.Question
		err := w.config.Engine.With(w.waitContext(), query.Options{Scope: w.scope(), At: w.config.Now()}, func(r query.Reader) (err error) {
			if !w.Verbatim {
				if err := checkEnd(r, asked); err != nil {
					return err
				}
				if decision, adds, last, err = r.WithBasis(*asked); err != nil {
					return err
				}
			}
			held, err := r.View.Settlement(decision.Subject, decision.Predicate)
			if err != nil {
				return err
			}
			if held != nil && !w.Verbatim && isRetry(*decision, held.Entry) { // a condition would make a new decision of a retry
				if adds, last, err = needsRenewal(r, held); err != nil {
					return err
				} else if !adds {
					decision = new(*held.Entry)
				}
			}
			if adds {
				return nil
			}
			settled, err = r.SettledAs(assertion.Question{Subject: asked.Subject, Predicate: asked.Predicate})
			return err
		})
		if err != nil {
			return nil, err
		}
		if !adds {
			return w.replaceDecisions(decision, settled)
		}
		guarded := decision.If(last)
		guarded.Scope = w.scope()
		if answer, err := w.put(guarded); err == nil || fault.Of(err).Code != v1.CodeDecisionOutdated {
			return answer, err
		}
	}
}

// checkEnd refuses an end that a new decision cannot have. An undo and a restore store a decision as it was.
func checkEnd(r query.Reader, s *assertion.Settlement) error {
	if s.ValidUntil == 0 {
		return nil
	}

	refuse := func(why, fix string) error {
		detail := fmt.Sprintf("the decision on %q of %q %s", fault.Excerpt(s.Predicate), fault.Excerpt(s.Subject), why)
		return &fault.Error{Code: assertion.CodeInvalidField, Field: assertion.MetaValidUntil, Detail: detail, Fix: fix}
	}
	if s.EndedBy(r.At) {
		return refuse("would end at "+unixtime.BoundText(s.ValidUntil)+", which has passed", "give a later time; a year, a month or a date means its beginning in UTC")
	}
	if assertion.IsMatching(s.Predicate) { // only a load joins or parts records, so the end would not
		return refuse("is about matched records, and such a decision cannot end", "leave the end out")
	}

	_, described, err := r.PredicateNames(s.Predicate)
	if err != nil {
		return err
	}

	accepted := slices.DeleteFunc(s.Named(), func(v assertion.DecidedValue) bool { return v.Denied })
	if len(accepted) > 1 || assertion.ManyValued(s.Predicate, described) {
		return refuse("is about a list, and such a decision cannot end", "leave the end out, or store the value as a claim with a period")
	}
	return nil
}

// isRetry reports whether a decision is a retry of the standing one. Rivals that came in between do
// not make it a new one, since its author has not seen them.
func isRetry(decision assertion.Settlement, held *assertion.Settlement) bool {
	if decision.Basis != nil && held.Basis != nil {
		decision.Basis = new(*decision.Basis)
		decision.Basis.Against, decision.Basis.State = held.Basis.Against, held.Basis.State
	}
	return reflect.DeepEqual(&decision, held)
}

// needsRenewal reports whether repeating a standing decision makes a new one, because its row has changed
// or sources have left it. last is then the log index of the question's last decision.
func needsRenewal(r query.Reader, held *assertion.Recorded[*assertion.Settlement]) (renew bool, last uint64, err error) {
	renew, last, err = r.RegroupedSince(held)
	if renew || err != nil {
		return renew, last, err
	}
	return r.HasLostSupport(held.Entry)
}

// maxListedInEntry bounds the claims that the states of one log entry list, which take half a megabyte then.
const maxListedInEntry = 16_000

// addBases gives conditional decisions their bases.
func (w *write) addBases(s *assertion.Settlements) error {
	if w.Verbatim {
		return nil
	}
	return w.config.Engine.With(w.waitContext(), query.Options{Scope: w.scope(), At: w.config.Now()}, func(r query.Reader) error {
		listed := 0
		for i := range s.Decisions {
			if err := checkEnd(r, s.Settlement(i)); err != nil {
				return err
			}
			decision, _, _, err := r.WithBasis(*s.Settlement(i))
			if err != nil {
				return err
			}
			listed += decision.State().Claims()
			if listed > maxListedInEntry && decision.State() != nil {
				decision.State().Unlist()
			}
			s.Decisions[i].Subject, s.Decisions[i].Basis = decision.Subject, decision.Basis
		}
		return nil
	})
}

// replaceDecisions stores a decision, and withdraws those on the same question under its other names,
// which would otherwise outlive it.
func (w *write) replaceDecisions(decision *assertion.Settlement, settled []assertion.Question) (*v1.AssertResponse, error) {
	entries := withdrawals(decision, settled)
	if decision.Value == nil && len(entries) > 0 { // report on an entry that really reopens something
		return w.put(entries[0], append(entries[1:], decision)...)
	}
	return w.put(decision, entries...)
}

// withdrawals reopen a decision's question under the other names by which it is settled.
func withdrawals(decision *assertion.Settlement, settled []assertion.Question) (entries []assertion.Entry) {
	for _, other := range settled {
		if other.Subject != decision.Subject || other.Predicate != decision.Predicate {
			entries = append(entries, &assertion.Settlement{Subject: other.Subject, Predicate: other.Predicate, Reason: decision.Reason, By: decision.By})
		}
	}
	return entries
}
