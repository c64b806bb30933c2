package texts

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
)

// change is what forgetting does to one claim. The fields are as in v1.ForgetRecord.
type change struct {
	how         assertion.SupersessionType
	claim       *assertion.Claim
	replacement *assertion.Assertion
	cause       *assertion.Claim
}

// The phases of forgetting, in their order. A client may be interrupted after any record. What the user
// can see goes last, so that the work does not look finished before it is, and the user repeats it.
const (
	// Claims come back first, because an erased update no longer says what it had replaced.
	restoring = iota
	replacing
	// A claim that is already replaced would come back when its replacement's text is forgotten later.
	retractingReplaced
	retractingValues
	// A passage leads to the claims that were extracted from it.
	retractingPassages
	// A person's request is carried out again for as long as it stands.
	retractingRequests
)

func (c change) phase() int {
	switch {
	case c.how == assertion.Restores:
		return restoring
	case c.how == assertion.Replaces:
		return replacing
	case assertion.IsPassage(c.claim.Predicate):
		return retractingPassages
	case extracted.AsksToForget(&c.claim.Assertion):
		return retractingRequests
	case c.claim.Superseded:
		return retractingReplaced
	default:
		return retractingValues
	}
}

// records returns the changes of a page in the order of their phases, each once. A text finds the
// same change twice if it names a question in two ways.
func (f *forgetPlan) records() ([]v1.ForgetRecord, error) {
	slices.SortStableFunc(f.changes, func(a, b change) int { return cmp.Compare(a.phase(), b.phase()) })
	var records []v1.ForgetRecord
	listed := map[assertion.Hash]bool{}
	for _, c := range f.changes {
		if listed[c.claim.Hash] {
			continue
		}
		listed[c.claim.Hash] = true
		timestamp, err := f.unusedTimestamp(c.claim.Hash)
		if err != nil {
			return nil, err
		}
		record := v1.ForgetRecord{Type: c.how, Superseded: c.claim.Hash, Timestamp: timestamp, Claim: *unsigned(c.claim), Replacement: c.replacement}
		if c.cause != nil {
			record.Cause = unsigned(c.cause)
		}
		records = append(records, record)
	}
	return records, nil
}

// unusedTimestamp returns the first second from now on in which no supersession of a claim is dated. If a claim
// is retracted, restored and retracted within one second, the last record would otherwise equal the first, and be ignored.
func (f *forgetPlan) unusedTimestamp(claim assertion.Hash) (uint64, error) {
	earlier, err := f.View.Supersessions(claim)
	if err != nil {
		return 0, err
	}
	used := map[uint64]bool{}
	for _, s := range earlier {
		used[s.Entry.Timestamp] = true
	}
	timestamp := f.At
	for used[timestamp] {
		timestamp++
	}
	return timestamp, nil
}

func unsigned(claim *assertion.Claim) *assertion.Assertion {
	content := claim.Assertion
	content.Signatures = []assertion.Signature{}
	return &content
}
