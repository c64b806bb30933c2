package query

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// Concept returns the names and predicates of an entity, and its neighbours if it is a concept path.
func (r Reader) Concept(name string) (*v1.ConceptResponse, error) {
	names, joins, err := r.View.Aliases(name)
	if err != nil {
		return nil, err
	}
	out := &v1.ConceptResponse{Name: name, Names: names, Canonical: CanonicalName(names, joins), Aliases: fromAliases(joins),
		Children: []string{}, Predicates: []string{}, Path: assertion.IsConceptPath(name), Index: r.Index()}
	for _, n := range names {
		predicates, err := r.View.Predicates(n, v1.MaxLimit+1)
		if err != nil {
			return nil, err
		}
		out.Predicates, out.Truncated = Union(out.Predicates, paging.First(predicates, v1.MaxLimit)), out.Truncated || len(predicates) > v1.MaxLimit
	}
	if out.Path {
		if class, ok := assertion.SchemeClass(name); ok {
			out.SourceClass = &class
		}
		if parent := name[:strings.LastIndexByte(name, '/')]; assertion.IsConceptPath(parent) {
			out.Parent = parent
		}
		if out.Children, err = r.children(name); err != nil {
			return nil, err
		}
		out.Children, out.Truncated = paging.First(out.Children, v1.MaxLimit), out.Truncated || len(out.Children) > v1.MaxLimit
	}
	if len(names) == 1 && len(out.Predicates) == 0 && len(out.Children) == 0 {
		return nil, r.unknownConcept(name)
	}
	return out, nil
}

func (r Reader) unknownConcept(name string) error {
	near, err := r.Suggest(Ask{Aliases: true}.About(name, ""))
	if err != nil {
		return err
	}
	fix := "check the name; subjects are listed by /v1/subjects"
	if len(near) > 0 {
		fix = fmt.Sprintf("did you mean %q?", near[0].Subject)
	}
	return &fault.Error{Code: v1.CodeNotFound, Field: "path", Detail: "no claim and no alias has this name", Fix: fix, DidYouMean: near}
}

// CanonicalName is where the aliases of an entity lead: the first of its names
// that an alias leads to and that is no alias itself; the name asked for if
// there is none. Among such names, the key of a row of matched records comes first.
func CanonicalName(names []string, joins []assertion.Recorded[*assertion.Alias]) string {
	leads, led := map[string]bool{}, map[string]bool{}
	for _, a := range joins {
		leads[a.Entry.Name], led[a.Entry.Canonical] = true, true
	}
	first := ""
	for _, name := range names {
		if led[name] && !leads[name] && (first == "" || assertion.IsRowKey(name) && !assertion.IsRowKey(first)) {
			first = name
		}
	}
	return cmp.Or(first, names[0])
}

// children are the concept paths one segment below a path, of which there are
// subjects. It stops once it has more than v1.MaxLimit.
func (r Reader) children(path string) ([]string, error) {
	out := []string{}
	begin, cursor := path+"/", ""
	for len(out) <= v1.MaxLimit {
		subjects, next, err := r.SubjectsInUse(begin, cursor, v1.MaxLimit)
		if err != nil {
			return nil, err
		}
		for _, s := range subjects {
			first, _, _ := strings.Cut(s[len(begin):], "/")
			if child := begin + first; len(out) == 0 || out[len(out)-1] != child {
				out = append(out, child)
			}
		}
		if next == "" {
			break
		}
		cursor = next
	}
	return out, nil
}
