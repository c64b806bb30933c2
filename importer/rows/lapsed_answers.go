package rows

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// An answer is stored on the names of two records, but is about the things that had those names then. So when an id
// passes to something else, its answers "same" lapse. Otherwise they would give the newcomer the key of the earlier row.

// lapsedMark begins an entry of note.formerly whose answers "same" count for no record, unless one has inherited them.
const lapsedMark = "-"

// lastOn returns the log index of the last answer on a name before some log index, or 0.
func (all answers) lastOn(name string, before uint64) (last uint64) {
	for _, a := range all {
		if (a.A == name || a.B == name) && a.logIndex < before {
			last = max(last, a.logIndex)
		}
	}
	return last
}

// on returns the answer that settles a doubt. It is empty if there is none.
func (all answers) on(d doubt) Answer {
	if a := all[assertion.PairSubject(d.first, d.second)]; a.logIndex > d.Lapsed {
		return a.Answer
	}
	return Answer{}
}

// letAnswersLapse notes that in a record whose id names something else than before. If a load that was undone has made
// the same change, the answers since then are about what the record is now, and stay.
func (m *Matching) letAnswersLapse(r *record) {
	isReplaced := m.layout.changed[r.name] == replaced
	if !isReplaced && m.layout.reused[r.name] == "" {
		return
	}
	changedAt := uint64(math.MaxUint64)
	for _, undone := range r.source.stored.undone[r.name] {
		if undone.values == r.values {
			changedAt = min(changedAt, undone.since)
		}
	}
	entries := strings.Fields(r.formerly)
	for i := 0; isReplaced && i < len(entries); i++ {
		entries[i] = lapsedMark + strings.TrimPrefix(entries[i], lapsedMark)
	}
	r.lapsed = m.answers.lastOn(r.name, changedAt)
	if r.lapsed > 0 {
		entries = append(entries, fmt.Sprint(lapsedMark, digest([]string{r.name}), "@", r.lapsed))
	}
	r.formerly = strings.Join(entries[max(0, len(entries)-maxFormerIDs):], " ")
}

// standingOn has the subjects of the answers that were given on the very records that have their names now. Any other
// has to be stored again if a person repeats it.
func (all answers) standingOn(members []member) map[string]bool {
	passedOn := map[string]uint64{}
	for _, m := range members {
		for entry := range strings.FieldsSeq(m.formerly) {
			name, index, _ := strings.Cut(strings.TrimPrefix(entry, lapsedMark), "@")
			if upTo, err := strconv.ParseUint(index, 10, 64); err == nil {
				passedOn[name] = max(passedOn[name], upTo)
			}
		}
	}
	standing := map[string]bool{}
	for subject, a := range all {
		standing[subject] = a.logIndex > max(passedOn[digest([]string{a.A})], passedOn[digest([]string{a.B})])
	}
	return standing
}
