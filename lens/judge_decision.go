package lens

import "slices"

// decided returns the judgement with the decision first. Other values stay if they can hold with it.
func (j *judge) decided(answer []shown, undecided *Judgement) *Judgement {
	d := j.in.Rules.Decision
	decided := &Candidate{Object: j.in.countsAs(d.Value)}
	for _, known := range [][]Candidate{j.deniedOnly, j.ranked} {
		if i := slices.IndexFunc(known, func(c Candidate) bool { return c.Object == decided.Object }); i >= 0 {
			decided = &known[i]
		}
	}
	with := []shown{{Candidate: decided}}
	for _, s := range answer {
		coexists := j.values.many || j.inLists[s.Object]
		if coexists && s.Object != decided.Object && !IsUnknown(s.Object) && !j.contradict(decided.Object, s.Object) {
			with = append(with, s)
		}
	}
	out, _ := j.judgement(with)
	out.Verdict, out.Newer = Settled, nil
	if slices.ContainsFunc(j.contrary(decided.Object), func(s statement) bool { return s.lastIndex() > d.Index }) {
		out.Verdict = Challenged
	}
	out.Shown[0].Object, out.Shown[0].Verdict = d.Value, out.Verdict
	out.Reason = j.decidedReason(out, undecided, isShown(answer, decided.Object, false))
	return out
}

// decidedReason explains a decision. agrees says whether the evidence shows the decided value too.
func (j *judge) decidedReason(out, undecided *Judgement, agrees bool) string {
	reason := "A reviewer has settled the question on " + j.quote(out.Shown[0].Object) + "."
	if out.Verdict == Challenged {
		reason += " A claim that contradicts the decision was stored after it."
	}
	if !agrees && len(undecided.Shown) > 0 {
		reason += " Without the decision, the answer would be " + j.quoteSome(undecided.Shown) + "."
	}
	return reason
}
