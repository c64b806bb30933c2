package find

import (
	"cmp"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

const maxExamples = 3

// subjectsByPredicate has, for each name of a predicate, the subjects that were seen with it.
type subjectsByPredicate map[string]map[string]bool

func (c subjectsByPredicate) add(claim *assertion.Claim) bool {
	if assertion.IsReserved(claim.Predicate) {
		return true
	}
	if c[claim.Predicate] == nil {
		c[claim.Predicate] = map[string]bool{}
	}
	c[claim.Predicate][claim.Subject] = true
	return true
}

// directory holds what one call of Directory has seen so far.
type directory struct {
	query.Reader
	prefix string
	lens   lens.Lens
	seen   subjectsByPredicate
	// counted says that seen has every claim under the prefix.
	counted bool
	// waited says that the request has waited for the search index, which it does only once.
	waited bool
}

// DirectoryRequest asks for the predicates of the subjects with a prefix.
type DirectoryRequest struct {
	Prefix string
	// Lens resolves the examples.
	Lens   lens.Lens
	Window paging.Window
}

// Directory lists the predicates in use, each with its description and some examples.
func Directory(r query.Reader, req DirectoryRequest) (*v1.DirectoryResponse, error) {
	w := req.Window
	d := directory{Reader: r, prefix: req.Prefix, lens: req.Lens, seen: subjectsByPredicate{}}
	names, complete, err := d.predicates()
	if err != nil {
		return nil, err
	}
	scan := v1.MaxScannedClaims / max(len(paging.InWindow(w, names)), 1)
	entries, err := paging.FillWindow(&w, names, func(name string) (v1.DirectoryEntry, error) { return d.entry(name, scan) })
	if err != nil {
		return nil, err
	}
	out := &v1.DirectoryResponse{Predicates: entries, Total: len(names), Truncated: !complete, NextCursor: w.Next(len(names)), Index: r.Index()}
	if len(names) == 0 {
		out.DidYouMean, err = r.Suggest(query.Ask{Filter: query.Under(req.Prefix, "")})
	}
	return out, err
}

// predicates returns the main names of the predicates with visible claims, sorted.
func (d *directory) predicates() (names []string, complete bool, err error) {
	if d.prefix != "" { // no index lists the predicates under a prefix
		d.counted, err = d.Walk(query.Under(d.prefix, ""), v1.MaxScannedClaims, d.seen.add)
		names, complete = slices.Collect(maps.Keys(d.seen)), d.counted
	} else if names, err = d.PredicatesInUse("", query.MaxNames+1); err == nil {
		complete = len(names) <= query.MaxNames
		names, err = paging.Keep(names, query.MaxNames, func(name string) (bool, error) {
			// Any number of hidden claims, such as a retracted import, may come first.
			claims, _, cutOff, err := d.View.Claims(query.Under("", name), 1, v1.MaxScannedClaims)
			complete = complete && (len(claims) > 0 || !cutOff)
			return len(claims) > 0 && d.seen.add(claims[0]), cmp.Or(err, d.Ctx.Err())
		})
	}
	if err != nil {
		return nil, false, err
	}
	names, err = d.MainPredicates(names)
	return names, complete, err
}

// entry describes one predicate, reading up to scan claims for each of its names.
func (d *directory) entry(predicate string, scan int) (v1.DirectoryEntry, error) {
	out := v1.DirectoryEntry{Name: predicate, Examples: []v1.Example{}}
	described, err := d.View.Predicate(predicate)
	if err != nil {
		return out, err
	}
	if described != nil {
		out.Description, out.Authority = described.Entry, described.Authority
	}
	names := assertion.PredicateNames(predicate, out.Description)
	var subjects []string
	for _, name := range names {
		atLeast, exact, err := d.count(name, scan, len(names) == 1)
		if err != nil {
			return out, err
		}
		out.Subjects, out.Approximate = max(out.Subjects, atLeast), out.Approximate || !exact
		subjects = slices.AppendSeq(subjects, maps.Keys(d.seen[name]))
	}
	subjects = query.SortedSet(subjects)
	named := len(subjects)
	if subjects, err = d.oneNameEach(subjects); err != nil {
		return out, err
	}
	// The search index counts names, of which not all were seen here.
	out.Approximate = out.Approximate || out.Subjects > named && named > len(subjects)
	out.Subjects = max(out.Subjects, named) - (named - len(subjects))
	for _, subject := range paging.First(subjects, maxExamples) {
		answer, err := d.AnswerOneOfMany(query.Ask{Aliases: true}.About(subject, predicate), d.lens)
		if err != nil {
			return out, err
		}
		// An example has no room for caveats.
		if answer != nil && len(answer.Shown) > 0 && !answer.Denied && len(answer.Findings) == 0 {
			out.Examples = append(out.Examples, v1.Example{Subject: subject, Value: answer.Value})
		}
	}
	return out, nil
}

// oneNameEach drops the subjects that are other names of an earlier one.
func (d *directory) oneNameEach(subjects []string) ([]string, error) {
	if aliased, err := d.View.HasAliases(); err != nil || !aliased {
		return subjects, err
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(subjects, func(subject string) bool {
		name := cmp.Or(d.View.CommonName(subject), subject)
		again := seen[name]
		seen[name] = true
		return again
	}), d.Ctx.Err()
}

// count adds subjects with one name of a predicate to seen. If there are many, it returns the
// search index's count too. That is enough for a predicate's only name, but the counts of
// several names cannot be added up, since a subject may have more than one.
func (d *directory) count(name string, scan int, onlyName bool) (indexed int, exact bool, err error) {
	if d.counted {
		return 0, true, nil
	}
	f := query.Under(d.prefix, name)
	if exact, err = d.Walk(f, min(scan, query.ShortScan), d.seen.add); exact || err != nil {
		return 0, exact, err
	}
	if err := d.NeedSearch(); err != nil {
		return 0, false, err
	}
	indexed, current := indexedCount(d.Reader, name, d.prefix, !d.waited)
	d.waited = true
	if current && onlyName {
		return indexed, true, nil
	}
	exact, err = d.Walk(f, scan, d.seen.add)
	if exact || !current {
		indexed = 0
	}
	return indexed, exact, err
}

// DirectoryPredicates returns the predicates that the directory of the reader's scope lists, in its order.
func DirectoryPredicates(r query.Reader) ([]string, error) {
	predicates, _, err := (&directory{Reader: r, prefix: r.Scope, seen: subjectsByPredicate{}}).predicates()
	return predicates, err
}
