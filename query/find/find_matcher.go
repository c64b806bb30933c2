package find

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// matcher tests the candidates of one request. Only test may be called from several goroutines.
type matcher struct {
	request   FindRequest
	selection *Selection
	ranking   *Ranking
	tested    int
	// tooMany says that there are more candidates than one request tests.
	tooMany bool
	// partlyRead are the subjects with a question that has more claims than were read, and unanswered those with one
	// that could not be read at all.
	partlyRead, unanswered nameSample
	// expiredTarget are those that refer to a subject whose past has expired.
	expiredTarget nameSample
}

// testedSubject is what the answers of one candidate have shown.
type testedSubject struct {
	match                  Match
	sortedBy               []assertion.ObjectValue
	partlyRead, unanswered bool
	expiredTarget          bool
}

// testAll tests every candidate, because the total and the order depend on all of them.
//
// The time limit discards the batches that are under way. So the first candidates are tested as they come, and a
// search that finds only a few in a long scan keeps them. A narrow search then needs no pass at all.
func (m *matcher) testAll(r query.Reader) error {
	inBatches := func(visit func(string) error) error {
		err := eachCandidate(r, m.request.Ask, m.selection.positive(), func(subject string) error {
			if subject <= m.request.After {
				return nil
			}
			if m.tested >= pass.FirstBatch {
				return visit(subject)
			}

			result, err := m.test(r, subject)
			if err != nil {
				return err
			}
			return m.record(subject, result)
		})

		m.tooMany = errors.Is(err, errTooManyCandidates)
		if m.tooMany { // the pass is to finish its last batches
			return nil
		}
		return err
	}
	return pass.InOrderAhead(r, inBatches, 1, m.selection.ReadAheadPlan(m.request.Ask, m.request.Sort), m.test, m.record)
}

// test resolves the questions that select a subject, and if it meets all conditions, the one that sorts it.
func (m *matcher) test(r query.Reader, subject string) (result testedSubject, err error) {
	resolved, partly := map[string]Tested{}, false
	resolve := func(predicate string) (q Tested, err error) {
		q, ok := resolved[predicate]
		if !ok && predicate != "" {
			q, err = m.selection.ToTest(r, subject, predicate)
			resolved[predicate] = q
		}

		switch {
		case q.targetExpired:
			result.expiredTarget = true
		case partly, q.Expired:
		case q.unanswered:
			result.unanswered = true
		case q.Truncated:
			result.partlyRead = true
		}
		partly = partly || q.Truncated
		return q, err
	}

	result.match, err = m.selection.Test(subject, resolve)
	if err != nil || !result.match.Met {
		result.expiredTarget = result.expiredTarget && result.match.Untested
		return result, err
	}

	q, err := resolve(m.request.Sort)
	result.sortedBy = q.Held
	return result, err
}

// record counts a tested subject, and adds it to the ranking if it is a match.
func (m *matcher) record(subject string, result testedSubject) error {
	m.tested++
	m.selection.Record(subject, result.match)
	if result.match.Met {
		m.ranking.Add(subject, result.sortedBy)
	}
	if result.unanswered {
		m.unanswered.add(subject)
	}
	if result.expiredTarget {
		m.expiredTarget.add(subject)
	}
	if result.partlyRead {
		m.partlyRead.add(subject)
	}
	return nil
}
