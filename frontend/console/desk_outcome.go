package console

import (
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// undone marks a decision that has undone another one.
const undone = "undone"

// decided is what a form has stored. It travels in the address of the page that follows, so that it
// can still be undone after a reload.
type decided struct {
	// question is one of those that were decided in the log entry.
	question question
	logIndex uint64
	how      string
	// left counts the questions that were left alone, because they had changed.
	left int
}

// decidedOf sums up several results. It is nil if all were refused.
func decidedOf(answer *v1.DecidedResponse) *decided {
	done := new(decided)
	for _, r := range answer.Results {
		switch {
		case r.Status == v1.StatusRefused:
			done.left++
		case r.Status == v1.StatusCreated:
			done.question, done.logIndex = question{r.Subject, r.Predicate}, answer.Index
		case done.logIndex == 0:
			done.question, done.logIndex = question{r.Subject, r.Predicate}, r.Decision.LogIndex
		}
	}
	if done.logIndex == 0 {
		return nil
	}
	return done
}

func (d *decided) address(back, place string) string {
	params := address("", "decided", strconv.FormatUint(d.logIndex, 10), "on", d.question.Subject, "about", d.question.Predicate,
		"how", d.how, "left", strings.TrimLeft(strconv.Itoa(d.left), "0"), "place", strings.TrimLeft(place, "0"))
	if strings.Contains(back, "?") {
		params = "&" + params[1:]
	}
	if d.left > 0 || strings.TrimLeft(place, "0") == "" { // it is at the top anyway
		return back + params
	}
	return back + params + "#outcome"
}

// outcome is the notice of what a form has stored.
type outcome struct {
	decisionRow
	Undone      bool
	Left, Place int
}

// outcome reads the decision that the page's address names, or nil. Its form returns to back.
func (v *visit) outcome(back string) (*outcome, error) {
	logIndex, _ := strconv.ParseUint(v.Param("decided"), 10, 53)
	if logIndex == 0 {
		return nil, nil
	}
	d, err := v.findDecision(question{v.Param("on"), v.Param("about")}, logIndex)
	if err != nil || d == nil {
		return nil, err
	}
	left, _ := strconv.ParseUint(v.Param("left"), 10, 16)
	place, _ := strconv.ParseUint(v.Param("place"), 10, 16)
	return &outcome{decisionRow: v.decisionRow(d, back), Undone: v.Param("how") == undone, Left: int(left), Place: int(place)}, nil
}

// findDecision returns the decision on a question in a log entry, or with 0 the last one. It may be nil.
func (v *visit) findDecision(q question, logIndex uint64) (*v1.PastDecision, error) {
	found, err := v.historyOfQuestion(client.HistoryQuery{LogIndex: logIndex,
		Query: client.Query{Subject: q.Subject, Predicate: q.Predicate, Consistency: v.consistency()}})
	if err != nil || len(found.Decisions) == 0 {
		return nil, err
	}
	return &found.Decisions[max(slices.IndexFunc(found.Decisions, func(d v1.PastDecision) bool { return d.Last }), 0)], nil
}
