package api

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

const (
	// maxNarrower bounds the narrower subjects that an answer lists.
	maxNarrower = 20
	// scannedBeside bounds the claims that are read for a question which is one of many in
	// an answer.
	scannedBeside = 1000
	// maxSince bounds the claims that are counted after a decision.
	maxSince = 1000
)

// beside adds what an answer says beside the values: what was decided on the question, and
// how narrower subjects answer it.
func (r reader) beside(a ask, in lens.Input, out *v1.Beside) error {
	settled, err := r.decision(a, in)
	if err != nil {
		return err
	}
	out.Settled = settled
	if d := in.Rules.Description; d != nil {
		out.Unit = d.Unit
	}
	below, more, err := r.view.Narrower(a.filter.Subject, in.Predicate, maxNarrower)
	if err != nil {
		return err
	}
	out.NarrowerTruncated = more
	for _, subject := range below {
		each := ask{filter: a.filter, decay: a.decay, agents: a.agents, grouping: a.grouping, scan: scannedBeside}
		each.filter.Subject = subject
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

// decision returns the newest decision under any name of a question, nil if it is open.
func (r reader) decision(a ask, in lens.Input) (*v1.Settled, error) {
	names := in.Aliases
	if names == nil {
		names = []string{a.filter.Subject}
	}
	held, err := r.settlements(names, in.Predicate, in.Rules.Description)
	if err != nil || len(held) == 0 {
		return nil, err
	}
	return r.settled(slices.MaxFunc(held, func(a, b settlement) int { return a.Commit.Compare(b.Commit.Position) }), names)
}
