package lens

import "github.com/stemedb/stemedb/assertion"

// SkepticResult is every value of a question with what stands behind it.
type SkepticResult struct {
	Conflict Conflict
	// Values are all values in descending order of their share of the support. Equal shares are ordered by the rule in
	// ties.go.
	Values      []Candidate
	Explanation Explanation
	// Judgement is nil before RulesV3.
	Judgement *Judgement
}

// Skeptic ranks the values of a question by their support, and scores the conflict. It needs only the totals for
// each value (the tally), not the claims.
func Skeptic(in Input) SkepticResult {
	r := skeptic{}.weigh(in)
	result := SkepticResult{Conflict: r.Conflict, Explanation: r.Explanation, Values: []Candidate{}, Judgement: r.Judgement}
	if r.Winner != nil {
		result.Values = append(append(result.Values, *r.Winner), r.RunnersUp...)
	}
	return result
}

// skeptic answers with the value of the largest support, and says how much
// stands against it. Its score and its confidence are the share.
type skeptic struct{}

func (skeptic) Name() string { return "skeptic" }
func (skeptic) Rule() string {
	return "every value is weighed by its share of the support; conflict_score is the normalised entropy of the shares"
}
func (skeptic) Needs() Needs { return NeedsTally }

func (l skeptic) Resolve(in Input) (*Resolution, error) { return l.weigh(in), nil }

func (l skeptic) weigh(in Input) *Resolution {
	in = in.adaptedTo(l)
	ranked := in.bySupport()
	r := resolve(l, in, ranked)
	if r.supported() {
		r.Confidence = r.Winner.Share
		if in.Terse {
			return r
		}
		r.setReason("%s by %s; %s has the largest share, %.6g",
			plural(uint64(len(ranked)), "value"), plural(r.Explanation.Voices, "voice"), quoted(r.Winner), r.Winner.Share)
	}
	return r
}

// bySupport returns the values of the input by falling share.
func (in *Input) bySupport() []Candidate {
	return in.ties.sortTies(sortByShare(in.candidates()), isTie)
}

// bySupport returns the values of a tally by falling share.
func bySupport(t *assertion.Tally) []Candidate { return sortByShare(candidates(t)) }

func sortByShare(all []Candidate) []Candidate {
	for i := range all {
		all[i].Score = all[i].Share
	}
	rank(all)
	return all
}
