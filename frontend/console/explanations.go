package console

import (
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// This file has the words by which pages explain the database's terms where they use them.

// option is a choice in a form.
type option struct{ Value, Label string }

// defaultLens is what the server ranks by. The list of claims has weights only if a lens is named.
const defaultLens = "skeptic"

var lensOptions = []option{
	{defaultLens, "the most weight of evidence"},
	{"authority", "the strongest class of source"},
	{"layered", "the most weight in the strongest class"},
	{"consensus", "the most sources"},
	{"recency", "the newest claim"},
	{"confidence", "the most confident claim"},
	{"truth", "the most reliable sources"},
	{"trust", "the most trusted agents"},
	{"votes", "the most votes"},
}

var decayOptions = []option{
	{"", "default"}, {"none", "none"}, {"class", "by class of source"},
	{"30d", "halves in 30 days"}, {"1y", "halves in a year"}, {"5y", "halves in 5 years"},
}

var classExamples = [assertion.NumTiers]string{
	assertion.Regulatory:    "an official record, such as a regulator's label",
	assertion.Clinical:      "a trial or other peer-reviewed work",
	assertion.Observational: "a registry, a survey or other collected data",
	assertion.Expert:        "the opinion of a specialist",
	assertion.Community:     "what a community has gathered, such as a wiki",
	assertion.Anecdotal:     "one person's report, such as a forum post",
}

// classExample says what kind of source belongs to a class.
func classExample(class assertion.SourceClass) string { return classExamples[class.Tier()] }

// classAgeing says how claims of a class lose weight by default.
func classAgeing(class assertion.SourceClass) string {
	const secondsInDay = 24 * 60 * 60
	if halfLife := class.HalfLifeSeconds(); halfLife > 0 {
		return fmt.Sprintf("halves in %.0f days", halfLife/secondsInDay)
	}
	return "does not age"
}

var verdictMeanings = map[verdict]string{
	v1.VerdictConfirmed:    "Several independent sources agree, and none disagrees.",
	v1.VerdictSingleSource: "Only one source says this, so nothing has confirmed it.",
	v1.VerdictLeading:      "Sources disagree, but very little speaks against this value.",
	v1.VerdictDisputed:     "Sources disagree, and the evidence against this value is considerable.",
	v1.VerdictTied:         "The leading values have about the same weight.",
	v1.VerdictSettled:      "A person has decided this question.",
	v1.VerdictChallenged:   "A person has decided this question, but a later claim disagrees.",
	v1.VerdictNone:         "Nobody has stated anything that counts.",
}

// Meaning explains the verdict in a sentence.
func (w verdict) Meaning() string { return verdictMeanings[w] }
