package console

import (
	"cmp"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/presentation"
)

// verdict is one of the verdicts of api/v1. It prints as a word for people.
type verdict string

// verdictTexts are how pages show each verdict. Their colours are in static/figures.css.
var verdictTexts = map[verdict]struct{ word, gloss, meaning string }{
	v1.VerdictConfirmed:    {"Confirmed", "independent sources agree", "Several independent sources agree, and none disagrees."},
	v1.VerdictSingleSource: {"Single source", "no other source says either way", "Only one source says this, so nothing has confirmed it."},
	v1.VerdictLeading:      {"Leading", "a little dissent", "Sources disagree, but very little speaks against this value."},
	v1.VerdictDisputed:     {"Disputed", "sources disagree", "Sources disagree, and the evidence against this value is considerable."},
	v1.VerdictTied:         {"Tied", "rivals weigh the same", "The leading values have about the same weight."},
	v1.VerdictSettled:      {"Settled", "a person has decided", "A person has decided this question."},
	v1.VerdictChallenged:   {"Challenged", "changed since it was decided", "A person has decided this question, but a later claim disagrees or the decision has lost its support."},
	v1.VerdictQuotation:    {"Quotation", "", "This shows what was said, and not whether that is true."},
	v1.VerdictOutdated:     {"Outdated", "", "This no longer holds, or a claim that was drawn from it does not."},
	v1.VerdictNone:         {"No claims", "", "Nobody has stated anything that counts."},
}

func (w verdict) String() string { return cmp.Or(verdictTexts[w].word, string(w)) }

func (w verdict) Mark() string { return presentation.Mark(string(w)) }

// Meaning explains the verdict in a sentence.
func (w verdict) Meaning() string { return verdictTexts[w].meaning }

// Gloss is the Meaning in a few words, for a legend.
func (w verdict) Gloss() string { return verdictTexts[w].gloss }

// Code is the verdict as the API writes it.
func (w verdict) Code() string { return string(w) }

// Waits reports whether the question waits for a person.
func (w verdict) Waits() bool { return slices.Contains(v1.WaitingVerdicts(), string(w)) }
