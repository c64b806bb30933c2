package lens

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
)

// Resolution is a lens's answer.
type Resolution struct {
	// Winner is nil if there are no claims.
	Winner *Candidate
	// RunnersUp are all other values, in the lens's order.
	RunnersUp []Candidate
	// Confidence is the lens's own in its winner, 0..1; each lens says what it
	// is. 0 without a winner.
	Confidence float64
	// Conflict is the skeptic's view of the same claims.
	Conflict    Conflict
	Explanation Explanation
	// Judgement is the answer with its verdict. It is nil before RulesV3.
	Judgement *Judgement
}

// supported reports whether the lens has ranked a winner. A question with denials alone has a
// Winner too, but that neither holds nor has any voices.
func (r *Resolution) supported() bool { return r.Winner != nil && r.Winner.Voices > 0 }

// setReason sets the lens's reason for the answer, unless the judgement has set a more accurate one.
func (r *Resolution) setReason(format string, values ...any) {
	if r.Explanation.Decision == "" {
		r.Explanation.Decision = fmt.Sprintf(format, values...)
	}
}

// Explanation says how an answer came about.
type Explanation struct {
	Lens string
	// Parameters are the Input's.
	Parameters map[string]any
	// Rule is how the lens chooses; Decision is its reason for this answer.
	Rule     string
	Decision string
	// TieBreak names the link of the tie rule that decided between equals:
	// support, position, newest, canonical_bytes or log_index; "" if there was no tie.
	TieBreak string
	Values   int
	Voices   uint64
	// At, Index, Source, Scanned and Truncated are the Input's.
	At        uint64
	Index     uint64
	Source    Source
	Scanned   int
	Truncated bool
	// Aliases, Joined and Elsewhen are the Input's.
	Aliases  []string
	Joined   []Joined
	Elsewhen int
	// Decay is how evidence ages, and Many says that values can coexist, by
	// RulesV2.
	Decay string
	Many  bool
	// TrustHash names the trust that weighed the voices, nil if none did.
	TrustHash *assertion.Hash
	// TruthHash names the model of the truth lens, nil if it was not asked;
	// Method is the method that the predicate is resolved by, MethodChoice why.
	TruthHash    *assertion.Hash
	Method       string
	MethodChoice string
	// Weights are the voices behind the answer, filled in by Explain, the
	// heaviest first and at most maxWeights; Unlisted counts the rest.
	Weights  []VoiceWeight
	Unlisted int
}

// explain begins the explanation of an answer to in.
func explain(l Lens, in Input, values []Candidate) Explanation {
	e := Explanation{Lens: l.Name(), Parameters: in.Parameters, Rule: l.Rule(), Values: len(values),
		At: in.At, Index: in.Index, Source: in.Source, Scanned: in.Scanned, Truncated: in.Truncated,
		Aliases: in.Aliases, Joined: in.Joined, Elsewhen: in.Elsewhen}
	if in.Version >= RulesV2 {
		e.Decay, e.Many = in.Rules.ageing(in.Version).String(), in.Rules.many(in.Predicate)
	}
	for i := range values {
		e.Voices += values[i].Voices
	}
	switch {
	case len(values) == 0 && in.Elsewhen > 0:
		e.Decision = fmt.Sprintf("no claim holds at that time; %s at others", plural(uint64(in.Elsewhen), "claim"))
	case len(values) == 0:
		e.Decision = "no claim answers the question"
	}
	return e
}

// resolve makes the Resolution of ranked candidates. Its confidence and
// reason are the lens's to fill in where there is a winner.
func resolve(l Lens, in Input, ranked []Candidate) *Resolution {
	in.markAnswers(ranked)
	r := &Resolution{Explanation: explain(l, in, ranked), RunnersUp: []Candidate{}}
	switch {
	case in.Version < RulesV3:
		r.Conflict = in.conflict(ranked)
	case !in.rankOnly:
		ranked = in.judge(l, ranked, r)
		r.Explanation.Values = len(ranked)
	}
	if len(ranked) > 0 {
		r.Winner = &ranked[0]
		r.RunnersUp = ranked[1:]
		r.Explanation.TieBreak = in.ties.tieBreak(ranked)
	}
	return r
}

// plural is "1 voice", "2 voices".
func plural(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// quoted is a value for a sentence.
func quoted(c *Candidate) string { return series.Quote(display.Value(c.Object)) }

// asWritten quotes the claim that a lens has picked for a candidate, in its own spelling.
func (in *Input) asWritten(c *Candidate) string {
	for _, claims := range [][]*assertion.Claim{in.Stated, in.Claims} {
		if i := slices.IndexFunc(claims, func(claim *assertion.Claim) bool { return c.Claim != nil && claim.Hash == *c.Claim }); i >= 0 {
			return series.Quote(display.Value(claims[i].Object))
		}
	}
	return quoted(c)
}
