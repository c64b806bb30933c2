package corrections

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
)

// period is the time for which a claim holds. The zero value is no period.
type period struct {
	// from and until are the bounds as the claim writes them, or nil.
	from, until any
	// temporary says that the claim is an update, so that a context still names the standing value.
	temporary bool
}

// periodOf returns the period of a claim. What is no time bounds nothing.
func periodOf(claim *assertion.Assertion) (p period) {
	q := claim.Qualifiers()
	if !q.Timed() {
		return p
	}

	var fields map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &fields) // a claim with a period has an object
	if q.From != nil {
		p.from = fields[assertion.MetaValidFrom]
	}
	if q.Until != nil {
		p.until, p.temporary = fields[assertion.MetaValidUntil], fields[extracted.MetaUpdate] == true
	}
	return p
}

func (p period) start() int64 { return boundOr(p.from, math.MinInt64) }

func (p period) end() int64 { return boundOr(p.until, math.MaxInt64) }

func boundOr(bound any, open int64) int64 {
	if bound == nil {
		return open
	}
	return *cmp.Or(assertion.ValidityBound(bound), &open)
}

func (p period) bounds() [2]int64 { return [2]int64{p.start(), p.end()} }

func (p period) equal(other period) bool { return p.bounds() == other.bounds() }

// shared returns the time in which two periods both hold, and whether there is any.
func (p period) shared(other period) (period, bool) {
	if other.start() > p.start() {
		p.from = other.from
	}
	if other.end() < p.end() {
		p.until = other.until
	}
	return p, p.start() < p.end()
}

func (p period) overlaps(other period) bool {
	return p.start() < other.end() && other.start() < p.end()
}

func (p period) holdsAt(at uint64) bool { return p.start() <= int64(at) && int64(at) < p.end() }

// String returns a text such as "from 2021 until 2022", or "" for no period.
func (p period) String() string {
	var parts []string
	if p.from != nil {
		parts = append(parts, fmt.Sprint("from ", p.from))
	}
	if p.until != nil {
		parts = append(parts, fmt.Sprint("until ", p.until))
	}
	return strings.Join(parts, " ")
}

// marks returns the period as the names and values of a claim's metadata.
func (p period) marks() map[string]any {
	marks := map[string]any{}
	if p.from != nil {
		marks[assertion.MetaValidFrom] = p.from
	}
	if p.until != nil {
		marks[assertion.MetaValidUntil] = p.until
	}
	if p.temporary {
		marks[extracted.MetaUpdate] = true
	}
	return marks
}

// periodOfNamed returns the period that a claim passes on if it is singled out. staying are the signer's claims on the question
// that the correction leaves. After "A from 2021" and "B from 2022", the period of A is from 2021 until 2022.
// A fact that was ended passes that end on.
func (j *judge) periodOfNamed(old *assertion.Claim, staying []*assertion.Claim) period {
	p := periodOf(&old.Assertion)
	for _, c := range staying {
		sameFact := c.SourceHash == old.SourceHash && c.Object == old.Object
		if sameFact && assertion.NewerClaim(c, old) && c.Shortens(&old.Assertion) {
			p.until = periodOf(&c.Assertion).until
			break
		}
	}
	if p == (period{}) {
		return p
	}

	var later []period
	for _, c := range staying {
		if !j.outranks(c, old) {
			continue
		}

		next := periodOf(&c.Assertion)
		if next == (period{}) {
			next.from = time.Unix(int64(c.Timestamp), 0).UTC().Format(time.RFC3339)
		}
		later = append(later, next)
	}

	slices.SortFunc(later, func(a, b period) int { return cmp.Compare(b.start(), a.start()) })
	for _, next := range later {
		if p.start() < next.start() && next.start() < p.end() && p.end() <= next.end() {
			p.until = next.from
		}
	}
	return p
}

// periodOfCurrent returns the period of one of the new claims of a correction that singles nothing out. replaced are the
// claims that go, newest first, and now is in Unix seconds.
//
// A value that is stated again keeps its own period. Another one gets that of the newest claim that holds now, or else
// is yet to hold. In a list it gets one only if the values that are dropped agree on it.
func periodOfCurrent(claim *assertion.Assertion, all []assertion.Assertion, replaced []*assertion.Claim, now uint64) period {
	open := keep(replaced, func(old *assertion.Claim) bool {
		return periodOf(&old.Assertion).end() > int64(now) && old.Qualifiers().Denies == claim.Qualifiers().Denies
	})
	if len(open) == 0 {
		return period{}
	}

	current := prefer(open, func(old *assertion.Claim) bool { return old.Qualifiers().HoldsAt(now) })
	isSame := func(old *assertion.Claim) bool { return old.Object == claim.Object }
	if len(all) == 1 {
		return periodOf(&prefer(current, isSame)[0].Assertion)
	}
	if same := keep(slices.Concat(current, open), isSame); len(same) > 0 {
		return periodOf(&same[0].Assertion)
	}

	dropped := prefer(current, func(old *assertion.Claim) bool {
		return !slices.ContainsFunc(all, func(c assertion.Assertion) bool { return c.Object == old.Object })
	})
	p := periodOf(&dropped[0].Assertion)
	if slices.ContainsFunc(dropped, func(old *assertion.Claim) bool { return !periodOf(&old.Assertion).equal(p) }) {
		return period{}
	}
	return p
}

// prefer returns the claims that pass a test, or all if none does.
func prefer(claims []*assertion.Claim, test func(*assertion.Claim) bool) []*assertion.Claim {
	if kept := keep(claims, test); len(kept) > 0 {
		return kept
	}
	return claims
}
