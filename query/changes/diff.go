package changes

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
	"github.com/stemedb/stemedb/query/pass"
)

// The axes of time that a diff may be taken along.
const (
	AxisKnown = "known_at"
	AxisAsOf  = "as_of"
)

// maxDiffPredicates bounds the questions that a diff of one subject compares.
const maxDiffPredicates = 200

// maxDiffClaims bounds the claims that a diff of many subjects lists for each question.
const maxDiffClaims = 10

// maxCompared bounds the questions that one page compares in search of changed answers.
const maxCompared = 5000

// DiffRequest asks what changed between two times, in unix seconds.
type DiffRequest struct {
	query.Ask
	Lens     lens.Lens
	From, To uint64
	// FromIndex and ToIndex, if not 0, choose a state along AxisKnown by a log index. From or To then only says at
	// what time its answers are read. A ToIndex inside a finished publication moves to its end, and the response has it as its Index.
	FromIndex, ToIndex uint64
	// Import, if not nil, takes the place of both times: the diff has what that import changed, along AxisKnown.
	Import *assertion.Hash
	// ToPresent says that To is the current second, which the read then need not wait out.
	ToPresent bool
	// Ahead says that To lies in the future, which AxisAsOf allows.
	Ahead  bool
	Axis   string
	Limit  int
	Cursor DiffCursor
	// OnlyChanged leaves out the questions whose answer is the same, whatever claims came and went.
	OnlyChanged bool
	// TimeLimit is how long a page may take to fill before it ends early; 0 is no limit.
	TimeLimit time.Duration
	// Lists, if not nil, saves a page the work that the one before it has done.
	Lists *ListCache

	// listed bounds the claims in a diff of one subject, which has no further pages.
	listed paging.Budget
	// span is that of the Import.
	span *cluster.Span
}

// Paged reports whether the diff is of a prefix or of everything, and so comes in pages.
func (d *DiffRequest) Paged() bool { return d.Filter.SubjectPrefix || d.Filter.Subject == "" }

// Diff compares claims and answers at two times. It takes an Engine because it may need two
// views: along AxisKnown it reads two past states, and along AxisAsOf one state at two times.
func Diff(ctx context.Context, e *query.Engine, o query.Options, d DiffRequest) (out query.Result[*v1.DiffResponse], err error) {
	compare := func(before, after query.Reader) (err error) {
		out.Index, d.listed = after.Index(), paging.NewBudget(math.MaxInt)
		if out.Response, err = d.compare(before, after); err == nil && o.Audited {
			out.Claims, err = after.ClaimsBehind(d, out.Response)
		}
		return err
	}
	if d.Import != nil {
		err = d.withImport(ctx, e, o, compare)
		return out, err
	}
	to := diffState{param: "to", at: d.To, index: d.ToIndex, past: d.Axis == AxisKnown && !d.ToPresent, later: true}
	after, closeAfter, err := to.open(ctx, e, o)
	if err != nil {
		return out, err
	}
	d.ToIndex = to.index
	defer func() { err = errors.Join(err, closeAfter()) }()
	before := after
	before.At = d.From
	if d.Axis == AxisKnown {
		demand.Waive(ctx, demand.Truth) // a model that is learnt now would change only the later answers
		var closeBefore func() error
		from := diffState{param: "from", at: d.From, index: d.FromIndex, past: true}
		before, closeBefore, err = from.open(ctx, e, o)
		if err != nil {
			return out, err
		}
		defer func() { err = errors.Join(err, closeBefore()) }()
	}
	if !d.Paged() {
		err = compare(before, after)
		return out, err
	}
	// A fork remembers aliases, which every cell of a matched row would otherwise read from the index many times.
	earlier := pass.Fork(before)
	later := pass.Fork(after)
	defer func() { err = errors.Join(err, earlier.View.Close(), later.View.Close()) }()
	err = compare(earlier, later)
	return out, err
}

func (d *DiffRequest) compare(before, after query.Reader) (*v1.DiffResponse, error) {
	out := &v1.DiffResponse{Subject: d.Filter.Subject, From: d.From, To: d.To, Axis: d.Axis, Lens: d.Lens.Name(),
		Questions: []v1.QuestionDiff{}, Index: cmp.Or(d.ToIndex, after.Index())}
	if d.Filter.SubjectPrefix {
		out.Subject += "*"
	}
	hurried, cancel := after.Within(d.TimeLimit)
	defer cancel()
	var err error
	if d.Paged() {
		err = d.comparePage(before, after, func() bool { return hurried.Ctx.Err() != nil }, out)
	} else {
		err = d.compareSubject(before, after, out)
	}
	if err != nil {
		return nil, err
	}

	erased, err := d.missesErasure(before, after)
	if err != nil {
		return nil, err
	}
	out.Incomplete = out.Incomplete || erased

	if len(out.Questions) == 0 && out.NextCursor != "" && hurried.Ctx.Err() != nil {
		err = after.Throttle.OutOfTime()
	}
	if len(out.Questions) == 0 && err == nil {
		out.DidYouMean, err = after.Suggest(d.Ask)
	}
	return out, err
}

// comparePage compares the questions behind the cursor until the page is full, time is up or the chunk ends.
func (d *DiffRequest) comparePage(before, after query.Reader, timeIsUp func() bool, out *v1.DiffResponse) error {
	list, err := d.openList(before, after)
	if err != nil {
		return err
	}
	start, err := list.start(d.Cursor)
	if err != nil {
		return err
	}
	budget := paging.NewBudget(d.Limit)
	position := start
	for ; position == start || !budget.Full() && position-start < maxCompared && !timeIsUp(); position++ {
		found, err := list.reach(position)
		if err != nil {
			return err
		}
		if !found {
			break
		}
		question, err := d.add(before, after, list.questions[position], out)
		if err != nil {
			return err
		}
		if !d.OnlyChanged || !question.SameAnswer() || question.HistoryExpired != nil {
			budget.Add(paging.JSONSize(question))
		}
	}
	slices.SortFunc(out.Questions, func(a, b v1.QuestionDiff) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Predicate, b.Predicate))
	})
	out.Expired = out.Expired || list.chunk.expired
	out.Truncated = out.Truncated || list.chunk.truncated || out.Expired
	out.Incomplete = out.Incomplete || list.chunk.truncated || list.chunk.expiredLater
	if list.mayHave(position) {
		out.NextCursor = list.cursorBehind(position - 1).String()
		d.Lists.put(list)
	} else if list.chunk.next != "" {
		out.NextCursor = DiffCursor{chunk: list.chunk.next}.String()
	}
	return nil
}

// compareSubject compares the questions of one subject.
func (d *DiffRequest) compareSubject(before, after query.Reader, out *v1.DiffResponse) (err error) {
	predicates := []string{d.Filter.Predicate}
	if predicates[0] == "" {
		if predicates, err = d.predicates(d.Filter.Subject, maxDiffPredicates+1, newComparedState(before), newComparedState(after)); err != nil {
			return err
		}
		if len(predicates) > maxDiffPredicates {
			predicates, out.Truncated, out.Incomplete = predicates[:maxDiffPredicates], true, true
		}
	}
	for _, predicate := range predicates {
		if _, err := d.add(before, after, assertion.Question{Subject: d.Filter.Subject, Predicate: predicate}, out); err != nil {
			return err
		}
	}
	return nil
}

// add compares a question, and lists it in out or counts it as unchanged.
func (d *DiffRequest) add(before, after query.Reader, q assertion.Question, out *v1.DiffResponse) (*v1.QuestionDiff, error) {
	question, short, err := d.question(before, after, q)
	if err != nil {
		return nil, err
	}
	out.Truncated = out.Truncated || short
	out.Incomplete = out.Incomplete || question.After.Answer.Truncated // as an expired answer is too
	if question.HistoryExpired != nil {
		out.Expired = true
	} else if question.SameAnswer() && (d.OnlyChanged || len(question.Added)+len(question.Removed) == 0) {
		out.Unchanged++
		return question, nil
	}
	if last := len(out.Questions) - 1; last >= 0 && out.Questions[last].Subject == q.Subject {
		question.Label = out.Questions[last].Label
	} else if question.Label, err = labelInDiff(before, after, q.Subject); err != nil {
		return nil, err
	}
	out.Questions = append(out.Questions, *question)
	return question, nil
}

// labelInDiff is the later label of a row, or the earlier one if the row is gone.
func labelInDiff(before, after query.Reader, subject string) (string, error) {
	if name, err := label.Of(after, subject); name != "" || err != nil {
		return name, err
	}
	return label.Of(before, subject)
}

// comparedState is one of the two states, with the predicates that were read in it. Every alias of a row leads to all
// names of that row, which would otherwise be read again each time.
type comparedState struct {
	query.Reader
	predicatesByName map[string][]string
}

func newComparedState(r query.Reader) comparedState { return comparedState{r, map[string][]string{}} }

// predicates are those of a subject under each name that it has in one of some states: names may have
// been joined or parted between them. It reads up to most of each sort for a name, and calls them as the last state does.
func (d *DiffRequest) predicates(subject string, most int, states ...comparedState) (all []string, err error) {
	for i, r := range states {
		names, _, err := r.SubjectNames(d.About(subject, ""))
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			own, err := lookUpOnce(r.predicatesByName, name, func(name string) ([]string, error) { return d.predicatesUnder(r.Reader, name, most) })
			if err != nil {
				return nil, err
			}
			all = append(all, own...)
		}
		if i == len(states)-1 {
			break
		}
		columns, err := r.MainPredicates(query.Union(nil, all)) // one that loses an alias may have no claim of its own
		if err != nil {
			return nil, err
		}
		all = append(all, columns...)
	}
	return states[len(states)-1].MainPredicates(query.SortedSet(all))
}

// predicatesUnder returns those with a claim or a decision under one name of a subject.
func (d *DiffRequest) predicatesUnder(r query.Reader, name string, most int) ([]string, error) {
	visible, err1 := r.View.Predicates(name, most)
	stated, err2 := r.View.StatedPredicates(name, query.MaxNames)
	// One that is not visible now may have a claim for the reader, which was retracted since.
	hidden, err3 := paging.Keep(query.Union(visible, stated)[len(visible):], most, func(predicate string) (bool, error) {
		return r.Exists(d.Ask.About(name, predicate).Filter)
	})
	settled, err4 := d.settledPredicates(r, name)
	return slices.Concat(visible, hidden, settled), cmp.Or(err1, err2, err3, err4)
}

// settledPredicates are those with a decision under one name of a subject. They need no claim.
func (d *DiffRequest) settledPredicates(r query.Reader, subject string) (predicates []string, err error) {
	at := uint64(query.Forever)
	if d.Axis == AxisAsOf {
		at = r.At
	}
	ever, err := r.View.HasSettlements(subject)
	for q := (assertion.Question{Subject: subject}); ever && len(predicates) < query.MaxNames; predicates = append(predicates, q.Predicate) {
		next, err := r.View.Settlements(subject+"\x00", q, at, 1)
		if len(next) == 0 || err != nil {
			return predicates, err
		}
		q.Predicate = next[0].Entry.Predicate
	}
	return predicates, err
}

// question compares one question at the two times. Short says that it has more
// claims than were read.
func (d *DiffRequest) question(before, after query.Reader, q assertion.Question) (out *v1.QuestionDiff, short bool, err error) {
	then, err := d.answerAt(before, q)
	if err != nil {
		return nil, false, err
	}
	now, err := d.answerAt(after, q)
	if err != nil {
		return nil, false, err
	}
	had, has := &then.input, &now.input
	short = had.Truncated || has.Truncated
	out = compareAnswers(q, &then, &now)
	out.Truncated = short
	// A record whose load was undone has never had a row of its own. The key of its row lists the change.
	inNeitherTable := then.address != q && assertion.IsRowKey(then.address.Subject) && now.cell == nil
	if d.Paged() && (now.address != q || inNeitherTable) {
		if then.address != q { // a row that is new had no cell in a column that is gone
			out.Cell.Before = nil
		}
		leaveOnlyRemoval(out)
		return out, short, nil
	}
	if out.HistoryExpired != nil {
		return out, short, nil
	}
	var cut bool
	out.Added, cut = d.missingFrom(had.Stated, has.Stated)
	out.Truncated = out.Truncated || cut
	out.Removed, cut = d.missingFrom(has.Stated, had.Stated)
	out.Truncated = out.Truncated || cut
	return out, short, nil
}

// askAt asks a question at one of the times.
func (d *DiffRequest) askAt(r query.Reader, subject, predicate string) query.Ask {
	a := d.About(subject, predicate)
	if d.Axis == AxisAsOf {
		a.Filter.AsOf = &r.At
	}
	return a
}

// missingFrom are the newest claims of list that others lack, and at least one if there
// are any; cut says that there are more.
func (d *DiffRequest) missingFrom(others, list []*assertion.Claim) (missing []v1.Assertion, cut bool) {
	limit := d.Limit
	if d.Paged() {
		limit = maxDiffClaims
	}
	there := make(map[assertion.Hash]bool, len(others))
	for _, c := range others {
		there[c.Hash] = true
	}
	missing = []v1.Assertion{}
	for _, c := range slices.SortedFunc(slices.Values(list), assertion.NewestFirst) {
		if there[c.Hash] {
			continue
		}
		if len(missing) == limit || len(missing) > 0 && !d.Paged() && d.listed.Full() {
			return missing, true
		}
		missing = append(missing, v1.FromClaim(c))
		d.listed.Add(c.Size())
	}
	return missing, false
}
