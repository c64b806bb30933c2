package client

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Names are the names in a claim that is not signed yet, or in a question. Any may be empty.
type Names struct {
	// Source is the text that SourceHash is made from.
	Subject, Predicate, Source string
}

// Spelling says which spellings AdoptSpellings replaces. The zero value replaces all that it can.
type Spelling struct {
	// Exact keeps every name, except that the forms of a DOI are still one source.
	Exact bool
	// Scope is what the subjects begin with. Names in other claims do not count as in use.
	Scope string
	// Labels is v1.LabelsForRead or v1.LabelsForWrite to take the labels of matched rows into account.
	Labels string
}

// Spellings asks under which spelling to write or read names, by the rule that
// v1.SpellingsRequest states. Most callers want AdoptSpellings.
func (c *Client) Spellings(ctx context.Context, req v1.SpellingsRequest) (*v1.SpellingsResponse, error) {
	return readByPost[v1.SpellingsResponse](ctx, c, "/v1/spellings", req)
}

// AdoptSpellings replaces names by the spellings that are in use, and returns notes for the user
// that say so. Call it before claims are signed or their lists are marked. Several new spellings
// of a name become one, unless there are so many names that they take several requests.
func (c *Client) AdoptSpellings(ctx context.Context, how Spelling, names ...*Names) (notes []string, err error) {
	for len(names) > 0 {
		req, n := spellingsRequest(how, names)
		part := names[:n]
		names = names[n:]
		if len(req.Subjects)+len(req.Predicates)+len(req.Sources) == 0 {
			continue
		}
		got, err := c.Spellings(ctx, req)
		if err != nil {
			return notes, fmt.Errorf("look up the spellings in use: %w", err)
		}
		for field, spellings := range [][]v1.Spelling{got.Subjects, got.Predicates, got.Sources} {
			use := map[string]string{}
			for _, s := range spellings {
				use[s.Given] = s.Use
				if s.Note != "" && !slices.Contains(notes, s.Note) {
					notes = append(notes, s.Note)
				}
			}
			for _, each := range part {
				if name := each.fields()[field]; use[*name] != "" {
					*name = use[*name]
				}
			}
		}
	}
	return notes, nil
}

func (n *Names) fields() [3]*string { return [3]*string{&n.Subject, &n.Predicate, &n.Source} }

// spellingsRequest asks for the distinct names of as many as fit into one request, and counts those.
func spellingsRequest(how Spelling, names []*Names) (req v1.SpellingsRequest, n int) {
	req = v1.SpellingsRequest{Scope: how.Scope, Exact: how.Exact, Labels: how.Labels}
	lists := [3]*[]string{&req.Subjects, &req.Predicates, &req.Sources}
	seen, size := [3]map[string]bool{{}, {}, {}}, 0
	const room = v1.MaxAssertBytes/6 - 4*assertion.MaxURIBytes // JSON takes up to six bytes for one
	for ; n < len(names) && size < room && max(len(seen[0]), len(seen[1]), len(seen[2])) < v1.MaxSpellings; n++ {
		for field, name := range names[n].fields() {
			mayBeLabel := how.Labels != "" && lists[field] == &req.Subjects
			kept := how.Exact && lists[field] != &req.Sources && !mayBeLabel
			if *name != "" && !kept && !seen[field][*name] && len(*name) <= assertion.MaxURIBytes && utf8.ValidString(*name) {
				seen[field][*name], *lists[field], size = true, append(*lists[field], *name), size+len(*name)+1
			}
		}
	}
	return req, n
}

// AdoptQuery is AdoptSpellings for a read. It changes the subject, unless that is a prefix, and the
// predicate. If source is not empty, it sets q.Source to the hash of that source's spelling in use.
func (c *Client) AdoptQuery(ctx context.Context, how Spelling, q *Query, source string) (notes []string, err error) {
	names, prefix := Names{Predicate: q.Predicate, Source: source}, strings.HasSuffix(q.Subject, "*")
	if !prefix {
		names.Subject = q.Subject
	}
	if notes, err = c.AdoptSpellings(ctx, how, &names); err != nil {
		return nil, err
	}
	q.Predicate = names.Predicate
	if !prefix {
		q.Subject = names.Subject
	}
	if source != "" {
		q.Source, q.SourceName = new(SourceHash(names.Source)), names.Source
	}
	return notes, nil
}
