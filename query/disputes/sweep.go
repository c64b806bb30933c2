package disputes

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
)

// subjectSweep goes through all subjects, to find the questions from before the list began to follow the log.
// The zero value is at the first subject.
type subjectSweep struct {
	sweepProgress
	cursor string
}

// sweepProgress is what the file has of a sweep. The cursor cannot be saved, because it holds a name.
type sweepProgress struct {
	// reached is the position of a claim on one of the last subjects that were swept.
	reached assertion.Position
	done    bool
}

// resume returns the sweep that continues from here. If the claim has been erased, that begins again.
func (p sweepProgress) resume(r query.Reader) (subjectSweep, error) {
	s := subjectSweep{sweepProgress: p}
	last, err := r.View.EntryAt(p.reached)
	if claim, ok := last.(*assertion.Assertion); err == nil && ok && !p.done {
		s.cursor = r.View.SubjectCursor(claim.Subject)
	}
	return s, err
}

// step marks the questions of the next subjects, and after the last those that have only a decision.
func (s *subjectSweep) step(r query.Reader, stale staleSet, willBeSaved bool) error {
	subjects, next, err := r.View.Subjects("", s.cursor, r.Engine.Limits.Events)
	if err == nil {
		err = stale.markSubjects(r, subjects)
	}
	if err == nil && next == "" {
		err = (&changes.Touched{Reader: r, Questions: stale, Everything: true}).AddDecisions()
	}
	if err == nil && willBeSaved && len(subjects) > 0 {
		err = s.noteReached(r, subjects[len(subjects)-1])
	}
	if err == nil {
		s.cursor = next
		s.done = next == ""
	}
	return err
}

func (s *subjectSweep) noteReached(r query.Reader, subject string) error {
	claims, _, err := r.View.Page(assertion.Filter{Subject: subject}, "", 1)
	if err == nil && len(claims) > 0 {
		s.reached = claims[0].Commit.Position
	}
	return err
}
