package index

import (
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
)

// storedSummary is the timeline.Summary of a question with sums. Like the composition, it is stored behind all that
// earlier versions read, and version 0.6 drops it when it changes the question. It then has only the claims since.
type storedSummary struct {
	timeline.Summary
	whole bool
}

func (s *storedSummary) append(b []byte) []byte {
	whole := byte(0)
	if s.whole {
		whole = 1
	}
	return s.Append(append(b, whole))
}

// decode reads all of b, which must not be empty.
func (s *storedSummary) decode(b []byte) (err error) {
	s.whole = b[0] == 1
	s.Summary, err = timeline.DecodeSummary(b[1:])
	return err
}

// missingSummary is what the stored summary of a question lacks, as missingComposition is for its composition.
type missingSummary struct {
	sync.Mutex
	lacking *timeline.Summary
}

// summaryOf returns the whole summary of a question with sums.
func (v *View) summaryOf(q assertion.Question, t *questionState) (_ *timeline.Summary, err error) {
	if t.summary.whole {
		return &t.summary.Summary, nil
	}

	held, _ := v.db.missingSummaries.LoadOrStore(t.id, new(missingSummary))
	missing := held.(*missingSummary)
	missing.Lock()
	defer missing.Unlock()
	if missing.lacking == nil {
		missing.lacking, err = v.summarizeClaims(q)
		if err != nil {
			return nil, err
		}
	}

	whole := new(timeline.Summary)
	whole.Merge(missing.lacking)
	whole.Merge(&t.summary.Summary)
	return whole, nil
}

// summarizeClaims reads all claims on a question. It includes the hidden ones, which an older view may still show.
func (v *View) summarizeClaims(q assertion.Question) (*timeline.Summary, error) {
	type saying struct {
		timeline.Speaker
		value valueID
	}
	summary, said := new(timeline.Summary), map[saying]*statement{}

	err := v.db.walkGroups(v.snapshot, key(spaceQuestion, question(q.Subject, q.Predicate)), orderLen, func(k, _ []byte) (bool, error) {
		s, err := v.db.load(v.snapshot, orderKey(k[len(k)-orderLen:]).seq())
		if err != nil {
			return false, err
		}
		if s.claim.Qualified() || s.claim.Transition() {
			return false, nil
		}

		st := statementOf(s)
		for _, signature := range s.claim.Signatures {
			who := timeline.Speaker{Source: s.claim.SourceHash, Agent: v.Keys().Voice(signature.AgentID)}
			summary.Add(who, &s.claim)
			if changesStrength(said[saying{who, st.value}], &st) {
				summary.MarkUneven()
			}
			said[saying{who, st.value}] = &st
		}
		return false, nil
	})
	if err != nil {
		return nil, err
	}
	return summary, nil
}
