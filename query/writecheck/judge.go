package writecheck

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// Write is the claims of one request, in their order.
type Write struct {
	// Index is the log index of the last one.
	Index uint64
	Lines []Line
	// Standing asks for Result.Standing.
	Standing bool
	// MayBePlain asks for Result.Plain. The write is then one claim that was created, and nothing else.
	MayBePlain bool
}

// Line is a claim as it was sent, and what became of it.
type Line struct {
	Claim  *assertion.Assertion
	Hash   assertion.Hash
	Status v1.Status
}

// Result is what a response says about a line. It is zero for most.
type Result struct {
	WhyNot   *v1.WhyNot
	Standing []v1.StandingClaim
	// Plain is nil unless the line is a plain update, which counts.
	Plain *query.PlainUpdate
}

// Needs returns the log index that a Reader must have reached to judge the write. New claims can be judged
// from the state before their log entry. So a follower need not wait to hear of their commit, which on
// a quiet cluster takes several times as long as the write. It then does not see other requests in that entry.
func (w Write) Needs() uint64 {
	if w.Index == 0 || slices.ContainsFunc(w.Lines, func(l Line) bool { return l.Status != v1.StatusCreated }) {
		return w.Index
	}
	return w.Index - 1
}

// Judge returns the results that are not zero, by their positions in w.Lines.
func Judge(r query.Reader, w Write) (map[int]Result, error) {
	j := judge{r: r, write: w}
	err := j.run()
	return j.results, err
}

// JudgeOwn is Judge for a write that other signers must not stop. Their claims can use up the limits of the check, so
// where they may have, it looks again without them. A line is then unchecked only if that meets a limit too.
func JudgeOwn(r query.Reader, w Write) (map[int]Result, error) {
	results, err := Judge(r, w)
	if err != nil {
		return nil, err
	}

	var open []int
	for line, result := range results {
		if result.is(v1.ReasonUnchecked) || result.is(v1.ReasonOtherSigner) {
			open = append(open, line)
		}
	}
	if len(open) == 0 {
		return results, nil
	}

	own := judge{r: r, write: w, ownOnly: true}
	if err := own.run(); err != nil {
		return nil, err
	}
	for _, line := range open {
		again := own.results[line]
		if results[line].is(v1.ReasonUnchecked) || again.WhyNot != nil && !again.is(v1.ReasonOtherSigner) {
			results[line] = again
		}
	}
	return results, nil
}

func (r Result) is(reason v1.WhyNotReason) bool { return r.WhyNot != nil && r.WhyNot.Reason == reason }

// Foresee judges a claim as if it were written next, and some others were withdrawn with it. One that is
// stored already keeps its place and its state.
func Foresee(r query.Reader, a *assertion.Assertion, without []assertion.Hash) (*v1.WhyNot, error) {
	w := Write{Index: r.Index(), Lines: []Line{{a, a.ContentHash(), v1.StatusExists}}}
	_, err := r.View.Get(w.Lines[0].Hash)
	switch {
	case errors.Is(err, cluster.ErrNotFound):
		w.Index++
		w.Lines[0].Status = v1.StatusCreated
	case err != nil:
		return nil, err
	}

	j := judge{r: r, write: w, without: without}
	err = j.run()
	return j.results[0].WhyNot, err
}

// judge holds the state of one request.
type judge struct {
	r       query.Reader
	write   Write
	without []assertion.Hash
	results map[int]Result
	// ownOnly says that the values of other signers are not read.
	ownOnly bool
	// lastPredicate spares a batch most lookups of descriptions.
	lastPredicate struct {
		name  string
		names []string // nil if it has only one
	}
	// weighed counts the claims that were given to the lens, and reportedBytes the size of those in results.
	weighed, reportedBytes int
	// weighedForStanding is counted apart, so that announcements do not keep a write from being checked.
	weighedForStanding int
}

// cell is a source on a question. All names of the question give the same cell.
type cell struct {
	assertion.Question
	source assertion.Hash
}

// pendingLine is a line that has yet to be judged.
type pendingLine struct {
	number int
	// alone says that the state has no other statement of its source on the question.
	alone bool
}

func (j *judge) applied() bool { return j.r.Index() >= j.write.Index }

func (j *judge) run() error {
	var cells [][]pendingLine
	positions := map[cell]int{}
	for i, line := range j.write.Lines {
		if !j.judges(line.Claim) {
			continue
		}

		at, aliased, err := j.cellOf(line.Claim)
		if err != nil {
			return err
		}
		alone := false
		if !aliased {
			if alone, err = j.isAlone(line); err != nil {
				return err
			}
		}
		if alone && (j.applied() || len(j.write.Lines) == 1) {
			continue
		}

		position, found := positions[at]
		if !found {
			position = len(cells)
			positions[at] = position
			cells = append(cells, nil)
		}
		cells[position] = append(cells[position], pendingLine{i, alone})
	}

	if j.write.MayBePlain && len(cells) > 0 {
		line := j.write.Lines[0]
		plain, err := j.r.AsPlainUpdate(line.Claim, line.Hash, j.write.Index)
		if err != nil || plain != nil {
			j.results = map[int]Result{0: {Plain: plain}}
			return err
		}
	}

	for _, lines := range cells {
		if len(lines) == 1 && lines[0].alone {
			continue
		}
		if err := j.judgeCell(lines); err != nil {
			return err
		}
	}
	return nil
}

// judges reports whether a claim is meant to answer a question that the reader may see.
func (j *judge) judges(a *assertion.Assertion) bool {
	return a.ParentHash == nil && !assertion.IsReserved(a.Predicate) && j.r.Sees(a.Subject)
}

// cellOf returns the cell of a claim, and whether its question has several names.
func (j *judge) cellOf(a *assertion.Assertion) (at cell, aliased bool, _ error) {
	if j.lastPredicate.name != a.Predicate {
		described, err := j.r.View.Predicate(a.Predicate)
		if err != nil {
			return at, false, err
		}
		j.lastPredicate.name, j.lastPredicate.names = a.Predicate, nil
		if described != nil && len(described.Entry.Aliases) > 0 {
			j.lastPredicate.names = described.Entry.Names()
		}
	}

	subjects, _, err := j.r.SubjectNames(askFor(a))
	if err != nil {
		return at, false, err
	}
	at = cell{assertion.Question{Subject: slices.Min(subjects), Predicate: a.Predicate}, a.SourceHash}
	if j.lastPredicate.names != nil {
		at.Predicate = slices.Min(j.lastPredicate.names)
	}
	return at, len(subjects) > 1 || j.lastPredicate.names != nil, nil
}

func askFor(a *assertion.Assertion) query.Ask {
	return query.Ask{Aliases: true}.About(a.Subject, a.Predicate)
}

// isAlone reports, without reading a claim, whether a line is new and visible, and the state has no other
// statement of its source on the question.
func (j *judge) isAlone(line Line) (bool, error) {
	a := line.Claim
	if line.Status != v1.StatusCreated || !a.Lifecycle.Visible() || isEmpty(a.Qualifiers()) {
		return false, nil
	}

	statements, _, err := j.r.View.SourceOutline(questionOf(a), a.SourceHash, mustBeNewest(a))
	if err != nil {
		return false, err
	}
	if j.applied() {
		statements--
	}
	if statements > 0 {
		return false, nil
	}

	retracted, err := j.r.View.SourceRetracted(a)
	return !retracted, err
}

func questionOf(a *assertion.Assertion) assertion.Question {
	return assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
}

func (j *judge) judgeCell(lines []pendingLine) error {
	statements, err := j.statementsOf(lines)
	if err != nil {
		return err
	}
	if len(statements) == 0 {
		return nil
	}

	h, err := readHistory(j.r, statements, j.without, j.ownOnly)
	if err != nil {
		return err
	}
	for _, s := range statements {
		result, err := j.judgeStatement(h, s)
		if err != nil {
			return err
		}
		for _, line := range s.lines {
			j.note(line, result)
			result.Standing = nil
		}
	}
	return nil
}

func (j *judge) judgeStatement(h *history, s *statement) (result Result, _ error) {
	if j.weighed > maxWeighed {
		return Result{WhyNot: tooMuchToRead()}, nil
	}

	var said []voice
	relevant, alone := h.relevantTo(s)
	if !alone {
		var err error
		if said, err = h.said(j.r, s, relevant); err != nil {
			return result, err
		}
		j.weighed += len(relevant)
		result.WhyNot = h.compare(s, said, relevant, j.r.At)
	}

	if result.WhyNot == nil && h.isTooShortFor(s) {
		result.WhyNot = tooMuchToRead()
	}
	if j.write.Standing && s.oldest.complete {
		standing, err := j.standing(h, s, relevant, said)
		if err != nil {
			return result, err
		}
		result.Standing = standingClaims(standing)
	}
	return result, nil
}

// note keeps the result of a line, without the claims that it names if the response has too many bytes of them.
func (j *judge) note(line int, result Result) {
	if result.WhyNot == nil && result.Standing == nil {
		return
	}

	if j.reportedBytes > maxReportedBytes {
		result = withoutClaims(result)
	}
	j.reportedBytes += bytesOf(result)

	if j.results == nil {
		j.results = map[int]Result{}
	}
	j.results[line] = result
}
