package console

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// offeredSources bounds the registered sources that the filter offers besides those on the page.
const offeredSources = 200

// deskFilter selects disputes. It is part of the address of the desk and of a preview.
type deskFilter struct {
	Subject, Predicate string
	// Source is a hash, or empty.
	Source string
	source *assertion.Hash
	// Sort is v1.SortByTruth, or empty for the most dissent first.
	Sort string
}

// deskFilter reads the filters of the address. A source may be given by its hash or by its text.
func (v *visit) deskFilter() deskFilter {
	q := v.questionFilter()
	f := deskFilter{Subject: q.Subject, Predicate: q.Predicate}
	if v.Param("sort") == v1.SortByTruth {
		f.Sort = v1.SortByTruth
	}
	if text := v.Param("source"); text != "" {
		hash := assertion.SourceNamed(text)
		f.Source, f.source = hash.String(), &hash
	}
	return f
}

// Set reports whether any filter is set.
func (f deskFilter) Set() bool { return f != deskFilter{} }

// address is that of the desk with the filters and further parameters.
func (f deskFilter) address(pairs ...string) string {
	return address(deskPath, append(pairs, "subject", f.Subject, "predicate", f.Predicate, "source", f.Source, "sort", f.Sort)...)
}

func (f deskFilter) query(v *visit) client.Query {
	return client.Query{Subject: cmp.Or(f.Subject, v.scope()), Predicate: f.Predicate, Source: f.source, Consistency: v.consistency()}
}

// offerFilters lists what the filters can be set to. What is not counted yet is taken from the page.
func (w *workView) offerFilters() {
	v := w.v
	if found, err := v.counts("", v.consistency()); err == nil {
		// A count is shown only if it is what choosing its predicate would list.
		exact := !found.Counting && !found.Outdated && w.Kind == "" && w.Filter.Subject == "" && w.Filter.Source == ""
		for _, p := range found.Predicates {
			label := clip(50, words(p.Predicate))
			if exact {
				label += " (" + presentation.Digits(p.Counts.Open) + ")"
			}
			if p.Counts.Open > 0 {
				offer(&w.Predicates, p.Predicate, label)
			}
		}
	}
	for _, e := range w.Disputes {
		offer(&w.Predicates, e.Answer.Predicate, clip(50, words(e.Answer.Predicate)))
		for _, x := range e.Answer.Listed() {
			for _, source := range x.Sources {
				offer(&w.Sources, source.Hash.String(), clip(50, source.Name))
			}
		}
	}
	if found, err := v.registeredSources(client.Query{Limit: offeredSources, Consistency: v.consistency()}); err == nil {
		for _, source := range found.Sources {
			offer(&w.Sources, source.Hash.String(), clip(50, cmp.Or(source.Title, source.URI, source.Hash.Short())))
		}
	}
	offer(&w.Predicates, w.Filter.Predicate, clip(50, words(w.Filter.Predicate)))
	offer(&w.Sources, w.Filter.Source, clip(12, w.Filter.Source))
	slices.SortFunc(w.Sources, func(a, b option) int { return cmp.Compare(spelling.SortKey(a.Label), spelling.SortKey(b.Label)) })
}

func offer(options *[]option, value, label string) {
	if value != "" && !slices.ContainsFunc(*options, func(o option) bool { return o.Value == value }) {
		*options = append(*options, option{value, label})
	}
}

// digest stands for some texts in a page or a form.
func digest(texts ...string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(texts, "\x00"))))
}
