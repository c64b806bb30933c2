package disputes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/table"
)

// VerdictsRequest asks how many answers on the subjects with a prefix have each verdict. The Window
// is a page of predicates, and of groups.
type VerdictsRequest struct {
	Prefix string
	Window paging.Window
	// Wait, if not nil, is how long to wait for current counts before the last ones will do.
	Wait *time.Duration
	// Table, if not nil, selects the cells in place of Prefix. By, unless it is empty, is the predicate that groups its rows.
	Table *table.TableRequest
	By    string
}

// answerCounts is what is counted of the answers on some subjects.
type answerCounts struct {
	counts   predicateCounts
	entities int
	// disputes are the first v1.MostDisputed of those that wait for a decision, by dissent.
	disputes []*dispute
	// groups is nil unless the rows are grouped.
	groups *grouping
	notes  []string
}

// Verdicts counts the cells of the table. The Tracker's disputeList has the counts of all subjects in
// the present state. Any others are made from the table itself.
func (t *Tracker) Verdicts(r query.Reader, req VerdictsRequest) (out *v1.VerdictsResponse, err error) {
	if err := r.NeedTruthFor(query.ParsedDefaultLens, nil); err != nil { // a count in the background would wait for it without telling the progress
		return nil, err
	}
	if req.Table != nil {
		c, err := t.countTable(r, *req.Table, req.By)
		if err != nil {
			return nil, err
		}
		return req.respond(r, c)
	}

	prefix := cmp.Or(req.Prefix, r.Scope)
	if req.Wait == nil || r.KnownAt != nil {
		err = t.countAnswers(r, prefix, func(r query.Reader, c answerCounts) (err error) {
			out, err = req.respond(r, c)
			return err
		})
		return out, err
	}
	kept := backgroundCount[answerCounts]{&t.counts, prefix, prefix == "", func(r query.Reader) (found answerCounts, size int, err error) {
		err = t.countAnswers(r, prefix, func(_ query.Reader, c answerCounts) error { found = c; return nil })
		return found, len(found.counts), err
	}}
	c, index, fresh, err := kept.within(r, *req.Wait)
	if err != nil {
		return nil, err
	}
	if out, err = req.respond(r, c); err == nil {
		out.Index = index
		out.Freshness = fresh
	}
	return out, err
}

// countAnswers passes on the counts of the subjects with a prefix, and a Reader of the state that they are of.
func (t *Tracker) countAnswers(r query.Reader, prefix string, use func(query.Reader, answerCounts) error) error {
	if prefix == "" && r.KnownAt == nil {
		return withDisputes(r, &t.disputes, true, func(s *disputeState) answerCounts {
			c := answerCounts{counts: s.ledger.counts(), entities: s.ledger.entities}
			for _, d := range s.known {
				if !assertion.IsAgentName(d.Subject, d.Predicate) { // the ledger does not count those
					c.consider(d)
				}
			}
			return c
		}, use)
	}

	c, err := t.countTable(r, table.TableRequest{FindRequest: find.FindRequest{Ask: query.Ask{Filter: query.Under(prefix, ""), Aliases: true}, Lens: query.ParsedDefaultLens}}, "")
	if err != nil {
		return err
	}

	c.notes = nil // the counts of all subjects have none either
	return use(r, c)
}

// countTable counts the cells of a table, and groups its rows by a predicate unless that is empty.
func (t *Tracker) countTable(r query.Reader, req table.TableRequest, by string) (c answerCounts, err error) {
	req.Show, err = r.MainPredicates(req.Show) // two names of one column count once
	if err == nil && by != "" {
		c.groups, err = newGrouping(r, &req, by)
	}
	if err != nil {
		return c, err
	}

	rows, err := t.tables.Table(r, req)
	if err != nil {
		return c, err
	}

	c.counts = predicateCounts{}
	err = rows.Write(r.Ctx, func(line v1.TableLine) error {
		switch {
		case line.Row != nil:
			return c.addRow(r, line.Row)
		case line.End != nil && line.End.Expired:
			return refuseExpired("a question that selects the rows", nil)
		case line.End != nil:
			c.notes = query.Union(line.End.Notes, c.groups.notes(r, req.Show))
		}
		return nil
	})
	return c, err
}

// refuseExpired is the error of counts that would lack the answers of an expired past.
func refuseExpired(what string, horizon *v1.QuestionHorizon) error {
	return &fault.Error{Code: v1.CodeHistoryExpired, Field: "known_at", Horizon: horizon,
		Detail: "the answers cannot be counted, because the history of " + what + " at that time has expired",
		Fix:    "ask about a later time, or choose subjects and columns (show) that still have their past"}
}

func (c *answerCounts) addRow(r query.Reader, row *v1.TableRow) error {
	for predicate, cell := range row.Cells {
		if cell.HistoryExpired != nil {
			return refuseExpired(fmt.Sprintf("%.80q of %.80q", predicate, row.Subject), cell.HistoryExpired)
		}
	}

	group, err := c.groups.add(row)
	if err != nil {
		return err
	}

	c.entities++
	for predicate, cell := range row.Cells {
		if c.groups.onlyGroupsBy(predicate) {
			continue
		}

		verdict := lens.AnswerVerdict(cell.Verdict)
		tallied := indexInTally(verdict, cell.Rule.Decides())
		c.counts.add(predicate, tallied, 1)
		if group != nil { // ranking the disputes would cost more than the table
			group.tally[tallied]++
			continue
		}
		if !awaitsDecision(verdict) || tallied == ruledDisputes || cell.Via != nil { // the cell of a hop is no question that can be decided
			continue
		}

		subjects, _, err := r.SubjectNames(askOfDispute(assertion.Question{Subject: row.Subject, Predicate: predicate}))
		if err != nil {
			return err
		}
		predicates, _, err := r.PredicateNames(predicate)
		if err != nil {
			return err
		}
		q, err := resolveDispute(r, subjects, predicates, sourceSets{})
		if err != nil {
			return err
		}
		c.consider(q.dispute)
	}
	return nil
}

// withOpenExpanded adds the verdicts that v1.VerdictOpen may stand for.
func withOpenExpanded(verdicts []string) []string {
	if slices.Contains(verdicts, v1.VerdictOpen) {
		return slices.Concat(verdicts, v1.WaitingVerdicts())
	}
	return verdicts
}

func awaitsDecision(v lens.AnswerVerdict) bool {
	return slices.Contains(v1.WaitingVerdicts(), string(v))
}

// consider keeps a question if it is among the most disputed, in the order of Conflicts.
func (c *answerCounts) consider(d *dispute) {
	if !d.waits() {
		return
	}
	order := ConflictsRequest{ByDissent: true}
	at, there := slices.BinarySearchFunc(c.disputes, d, func(a, b *dispute) int { return order.sortKeyOf(a).compare(order.sortKeyOf(b)) })
	if !there && at < v1.MostDisputed {
		c.disputes = paging.First(slices.Insert(c.disputes, at, d), v1.MostDisputed)
	}
}

// WithVerdicts implements table.VerdictIndex. A list that would first have to be built saves nothing, so it then returns nil.
func (t *Tracker) WithVerdicts(r query.Reader, verdicts []string) (found table.EntitySet, _ error) {
	if demand.Gates(r.Ctx, demand.Disputes) {
		return nil, nil
	}
	asked := r.Index()
	err := withDisputes(r, &t.disputes, false, func(s *disputeState) *entitySet {
		return &entitySet{s.ledger.freeze(), make([]bool, s.ledger.answers.Len())}
	}, func(r query.Reader, entities *entitySet) error {
		if r.Index() == asked {
			entities.addVerdicts(withOpenExpanded(verdicts))
			found = entities
		}
		return nil
	})
	return found, err
}

// respond adds up the counts under the main names of their predicates.
func (req VerdictsRequest) respond(r query.Reader, c answerCounts) (*v1.VerdictsResponse, error) {
	joined := predicateCounts{}
	total := verdictTally{}
	for predicate, tally := range c.counts {
		names, _, err := r.PredicateNames(predicate)
		if err != nil {
			return nil, err
		}
		for verdict, n := range tally {
			joined.add(names[0], verdict, n)
			total[verdict] += n
		}
	}
	out := &v1.VerdictsResponse{
		Counts: total.named(), Entities: c.entities, PredicateCount: len(joined), Predicates: []v1.PredicateVerdicts{},
		Notes: c.notes, Index: r.Index(),
	}
	out.Groups, out.GroupCount = c.groups.page(req.Window)
	out.NextCursor = req.Window.Next(max(len(joined), out.GroupCount))
	for _, predicate := range paging.InWindow(req.Window, slices.Sorted(maps.Keys(joined))) {
		out.Predicates = append(out.Predicates, v1.PredicateVerdicts{Predicate: predicate, Counts: joined[predicate].named()})
	}
	for _, d := range c.disputes {
		out.MostDisputed = append(out.MostDisputed, v1.DisputedQuestion{Subject: d.Subject, Predicate: d.Predicate})
	}
	return out, nil
}

// countedVerdicts are in the order of a verdictTally. The last are the disputes that a standing rule decides.
var countedVerdicts = [...]lens.AnswerVerdict{lens.Confirmed, lens.SingleSource, lens.Leading, lens.Disputed, lens.Tied, lens.Settled, lens.Challenged, lens.Disputed}

const ruledDisputes = len(countedVerdicts) - 1

// indexInTally is -1 for a question without an answer.
func indexInTally(verdict lens.AnswerVerdict, ruled bool) int {
	if ruled && verdict == lens.Disputed {
		return ruledDisputes
	}
	return slices.Index(countedVerdicts[:], verdict)
}

type verdictTally [len(countedVerdicts)]int

func (t verdictTally) named() v1.VerdictCounts {
	counts := v1.VerdictCounts{Confirmed: t[0], SingleSource: t[1], Leading: t[2], Disputed: t[3] + t[ruledDisputes], Tied: t[4], Settled: t[5], Challenged: t[6]}
	for i, n := range t {
		counts.Total += n
		if awaitsDecision(countedVerdicts[i]) && i != ruledDisputes {
			counts.Open += n
		}
	}
	return counts
}

// predicateCounts has no entry for a predicate without answers.
type predicateCounts map[string]verdictTally

func (c predicateCounts) add(predicate string, verdict, n int) {
	tally := c[predicate]
	tally[verdict] += n
	c[predicate] = tally
	if tally == (verdictTally{}) {
		delete(c, predicate)
	}
}
