package find

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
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
	return sortKey{scale: len(scales), text: sortText(held[0]), written: written}
}

// sortText puts a text among those without accents. Accents only order texts that are otherwise equal.
func sortText(value assertion.ObjectValue) string {
	text := measure.Fold(value)
	if plain := spelling.SortKey(text); plain != text {
		return plain + "\x00" + text
	}
	return text
}

// compare orders two answers. The scales and units keep their order when descending.
func (a sortKey) compare(b sortKey, descending bool) int {
	order := cmp.Or(cmp.Compare(a.high, b.high), cmp.Compare(a.low, b.low), cmp.Compare(a.text, b.text))
	if descending {
		order = -order
	}
	return cmp.Or(a.scale-b.scale, cmp.Compare(a.unit, b.unit), order)
}

// Ranking counts any number of matches, and keeps only the first ones in order.
type Ranking struct {
	scales []*measure.Reader
	// order, unless it is nil, ranks the allowed values, which come before all others.
	order      *measure.Order
	descending bool
	most       int
	Total      int
	kept       []ranked
	// kinds has the first match of each scale and unit.
	kinds map[sortKey]ranked
	// texts are values that look like amounts but are sorted as texts.
	texts nameSample
	// unranked are some of the values that have no place in the order.
	unranked nameSample
}

type ranked struct {
	subject string
	key     sortKey
}

func NewRanking(scales []*measure.Reader, descending bool, most int) *Ranking {
	return &Ranking{scales: scales, descending: descending, most: most, kinds: map[sortKey]ranked{}}
}

func (r *Ranking) compare(a, b ranked) int {
	return cmp.Or(a.key.compare(b.key, r.descending), cmp.Compare(a.subject, b.subject))
}

// Add takes a match with the values that it is sorted by.
func (r *Ranking) Add(subject string, held []assertion.ObjectValue) {
	key := r.keyOf(held)
	match := ranked{subject, key}
	r.Total, r.kept = r.Total+1, append(r.kept, match)
	if len(r.kept)/2 > r.most {
		r.trim()
	}
	if key.written == "" {
		return
	}
	kind := sortKey{scale: key.scale, unit: key.unit}
	if first, ok := r.kinds[kind]; !ok || r.compare(match, first) < 0 {
		r.kinds[kind] = match
	}
	if digit := strings.IndexAny(key.text, "0123456789"); digit == 0 || digit > 0 && strings.ContainsAny(key.text[:digit], "$€£") {
		r.texts.add(key.written)
	}
}

func (r *Ranking) keyOf(held []assertion.ObjectValue) sortKey {
	key := sortKeyOf(r.scales, held)
	if r.order == nil || len(held) == 0 {
		return key
	}

	if rank, ranked := r.order.Rank(held[0]); ranked {
		return sortKey{scale: -1, low: float64(rank), high: float64(rank)}
	}
	if !isPlaceholder(held[0]) {
		r.unranked.add(key.written)
	}
	return key
}

func (r *Ranking) trim() {
	slices.SortFunc(r.kept, r.compare)
	r.kept = paging.First(r.kept, r.most)
}

// Subjects returns the first matches in order.
func (r *Ranking) Subjects() (subjects []string) {
	r.trim()
	for _, match := range r.kept {
		subjects = append(subjects, match.subject)
	}
	return subjects
}

// Notes says where the order of the matches is not that of their amounts.
func (r *Ranking) Notes(predicate string) (notes []string) {
	var kinds []string
	hasAmounts := false
	for _, first := range slices.SortedFunc(maps.Values(r.kinds), r.compare) {
		kinds, hasAmounts = append(kinds, first.key.written), hasAmounts || first.key.unit != ""
	}
	if hasAmounts && len(kinds) > 1 {
		notes = append(notes, fmt.Sprintf("%s has values that cannot be compared, such as %s; each kind is sorted by itself", predicate, quoteSome(kinds)))
	}
	if r.unranked.count > 0 {
		notes = append(notes, fmt.Sprintf("%s has values that are not among its ordered ones, such as %s; they come last", predicate, query.QuoteAll(r.unranked.first)))
	}
	if len(r.texts.first) > 1 {
		notes = append(notes, fmt.Sprintf("%s has values that are sorted as texts, not as numbers, such as %s", predicate, query.QuoteAll(r.texts.first)))
	}
	return notes
}
