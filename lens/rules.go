package lens

import (
	"cmp"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// References that state that a question has no value, or that nobody knows it.
const (
	NoValue      = "stemedb:none"
	UnknownValue = "stemedb:unknown"
)

// The versions of the rules by which claims are counted, grouped and weighed. A
// receipt names the one that it was made by.
const (
	RulesV1 = 1 // those of FromClaims: every signer on a source is a voice, only equal values are one, conflict ages
	RulesV2 = 2 // those of Read
	RulesV3 = 3 // those of Weigh in version 0.3, whose resolutions have a Judgement
	RulesV4 = 4 // those of Weigh in version 0.4
	RulesV5 = 5 // those of Weigh in version 0.5
	RulesV6 = 6 // those of Weigh in version 0.6
	RulesV7 = 7 // those of Weigh in versions 0.7 to 0.9
	RulesV8 = 8 // those of Weigh today
	RulesV9 = 9 // the same, in a receipt whose proof shows the end of a decision or a standing rule
)

// Rules say how a question is read from RulesV2 on, in addition to what the reader joins by a
// Grouping. The zero value is the usual way.
type Rules struct {
	// Description is that of the predicate, nil if there is none.
	Description *assertion.Schema
	// Agents makes every signer on a source a voice of its own.
	Agents bool
	// Decay, if not nil, is how the reader wants evidence to age. By default it is as
	// the description says. Without either, the answer is weighed as Ageing says, and conflict
	// without any decay.
	Decay *assertion.Decay
	// Alias, if not nil, gives every name that aliases join the same one of them, and
	// "" a name that has no alias. From RulesV4 on, that name is the value that is shown, if a claim gives it.
	Alias func(name string) string
	// SubjectAlias, if not nil, takes the place of Alias for subjects. Question needs it if Alias also
	// follows aliases that hold only for the values of this predicate.
	SubjectAlias func(name string) string
	// Spelling, if not nil, gives the words for a name, or "" to keep its own. It decides nothing.
	Spelling func(name string) string

	// The rest is read from RulesV3 on.

	// Version is RulesV3 or a later one for a receipt that was made by those rules. Zero means the newest ones.
	Version int
	// AgeByClass keeps the default decay of RulesV3, by which every class has a half-life.
	AgeByClass bool
	// Decision, if not nil, settles the question.
	Decision *Decision
	// Originals are the claims on the question that no longer count, but from which others are
	// derived, by their hashes. They keep their copies one voice.
	Originals map[assertion.Hash]Original
	// Editions are the latest editions of sources, by source. They break ties between the claims that
	// they cover. Where age counts, these claims are as recent as their editions.
	Editions map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]
	// SourceNames order the editions that have the same position, from RulesV4 on.
	SourceNames map[assertion.Hash]string
	// Speakers has, from RulesV5 on, the only agent whose claims a preferred source answers with. For a
	// source that is not among them, that is the signer of its edition, or any agent if it has none.
	Speakers map[assertion.Hash]assertion.AgentID

	// centres are the numbers that take in those within the tolerance before any other does.
	centres []point
}

// Decision is a settlement: the value that a reviewer has settled a question on, at a log index.
type Decision struct {
	Value assertion.ObjectValue
	Index uint64
	// Detail, if not nil, takes the place of both from RulesV4 on.
	Detail *DecisionDetail
}

// Original is what is known of a claim that was withdrawn.
type Original struct {
	Source      assertion.Hash
	DerivedFrom []assertion.Hash
	// Value is zero if it is erased or hidden. Whatever is derived from the claim is then a copy.
	Value  assertion.ObjectValue
	Denies bool
}

// OriginalOf returns what may be told of a claim that no longer counts.
func OriginalOf(c *assertion.Claim) Original {
	o := Original{Source: c.SourceHash, DerivedFrom: c.DerivedFrom}
	if !c.Review.Hides() {
		o.Value, o.Denies = c.Object, c.Qualifiers().Denies
	}
	return o
}

// version is that of the rules by which Weigh and its shortcuts count.
func (r *Rules) version() int { return cmp.Or(r.Version, RulesV8) }

// upTo returns the rules as they were in a version, unless they are older.
func (r Rules) upTo(version int) Rules {
	r.Version = min(r.version(), version)
	return r
}

// Question gives all names of a question the same one.
func (r *Rules) Question(subject, predicate string) assertion.Question {
	alias := r.SubjectAlias
	if alias == nil {
		alias = r.Alias
	}
	if alias != nil {
		subject = cmp.Or(alias(subject), subject)
	}
	return assertion.Question{Subject: subject, Predicate: r.mainName(predicate)}
}

func (r *Rules) mainName(predicate string) string {
	if d := r.Description; d != nil && !d.Removed && d.Name != "" {
		return d.Name
	}
	return predicate
}

// LearntAs is the name under which trust and reliability on one of the input's predicates are kept.
func (in *Input) LearntAs(predicate string) string {
	if in.Version < RulesV3 {
		return predicate
	}
	return in.Rules.mainName(predicate)
}

// Contains returns a test of whether inner is a more precise form of outer, as a number in a range is.
func (r *Rules) Contains() func(outer, inner assertion.ObjectValue) bool {
	values := relations{description: r.Description, version: r.Version}
	return values.contains
}

// valueAlias is Alias for values. It is nil if aliases cannot join values of the predicate's type.
func (r *Rules) valueAlias() func(string) string {
	if !r.TakesAliases() {
		return nil
	}
	return r.Alias
}

// reader reads values by a version of the rules.
func (r *Rules) reader(version int) *measure.Reader {
	switch {
	case version < RulesV3:
		return measure.NewLegacyReader(r.Description)
	case version < RulesV4:
		return measure.NewLiteralReader(r.Description)
	case version < RulesV5:
		return measure.NewFormerReader(r.Description)
	case version < RulesV6:
		return measure.NewVersion5Reader(r.Description)
	case version < RulesV7:
		return measure.NewVersion6Reader(r.Description)
	case version < RulesV8:
		return measure.NewVersion9Reader(r.Description)
	}
	return measure.NewReader(r.Description)
}

// many reports whether the values of a predicate can coexist.
func (r *Rules) many(predicate string) bool {
	return assertion.ManyValued(predicate, r.Description)
}

// Ageing is how evidence ages by the rules of Weigh. Unless somebody has chosen a decay, only hearsay fades.
func (r *Rules) Ageing() assertion.Decay { return r.ageing(r.version()) }

func (r *Rules) ageing(version int) assertion.Decay {
	d, chosen := r.decay()
	if chosen || r.AgeByClass || version < RulesV4 {
		return d
	}
	return assertion.HearsayDecay()
}

// decay returns the decay that somebody has chosen, if anybody has. Conflict then ages too.
func (r *Rules) decay() (d assertion.Decay, chosen bool) {
	if r.Decay != nil {
		return *r.Decay, true
	}
	if r.Description == nil || r.Description.Removed || r.Description.Decay == "" {
		return d, false
	}
	d, err := assertion.ParseDecay(r.Description.Decay)
	return d, err == nil
}

// Counting is how the claims on a question are counted by RulesV2, with the values joined that
// count as one.
func (r *Rules) Counting(predicate string, g Grouping) assertion.Counting {
	return r.counting(predicate, g, RulesV2)
}

// Summing is Counting by the rules of Weigh, for FromSums.
func (r *Rules) Summing(predicate string, g Grouping) assertion.Counting {
	return r.counting(predicate, g, r.version())
}

func (r *Rules) counting(predicate string, g Grouping, version int) assertion.Counting {
	return assertion.Counting{Many: r.many(predicate), Agents: r.Agents, Decay: r.ageing(version), Join: r.joiner(g, version)}
}

// Numbers returns a function that reads a value as one number, in the predicate's unit, and
// returns NaN if it is none. Texts are numbers only where the predicate is described so.
func (r *Rules) Numbers() func(assertion.ObjectValue) float64 { return r.numbers(r.version()) }

func (r *Rules) numbers(version int) func(assertion.ObjectValue) float64 {
	if r.Description == nil || !r.Description.Type.Numeric() {
		version = RulesV2 // amounts of different units are on no common scale
	}
	reader := r.reader(version)
	return func(v assertion.ObjectValue) float64 {
		reading := reader.Read(v)
		if reading.Type == assertion.TypeNumber && reading.Low == reading.High {
			return reading.Low
		}
		if number, ok := v.Number(); ok && reading.Type == "" {
			return number
		}
		return math.NaN()
	}
}
