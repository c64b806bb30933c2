package query

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/measure"
)

// sortKey orders answers: by scale (numbers, dates, texts, no answer) and unit, then within them.
type sortKey struct {
	scale     int
	unit      string
	low, high float64
	text      string
	// written is the value as a note quotes it.
	written string
}

func sortKeyOf(scales []*measure.Reader, held []assertion.ObjectValue) sortKey {
	if len(held) == 0 {
		return sortKey{scale: len(scales) + 1}
	}
	written := fault.Excerpt(held[0].String())
	for i, scale := range scales {
		if reading := scale.Read(held[0]); reading.Type != "" {
			return sortKey{scale: i, unit: reading.Unit, low: reading.Low, high: reading.High, written: written}
		}
	}
	return sortKey{scale: len(scales), text: measure.Fold(held[0]), written: written}
}

func (r Reader) sortMatches(f FindRequest, subjects []string, out *v1.FindResponse) error {
	slices.Sort(subjects)
	if f.Sort == "" {
		return nil
	}
	_, description, err := r.predicateNames(f.Sort)
	if err != nil {
		return err
	}
	scales, keys := scalesOf(description), make(map[string]sortKey, len(subjects))
	for _, subject := range subjects {
		q, err := r.toTest(f.Ask.about(subject, f.Sort), f.Lens)
		if err != nil {
			return err
		}
		keys[subject] = sortKeyOf(scales, q.held)
	}
	slices.SortStableFunc(subjects, func(x, y string) int {
		a, b := keys[x], keys[y]
		order := cmp.Or(cmp.Compare(a.high, b.high), cmp.Compare(a.low, b.low), cmp.Compare(a.text, b.text))
		if f.Descending {
			order = -order
		}
		return cmp.Or(a.scale-b.scale, cmp.Compare(a.unit, b.unit), order)
	})
	out.Notes = append(out.Notes, sortNotes(f.Sort, subjects, keys)...)
	return nil
}

// sortNotes says where the order of sorted subjects is not that of their amounts.
func sortNotes(predicate string, subjects []string, keys map[string]sortKey) (notes []string) {
	var kinds, texts []string // a value of each kind, and the texts that look like amounts
	var last sortKey
	hasAmounts := false
	for _, subject := range subjects {
		key := keys[subject]
		if key.written == "" {
			continue
		}
		if len(kinds) == 0 || key.scale != last.scale || key.unit != last.unit {
			kinds = append(kinds, key.written)
		}
		if digit := strings.IndexAny(key.text, "0123456789"); digit == 0 || digit > 0 && strings.ContainsAny(key.text[:digit], "$€£") {
			texts = append(texts, key.written)
		}
		last, hasAmounts = key, hasAmounts || key.unit != ""
	}
	if hasAmounts && len(kinds) > 1 {
		notes = append(notes, fmt.Sprintf("%s has values that cannot be compared, such as %s; each kind is sorted by itself", predicate, quoteSome(kinds)))
	}
	if texts = sortedSet(texts); len(texts) > 1 {
		notes = append(notes, fmt.Sprintf("%s has values that are sorted as texts, not as numbers, such as %s", predicate, quoteAll(firstN(texts, maxNoted))))
	}
	return notes
}
