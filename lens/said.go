package lens

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// Said returns what the sources of some claims on one question say at a time: the values and denials that
// hold then and that their source has not replaced, each with its signer, newest first. This is the first
// step of Weigh, before any source is compared with another.
func Said(predicate string, claims []*assertion.Claim, at uint64, rules Rules) []assertion.Voice {
	in := Input{Predicate: predicate, At: at, Stated: claims, Version: rules.version(), Rules: rules}
	current, _ := in.said(in.statementsInPeriod())

	voices := make([]assertion.Voice, len(current))
	for i, s := range current {
		voices[i] = assertion.Voice{Claim: s.claim, Agent: s.agent}
	}
	return voices
}

// said returns those of the timely statements that their source has not replaced. It also returns the timely
// ones again, without those that are ended or that an announcement has replaced, and with the repetitions by editions.
func (in *Input) said(timely []statement) (current, history []statement) {
	timely = in.withoutInterim(in.withoutEnded(timely))
	current = in.withoutLapsedAmendments(in.unreplaced(timely))
	if len(in.Rules.Editions) > 0 && in.renews() {
		timely = in.renew(timely, current)
	}
	if in.changes() {
		current = in.latestReadings(timely, current)
	}
	return current, timely
}

// Meanings returns a function that gives all spellings of a value the same result. Tolerances play no part in it.
func (r *Rules) Meanings() func(assertion.ObjectValue) measure.Reading {
	return (&Input{Rules: *r}).meanings()
}
