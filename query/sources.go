package query

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// SourcesRequest asks for a page of the registered sources.
type SourcesRequest struct {
	Limit int
	After *assertion.Hash // nil for the first page
}

// Sources lists the registered sources, without their content, and the names of texts.
func (r Reader) Sources(req SourcesRequest) (*v1.SourcesResponse, error) {
	hashes, err := r.View.Sources(req.After, req.Limit+1)
	named, unread := r.View.TextNames(req.After, req.Limit+1)
	err = cmp.Or(err, unread)
	if err != nil {
		return nil, err
	}
	hashes = append(hashes, named...)
	slices.SortFunc(hashes, func(a, b assertion.Hash) int { return bytes.Compare(a[:], b[:]) })
	hashes = slices.Compact(hashes)
	sources, err := paging.Fill(hashes, req.Limit, r.KnownSource)
	if err != nil {
		return nil, err
	}
	out := &v1.SourcesResponse{Sources: paging.Present(sources), Index: r.Index()}
	if len(sources) < len(hashes) {
		out.NextCursor = hashes[len(sources)-1].String()
	}
	return out, nil
}

// TextNames are those that the scope cites.
func (v scopedView) TextNames(after *assertion.Hash, limit int) ([]assertion.Hash, error) {
	return keptHashes(v.View.TextNames, after, limit, v.inside.Cites)
}

// Source returns a source with its content. One that claims rest on is found even if nobody has
// registered it.
func (r Reader) Source(hash assertion.Hash) (*v1.SourceResponse, error) {
	if !r.ShowsSource(hash) { // a key with a prefix must not learn which other sources exist
		return nil, unknownSource()
	}

	source, err := r.SourceInfo(hash)
	if err != nil {
		return nil, err
	}
	return &v1.SourceResponse{Source: *source, Index: r.Index()}, nil
}

// signedName returns the text that a source's hash was made from, if it is registered or the name of a text.
func signedName(view View, source assertion.Hash) (string, error) {
	name, err := view.SourceName(source)
	if name != "" || err != nil {
		return name, err
	}
	return view.TextName(source)
}

// SourcesUnder returns the sources whose names begin with a prefix, in the order of those, and stops after more than
// most. A title is no name, since anybody can choose it. Internal sources are left out.
func (r Reader) SourcesUnder(prefix string, most int) (found []v1.CoveredSource, _ error) {
	req := SourcesRequest{Limit: v1.MaxLimit}
	for more := true; more && len(found) <= most; {
		page, err := r.Sources(req)
		if err := cmp.Or(err, r.Step()); err != nil {
			return nil, err
		}

		for i := range page.Sources {
			source := &page.Sources[i]
			name, err := signedName(r.View, source.Hash)
			if err != nil {
				return nil, err
			}
			if strings.HasPrefix(name, prefix) && !bookkeeping.IsSource(name) {
				found = append(found, v1.CoveredSource{Name: name, Hash: source.Hash, Was: source.Status})
			}
		}

		next, err := assertion.ParseHash(page.NextCursor)
		req.After, more = &next, err == nil
	}

	slices.SortFunc(found, func(a, b v1.CoveredSource) int { return cmp.Compare(a.Name, b.Name) })
	return found, nil
}

func FromSource(h assertion.Hash, record *assertion.SourceRecord) v1.Source {
	out := v1.Source{Hash: h, Status: v1.SourceActive, Changes: make([]v1.SourceChange, len(record.Statuses))}
	for i, s := range record.Statuses {
		out.Changes[i] = v1.SourceChange{Status: v1.SourceActive, Reason: s.Entry.Reason, Authority: s.Authority, Commit: v1.FromCommit(s.Commit)}
		if s.Entry.Retracted {
			out.Changes[i].Status = v1.SourceRetracted
		}
		out.Status = out.Changes[i].Status
	}
	if registered := record.Source; registered != nil {
		s := registered.Entry
		commit := v1.FromCommit(registered.Commit)
		out.Registered, out.Registration = true, &commit
		out.URI, out.Title, out.SourceClass = s.URI, s.Title, &s.SourceClass
		out.Content, out.ContentBytes = s.Content, len(s.Content)
	}
	return out
}

func (r Reader) SourceInfo(h assertion.Hash) (*v1.Source, error) {
	record, err := r.View.Source(h)
	if err != nil {
		return nil, err
	}
	found, err := r.Inside.HasSource(h)
	if err == nil && r.Scope == "" && record.Source == nil && len(record.Statuses) == 0 {
		var claims []*assertion.Claim
		claims, _, _, err = r.View.Claims(OnSource(h), 1, v1.MaxScannedClaims)
		found = len(claims) > 0
	}
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, unknownSource()
	}
	return r.shownSource(h, &record)
}

func unknownSource() error {
	return &fault.Error{Code: v1.CodeNotFound, Field: "hash", Detail: "no source is registered under this hash and no claim rests on it",
		Fix: "check the hash; register it with POST /v1/sources"}
}

// shownSource gives a source without a title or a URI the name of its texts, if it has any. A scope is not
// told when the source was registered, because the first claim of any team does that.
func (r Reader) shownSource(h assertion.Hash, record *assertion.SourceRecord) (_ *v1.Source, err error) {
	source := FromSource(h, record)
	if r.Scope != "" {
		source.Registration = nil
	}
	if source.Title == "" && source.URI == "" {
		source.Title, err = r.View.TextName(source.Hash)
	} else if record.Source.Entry.HashedName() == "" {
		source.Cited, err = r.View.SourceName(h)
	}
	return &source, err
}

// KnownSource is what is known of a source, without its content; nil if that is only its hash.
func (r Reader) KnownSource(h assertion.Hash) (*v1.Source, error) {
	record, err := r.View.Source(h)
	if err != nil {
		return nil, err
	}
	source, err := r.shownSource(h, &record)
	if err != nil || !source.Registered && len(source.Changes) == 0 && source.Title == "" {
		return nil, err
	}
	source.Content = ""
	return source, nil
}

// Scopes is the set of scopes that some claims belong to, as v1.AssertResponse defines them.
type Scopes map[string]bool

// Add adds the scope of a claim that counts, or would count if its source were not retracted.
func (s Scopes) Add(c *assertion.Claim) {
	scope, rest, scoped := strings.Cut(c.Subject, "/")
	if !scoped || strings.HasPrefix(rest, "/") { // as in a URL
		scope = ""
	}
	if c.Visible() {
		s[scope] = true
	}
}

// OnSource selects every claim on a source, whatever its state.
func OnSource(h assertion.Hash) assertion.Filter {
	return assertion.Filter{Source: &h, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true}
}
