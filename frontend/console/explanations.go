package console

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// This file has the words by which pages explain the database's terms where they use them.

// option is a choice in a form.
type option struct{ Value, Label string }

// defaultLens lets the standing rules apply. The list of claims has weights only if a lens is named.
const defaultLens = assertion.DefaultLens

var lensOptions = []option{
	{defaultLens, "the standing rules, or else skeptic"},
	{"skeptic", "the most weight of evidence"},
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
	if class.Hearsay() {
		return fmt.Sprintf("halves in %.0f days unless it was imported", class.HalfLifeSeconds()/secondsInDay)
	}
	return "does not age"
}
