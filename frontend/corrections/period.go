package corrections

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/extracted"
)

// Period is the time for which a claim holds. The zero value is no period.
type Period struct {
	// from and until are the bounds as the claim writes them, or nil.
	from, until any
	// temporary says that the claim is an update, so that a context still names the standing value.
	temporary bool
}

// PeriodOf returns the period of a claim. What is no time bounds nothing.
func PeriodOf(claim *v1.Assertion) (p Period) {
	var fields map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &fields) // what is no object has no fields

	if from := fields[assertion.MetaValidFrom]; assertion.ValidityBound(from) != nil {
		p.from = from
	}
	if until := fields[assertion.MetaValidUntil]; assertion.ValidityBound(until) != nil {
		p.until, p.temporary = until, fields[extracted.MetaUpdate] == true
	}
	return p
}

func (p Period) start() int64 {
	return *cmp.Or(assertion.ValidityBound(p.from), new(int64(math.MinInt64)))
}

func (p Period) end() int64 {
	return *cmp.Or(assertion.ValidityBound(p.until), new(int64(math.MaxInt64)))
}

// Equal reports whether two periods cover the same time.
func (p Period) Equal(other Period) bool { return p.start() == other.start() && p.end() == other.end() }

// String returns a text such as "from 2021 until 2022", or "" for no period.
func (p Period) String() string {
	var parts []string
	if p.from != nil {
		parts = append(parts, fmt.Sprint("from ", p.from))
	}
	if p.until != nil {
		parts = append(parts, fmt.Sprint("until ", p.until))
	}
	return strings.Join(parts, " ")
}

// Give puts the period into the metadata of an unsigned claim.
func (p Period) Give(claim *assertion.Assertion) (err error) {
	fields := map[string]any{}
	if err := json.Unmarshal(claim.SourceMetadata, &fields); err != nil {
		return fmt.Errorf("keep the period: %w", err)
	}

	if p.from != nil {
		fields[assertion.MetaValidFrom] = p.from
	}
	if p.until != nil {
		fields[assertion.MetaValidUntil] = p.until
	}
	if p.temporary {
		fields[extracted.MetaUpdate] = true
	}

	claim.SourceMetadata, err = json.Marshal(fields)
	if err != nil {
		return fmt.Errorf("keep the period: %w", err)
	}
	return claim.Normalize()
}

// OfNamed returns the period that a claim passes on if it is singled out. staying are the signer's claims on the question
// that the correction leaves. After "A from 2021" and "B from 2022", the period of A is from 2021 until 2022.
func OfNamed(old *v1.Assertion, staying []v1.Assertion, many bool) Period {
	p := PeriodOf(old)
	if p == (Period{}) {
		return p
	}

	var later []Period
	for i := range staying {
		c := &staying[i]
		isNewer := cmp.Or(cmp.Compare(c.Timestamp, old.Timestamp), cmp.Compare(c.LogIndex, old.LogIndex)) > 0
		if !isNewer || !outranks(c.Signed(), old.Signed(), many) {
			continue
		}

		next := PeriodOf(c)
		if next == (Period{}) {
			next.from = time.Unix(int64(c.Timestamp), 0).UTC().Format(time.RFC3339)
		}
		later = append(later, next)
	}

	slices.SortFunc(later, func(a, b Period) int { return cmp.Compare(b.start(), a.start()) })
	for _, next := range later {
		if p.start() < next.start() && next.start() < p.end() && p.end() <= next.end() {
			p.until = next.from
		}
	}
	return p
}

// OfCurrent returns the period of one of the new claims of a correction that singles nothing out. replaced are the
// claims that go, newest first, and now is in Unix seconds.
//
// A value that is stated again keeps its own period. Another one gets that of the newest claim that holds now, or else
// is yet to hold. In a list it gets one only if the values that are dropped agree on it.
func OfCurrent(claim *assertion.Assertion, all []*assertion.Assertion, replaced []v1.Assertion, now uint64) Period {
	open := keep(replaced, func(old v1.Assertion) bool {
		return PeriodOf(&old).end() > int64(now) && old.Signed().Qualifiers().Denies == claim.Qualifiers().Denies
	})
	if len(open) == 0 {
		return Period{}
	}

	current := prefer(open, func(old v1.Assertion) bool { return PeriodOf(&old).start() <= int64(now) })
	isSame := func(old v1.Assertion) bool { return old.Object == claim.Object }
	if len(all) == 1 {
		return PeriodOf(&prefer(current, isSame)[0])
	}
	if same := keep(slices.Concat(current, open), isSame); len(same) > 0 {
		return PeriodOf(&same[0])
	}

	dropped := prefer(current, func(old v1.Assertion) bool {
		return !slices.ContainsFunc(all, func(c *assertion.Assertion) bool { return c.Object == old.Object })
	})
	p := PeriodOf(&dropped[0])
	if slices.ContainsFunc(dropped, func(old v1.Assertion) bool { return !PeriodOf(&old).Equal(p) }) {
		return Period{}
	}
	return p
}

func keep(claims []v1.Assertion, test func(v1.Assertion) bool) []v1.Assertion {
	return slices.DeleteFunc(slices.Clone(claims), func(c v1.Assertion) bool { return !test(c) })
}

// prefer returns the claims that pass a test, or all if none does.
func prefer(claims []v1.Assertion, test func(v1.Assertion) bool) []v1.Assertion {
	if kept := keep(claims, test); len(kept) > 0 {
		return kept
	}
	return claims
}
