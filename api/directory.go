package api

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens"
)

func directoryRoute() route {
	return read(planDirectory, route{
		path: "/v1/directory", access: auth.Read, scope: optionalPrefix, endpoint: "directory",
		id: "directory", tag: tagAnswers, summary: "The predicates in use, with examples",
		description: "Each predicate with its description, its number of subjects, and some of them with their answers by consensus.",
		params:      append(listParams(), subjectPrefixParam(), cursorParam()),
		answers:     []answerDoc{{http.StatusOK, "The predicates, sorted by name.", v1.MediaJSON, "DirectoryResponse"}},
		codes:       []string{v1.CodeBadCursor},
	})
}

const maxExamples = 3

// census has, for each name of a predicate, the subjects that were seen with it.
type census map[string]map[string]bool

func (c census) add(claim *assertion.Claim) bool {
	if c[claim.Predicate] == nil {
		c[claim.Predicate] = map[string]bool{}
	}
	c[claim.Predicate][claim.Subject] = true
	return true
}

// directory is one GET /v1/directory at work.
type directory struct {
	reader
	prefix string
	lens   lens.Lens
	seen   census
	// counted says that seen has every claim under the prefix.
	counted bool
	// waited says that the request has waited for the search index, which it does only once.
	waited bool
}

func planDirectory(c *call) readPlan {
	prefix, w, l := c.subjectPrefix(), c.query.window(), c.query.lens("consensus")
	return func(r reader) (any, error) {
		d := directory{reader: r, prefix: prefix, lens: l, seen: census{}}
		names, complete, err := d.predicates()
		if err != nil {
			return nil, err
		}
		scan := v1.MaxScannedClaims / max(len(inWindow(w, names)), 1)
		entries, err := fillWindow(&w, names, func(name string) (v1.DirectoryEntry, error) { return d.entry(name, scan) })
		if err != nil {
			return nil, err
		}
		out := &v1.DirectoryResponse{Predicates: entries, Total: len(names), Truncated: !complete, NextCursor: w.next(len(names)), Index: r.index()}
		if len(names) == 0 {
			out.DidYouMean, err = r.suggest(ask{filter: under(prefix, "")})
		}
		return out, err
	}
}

// predicates returns the main names of the predicates with visible claims, sorted.
func (d *directory) predicates() (names []string, complete bool, err error) {
	if d.prefix != "" { // no index lists the predicates under a prefix
		d.counted, err = d.walk(under(d.prefix, ""), v1.MaxScannedClaims, d.seen.add)
		names, complete = slices.Collect(maps.Keys(d.seen)), d.counted
	} else if names, err = d.view.PredicateNames("", maxNames+1); err == nil {
		complete = len(names) <= maxNames
		names, err = keep(names, maxNames, func(name string) (bool, error) {
			// Any number of hidden claims, such as a retracted import, may come first.
			claims, _, cutOff, err := d.view.Claims(under("", name), 1, v1.MaxScannedClaims)
			complete = complete && (len(claims) > 0 || !cutOff)
			return len(claims) > 0 && d.seen.add(claims[0]), cmp.Or(err, d.ctx.Err())
		})
	}
	if err != nil {
		return nil, false, err
	}
	for i, name := range names {
		joined, _, err := d.predicateNames(name)
		if err != nil {
			return nil, false, err
		}
		names[i] = joined[0]
	}
	return sortedSet(names), complete, nil
}

// entry describes one predicate, reading up to scan claims for each of its names.
func (d *directory) entry(predicate string, scan int) (v1.DirectoryEntry, error) {
	out := v1.DirectoryEntry{Name: predicate, Examples: []v1.Example{}}
	described, err := d.view.Predicate(predicate)
	if err != nil {
		return out, err
	}
	if described != nil {
		out.Description, out.Authority = described.Entry, described.Authority
	}
	names := namesOf(predicate, out.Description)
	var subjects []string
	for _, name := range names {
		atLeast, exact, err := d.count(name, scan, len(names) == 1)
		if err != nil {
			return out, err
		}
		out.Subjects, out.Approximate = max(out.Subjects, atLeast), out.Approximate || !exact
		subjects = slices.AppendSeq(subjects, maps.Keys(d.seen[name]))
	}
	subjects = sortedSet(subjects)
	out.Subjects = max(out.Subjects, len(subjects))
	for _, subject := range firstN(subjects, maxExamples) {
		answer, err := d.brief(ask{aliases: true}.about(subject, predicate), d.lens)
		if err != nil {
			return out, err
		}
		// An example has no room for caveats.
		if answer != nil && !answer.Denied && len(answer.Findings) == 0 {
			if answer.Settled != nil {
				answer.Value = answer.Settled.Value
			}
			out.Examples = append(out.Examples, v1.Example{Subject: subject, Value: answer.Value})
		}
	}
	return out, nil
}

// count adds subjects with one name of a predicate to seen. If there are many, it returns the
// search index's count too. That is enough for a predicate's only name, but the counts of
// several names cannot be added up, since a subject may have more than one.
func (d *directory) count(name string, scan int, onlyName bool) (indexed int, exact bool, err error) {
	if d.counted {
		return 0, true, nil
	}
	f := under(d.prefix, name)
	if exact, err = d.walk(f, min(scan, shortScan), d.seen.add); exact || err != nil {
		return 0, exact, err
	}
	indexed, current := d.indexedCount(name, d.prefix, !d.waited)
	d.waited = true
	if current && onlyName {
		return indexed, true, nil
	}
	if exact, err = d.walk(f, scan, d.seen.add); exact || !current {
		indexed = 0
	}
	return indexed, exact, err
}
