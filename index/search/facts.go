package search

import (
	"encoding/json"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/measure"
)

// View is the part of a store's state that documents are made from.
type View interface {
	Applied() cluster.Applied
	Get(h assertion.Hash) (*assertion.Claim, error)
	Claims(f assertion.Filter, most, scan int) (claims []*assertion.Claim, scanned int, truncated bool, err error)
	Newest(subject, predicate string, most, scan int) (claims []*assertion.Claim, truncated bool, err error)
	HasMoreThan(subject, predicate string, n int) (bool, error)
	CountValues(subject, predicate string) (values, qualified uint64, err error)
	StatedValues(subject, predicate string) ([]assertion.ObjectValue, bool, error)
	Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error)
	Predicate(name string) (*assertion.Recorded[*assertion.Schema], error)
	Settlement(subject, predicate string) (*assertion.Recorded[*assertion.Settlement], error)
	Source(h assertion.Hash) (assertion.SourceRecord, error)
	Thinned(subject, predicate string) (expiry.Past, error)
	LacksSums() bool
}

// These bound what it costs to read one question.
const (
	newestClaims  = 256     // read of every question
	maxClaims     = 10_000  // read where the store's sums cannot supply the rest
	maxScanned    = 100_000 // claims looked at to find the visible ones
	maxValues     = 10_000
	maxValueBytes = 4 << 20 // of the values whose words are indexed
)

// facts are what the store shows of one question.
type facts struct {
	assertion.Question
	names       []string // of the subject, its own first
	description *assertion.Schema
	claims      []*assertion.Claim // visible, newest first
	values      []assertion.ObjectValue
	texts       []fieldText
	valueBytes  int
	// omitted counts the values that are not among those, as far as it is known.
	omitted int

	partial, qualified, settled, recounting bool
	// manyQualified says that the claims with a period or a denial cannot be read apart from the others, or are too many.
	manyQualified bool
	// cut says that some values are not among the texts.
	cut bool
}

// factReader reads facts from one view, and remembers what questions have in common.
type factReader struct {
	view         View
	names        map[string][]string
	descriptions map[string]*assertion.Recorded[*assertion.Schema]
	titles       map[assertion.Hash]string
	terms        map[fieldText][]string
	words        knownWords
	// latest has the terms of the last value.
	latest  []string
	readers map[*assertion.Schema]*measure.Reader
}

func newFactReader(view View) *factReader {
	return &factReader{
		view: view, names: map[string][]string{}, titles: map[assertion.Hash]string{}, terms: map[fieldText][]string{},
		descriptions: map[string]*assertion.Recorded[*assertion.Schema]{}, words: knownWords{}, readers: map[*assertion.Schema]*measure.Reader{},
	}
}

// read returns nil if no visible claim answers the question.
func (r *factReader) read(q assertion.Question) (*facts, error) {
	if assertion.IsMatching(q.Predicate) {
		return nil, nil
	}
	f := &facts{Question: q}
	if err := r.readClaims(f); err != nil || len(f.claims) == 0 {
		return nil, err
	}
	for _, step := range []func(*facts) error{r.readNames, r.readValues, r.readSources} {
		if err := step(f); err != nil {
			return nil, err
		}
	}
	f.texts = distinct(f.texts)
	return f, nil
}

func (r *factReader) readClaims(f *facts) error {
	values, qualified, err := r.view.CountValues(f.Subject, f.Predicate)
	if err != nil || values+qualified == 0 {
		return err
	}
	f.qualified = qualified > 0
	f.manyQualified = qualified > newestClaims || f.qualified && r.view.LacksSums()
	if f.claims, f.partial, err = r.view.Newest(f.Subject, f.Predicate, newestClaims, maxScanned); err != nil {
		return err
	}
	f.recounting = (f.partial || f.qualified) && r.view.LacksSums()
	if f.partial && (f.manyQualified || slices.ContainsFunc(f.claims, hasVector)) {
		f.claims, f.partial, err = r.view.Newest(f.Subject, f.Predicate, maxClaims, maxScanned)
	}
	return err
}

func hasVector(c *assertion.Claim) bool { return len(c.Vector) > 0 }

func (r *factReader) readNames(f *facts) (err error) {
	f.names, err = cached(r.names, f.Subject, func(subject string) ([]string, error) {
		names, _, err := r.view.Aliases(subject)
		return names, err
	})
	if err != nil {
		return err
	}
	if assertion.IsPassage(f.Predicate) { // nobody has chosen its names, so only its text finds it
		return nil
	}
	f.add(fieldSubject, f.Subject)
	f.add(fieldPredicate, f.Predicate)
	f.add(fieldAlias, f.names[1:]...)
	described, err := cached(r.descriptions, f.Predicate, r.view.Predicate)
	if err != nil || described == nil {
		return err
	}
	f.description = described.Entry
	for _, name := range f.description.Names() {
		if name != f.Predicate {
			f.add(fieldPredicateAlias, name)
		}
	}
	f.add(fieldDescription, f.description.Description)
	return nil
}

func (r *factReader) readValues(f *facts) error {
	settlement, err := r.view.Settlement(f.Subject, f.Predicate)
	if err != nil {
		return err
	}
	f.settled = settlement != nil
	if f.settled {
		for _, v := range settlement.Entry.Standing() {
			f.values = append(f.values, v.Value)
		}
	}
	f.values = slices.Grow(f.values, len(f.claims))
	for _, claim := range f.claims {
		f.values = append(f.values, claim.Object)
	}
	if f.partial && !f.manyQualified { // the store knows the values of the older claims
		older, ok, err := r.view.StatedValues(f.Subject, f.Predicate)
		if err != nil {
			return err
		}
		f.values, f.cut = append(f.values, older...), !ok
	}
	f.values = distinct(f.values)
	f.cut = f.cut || len(f.values) > maxValues || f.partial && f.manyQualified
	f.omitted = max(len(f.values)-maxValues, 0)
	f.values = f.values[:min(len(f.values), maxValues)]
	f.addValues()
	return nil
}

// addValues adds the values to the texts, as far as there is room.
func (f *facts) addValues() {
	for _, value := range f.values {
		text := spell(value)
		f.valueBytes += len(text)
		if f.valueBytes > maxValueBytes {
			f.cut = true
			break
		}
		f.add(fieldValue, text)
	}
}

// readSources adds the registered titles, and what the claims themselves call their sources.
func (r *factReader) readSources(f *facts) error {
	for _, claim := range f.claims {
		title, err := cached(r.titles, claim.SourceHash, r.title)
		if err != nil {
			return err
		}
		if len(claim.SourceMetadata) == 0 {
			f.add(fieldTitle, title)
			continue
		}
		var cited struct{ Title, Source any }
		if json.Unmarshal(claim.SourceMetadata, &cited) == nil {
			for _, name := range []any{cited.Title, cited.Source} {
				if text, ok := name.(string); ok {
					f.add(fieldCitation, truncate(text, assertion.MaxNameBytes))
				}
			}
		}
		if cited.Title != title {
			f.add(fieldTitle, title)
		}
	}
	return nil
}

func (r *factReader) title(source assertion.Hash) (string, error) {
	record, err := r.view.Source(source)
	if err != nil || record.Source == nil {
		return "", err
	}
	return record.Source.Entry.Title, nil
}

// termsOf analyses a text. Values seldom repeat and may be large, so their terms are kept only until the next call.
func (r *factReader) termsOf(p fieldText) []string {
	if p.field == fieldValue {
		r.latest = p.appendTerms(r.latest[:0], r.words)
		return r.latest
	}
	terms, ok := r.terms[p]
	if !ok {
		r.latest = p.appendTerms(r.latest[:0], r.words)
		terms = slices.Clone(r.latest)
		r.terms[p] = terms
	}
	return terms
}

func (f *facts) add(to *field, texts ...string) {
	for _, text := range texts {
		if text != "" {
			f.texts = append(f.texts, fieldText{to, text})
		}
	}
}

// spell writes a value as somebody would type it.
func spell(v assertion.ObjectValue) string {
	if name, ok := v.Reference(); ok {
		return name
	}
	if n, ok := v.Number(); ok {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return v.String()
}

func cached[K comparable, V any](cache map[K]V, key K, load func(K) (V, error)) (V, error) {
	if value, ok := cache[key]; ok {
		return value, nil
	}
	value, err := load(key)
	if err == nil {
		cache[key] = value
	}
	return value, err
}

// distinct removes repetitions in place and keeps the order.
func distinct[T comparable](list []T) []T {
	if len(list) <= 16 { // comparing is cheaper than hashing
		kept := list[:0]
		for _, item := range list {
			if !slices.Contains(kept, item) {
				kept = append(kept, item)
			}
		}
		return kept
	}
	seen := make(map[T]bool, len(list))
	return slices.DeleteFunc(list, func(item T) bool {
		repeated := seen[item]
		seen[item] = true
		return repeated
	})
}
