package query

import (
	"cmp"
	"encoding/binary"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// VerdictsRequest asks how many answers on the subjects with a prefix have each verdict. The Window
// is a page of predicates.
type VerdictsRequest struct {
	Prefix string
	Window Window
}

// Verdicts counts the cells of the table. The Engine's disputeList has the counts of all subjects in
// the present state. Any others are made from the table itself.
func (r Reader) Verdicts(req VerdictsRequest) (out *v1.VerdictsResponse, err error) {
	respond := func(r Reader, counts predicateCounts) (err error) {
		out, err = req.respond(r, counts)
		return err
	}
	if req.Prefix == "" && r.scope == "" && r.known == nil {
		err = withDisputes(r, true, func(s *disputeState) predicateCounts { return maps.Clone(s.ledger.counts) }, respond)
		return out, err
	}
	table, err := r.Table(TableRequest{FindRequest: FindRequest{Ask: Ask{Filter: Under(cmp.Or(req.Prefix, r.scope), ""), Aliases: true}, Lens: defaultLens}})
	if err != nil {
		return nil, err
	}
	counts := predicateCounts{}
	err = table.Write(r.ctx, func(line v1.TableLine) error {
		if line.Row != nil {
			for predicate, cell := range line.Row.Cells {
				counts.add(predicate, slices.Index(countedVerdicts[:], lens.AnswerVerdict(cell.Verdict)), 1)
			}
		}
		return nil
	})
	if err == nil {
		err = respond(r, counts)
	}
	return out, err
}

// respond adds up the counts under the main names of their predicates.
func (req VerdictsRequest) respond(r Reader, counts predicateCounts) (*v1.VerdictsResponse, error) {
	joined, total := predicateCounts{}, verdictTally{}
	for predicate, tally := range counts {
		names, _, err := r.predicateNames(predicate)
		if err != nil {
			return nil, err
		}
		for verdict, n := range tally {
			joined.add(names[0], verdict, n)
			total[verdict] += n
		}
	}
	out := &v1.VerdictsResponse{Counts: total.named(), Predicates: []v1.PredicateVerdicts{}, NextCursor: req.Window.next(len(joined)), Index: r.index()}
	for _, predicate := range inWindow(req.Window, slices.Sorted(maps.Keys(joined))) {
		out.Predicates = append(out.Predicates, v1.PredicateVerdicts{Predicate: predicate, Counts: joined[predicate].named()})
	}
	return out, nil
}

// countedVerdicts are in the order of a verdictTally.
var countedVerdicts = [...]lens.AnswerVerdict{lens.Confirmed, lens.SingleSource, lens.Leading, lens.Disputed, lens.Tied, lens.Settled, lens.Challenged}

type verdictTally [len(countedVerdicts)]int

func (t verdictTally) named() v1.VerdictCounts {
	counts := v1.VerdictCounts{Confirmed: t[0], SingleSource: t[1], Leading: t[2], Disputed: t[3], Tied: t[4], Settled: t[5], Challenged: t[6]}
	for _, n := range t {
		counts.Total += n
	}
	return counts
}

// predicateCounts has no entry for a predicate without answers.
type predicateCounts map[string]verdictTally

func (c predicateCounts) add(predicate string, verdict, n int) {
	tally := c[predicate]
	tally[verdict] += n
	if c[predicate] = tally; tally == (verdictTally{}) {
		delete(c, predicate)
	}
}

// verdictLedger keeps the counts of all questions up to date. To take a question's earlier verdict
// out, it remembers that under a hash of its names, which costs about 20 bytes.
//
// A question with several names is entered under a pair that has a claim or a decision, not under
// the main ones. Such a pair is resolved again whenever its names are joined or parted.
type verdictLedger struct {
	verdicts map[[8]byte]uint8
	counts   predicateCounts
}

func newVerdictLedger() verdictLedger { return verdictLedger{map[[8]byte]uint8{}, predicateCounts{}} }

func ledgerKey(q assertion.Question) (key [8]byte) {
	binary.BigEndian.PutUint64(key[:], maphash.Comparable(recentSeed, q))
	return key
}

// replace enters the verdict on a question in place of whatever was entered under any of its names.
func (l verdictLedger) replace(d *dispute, predicates []string) {
	for _, subject := range d.names {
		for _, predicate := range predicates {
			key := ledgerKey(assertion.Question{Subject: subject, Predicate: predicate})
			if verdict, ok := l.verdicts[key]; ok {
				l.counts.add(predicate, int(verdict), -1)
				delete(l.verdicts, key)
			}
		}
	}
	agentName := slices.ContainsFunc(predicates, func(p string) bool { return assertion.IsAgentName(d.Subject, p) })
	if verdict := slices.Index(countedVerdicts[:], d.verdict); verdict >= 0 && !agentName {
		l.verdicts[ledgerKey(d.stated)] = uint8(verdict)
		l.counts.add(d.stated.Predicate, verdict, 1)
	}
}
