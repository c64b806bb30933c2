package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

const (
	// maxNarrower bounds the narrower subjects that an answer lists.
	maxNarrower = 20
	// scannedInList bounds the claims that are read for a question which is one of many in
	// an answer.
	scannedInList = 1000
	// maxSince bounds the claims that are counted after a decision.
	maxSince = 1000
)

// annotate adds what an answer says in addition to the values: what was decided on the question, and
// how narrower subjects answer it.
func (r Reader) annotate(a Ask, in lens.Input, out *v1.Beside) error {
	settled, err := r.decision(a, in)
	if err != nil {
		return err
	}
	out.Settled = settled
	if d := in.Rules.Description; d != nil {
		out.Unit = d.Unit
	}
	below, more, err := r.view.Narrower(a.Filter.Subject, in.Predicate, a.Filter.AsOf != nil, maxNarrower)
	if err != nil {
		return err
	}
	out.NarrowerTruncated = more
	for _, subject := range below {
		each := Ask{Filter: a.Filter, Decay: a.Decay, AgentVoices: a.AgentVoices, Grouping: a.Grouping, scan: scannedInList}
		each.Filter.Subject = subject
		narrower, err := r.input(each, lens.NeedsTally)
		if err != nil {
			return err
		}
		if narrower.Truncated { // a part of the claims answers nothing
			out.NarrowerTruncated = true
			continue
		}
		if answer := lens.Skeptic(narrower); len(answer.Values) > 0 {
			leading := &answer.Values[0]
			out.Narrower = append(out.Narrower, v1.NarrowerAnswer{Subject: subject, Leading: leading.Object, Share: leading.Share,
				ConflictScore: answer.Conflict.Score, Status: string(answer.Conflict.Status)})
		}
	}
	return nil
}
