package query

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// AliasesRequest asks for a page of the aliases.
type AliasesRequest struct {
	Limit int
	After *assertion.Alias // nil for the first page
	// NewestRow, unless it is nil, is the prefix of a job that matches. It asks for just one alias, which has the
	// key with the highest round among the rows of that job.
	NewestRow *string
	// Predicate, unless it is empty, asks for the aliases that hold for only that predicate. With
	// AnyPredicate, it asks for all that hold for only one.
	Predicate string
}

// AnyPredicate stands for every predicate in an AliasesRequest.
const AnyPredicate = "*"

// ParseAliasCursor reads the cursor of a page of aliases.
func ParseAliasCursor(text string) (after *assertion.Alias, _ error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(raw, &after) != nil || after == nil {
		return nil, cluster.ErrBadCursor
	}
	return after, nil
}

// Aliases lists the aliases that are in effect.
func (r Reader) Aliases(req AliasesRequest) (*v1.AliasesResponse, error) {
	stored, err := r.listedAliases(req)
	if err != nil {
		return nil, err
	}
	out := &v1.AliasesResponse{Index: r.Index()}
	if out.Aliases, err = paging.Fill(fromAliases(stored), req.Limit, func(a v1.Alias) (v1.Alias, error) { return a, nil }); err != nil {
		return nil, err
	}
	if listed := len(out.Aliases); listed < len(stored) {
		raw, err := json.Marshal(stored[listed-1].Entry)
		if err != nil {
			return nil, err
		}
		out.NextCursor = base64.RawURLEncoding.EncodeToString(raw)
	}
	return out, nil
}

// listedAliases returns those that a request asks for, and one more if there is a next page.
func (r Reader) listedAliases(req AliasesRequest) ([]assertion.Recorded[*assertion.Alias], error) {
	switch {
	case req.Predicate == AnyPredicate:
		return r.View.ValueAliasPage("", req.After, req.Limit+1)
	case req.Predicate != "":
		return r.View.ValueAliasPage(req.Predicate, req.After, req.Limit+1)
	case req.NewestRow == nil:
		return r.View.AliasPage(req.After, req.Limit+1)
	}
	newest, err := r.View.NewestRowAlias(*req.NewestRow, r.Scope)
	if newest == nil {
		return nil, err
	}
	return []assertion.Recorded[*assertion.Alias]{*newest}, err
}

// JoinedOutside returns, sorted, the names with the subject prefix of a that an alias joins to a name without it.
func (r Reader) JoinedOutside(a Ask) ([]string, error) {
	prefix := a.Filter.Subject
	if !a.Aliases || prefix == r.Scope { // no alias leads out of the scope
		return nil, nil
	}
	ever, err := r.View.AliasedOutside(prefix)
	if err != nil {
		return nil, err
	}
	return paging.Keep(ever, len(ever), func(name string) (bool, error) {
		_, joins, err := r.View.Aliases(name)
		return slices.ContainsFunc(joins, func(join assertion.Recorded[*assertion.Alias]) bool {
			alias := join.Entry
			return alias.Name == name && !strings.HasPrefix(alias.Canonical, prefix) || alias.Canonical == name && !strings.HasPrefix(alias.Name, prefix)
		}), cmp.Or(err, r.Ctx.Err())
	})
}

// StillJoined returns a shortest chain of aliases between the names of a removed one, and a warning
// that names them. Both are nil if the names are separate.
func (r Reader) StillJoined(removed *assertion.Alias) (chain []assertion.Alias, _ []v1.NameWarning, _ error) {
	joins, err := r.joinsBeside(removed)
	if err != nil {
		return nil, nil, err
	}
	chains := map[string][]assertion.Alias{removed.Name: {}}
	for queue := []string{removed.Name}; len(queue) > 0; queue = queue[1:] {
		for _, join := range joins {
			for _, step := range [][2]string{{join.Entry.Name, join.Entry.Canonical}, {join.Entry.Canonical, join.Entry.Name}} {
				if from, to := step[0], step[1]; from == queue[0] && chains[to] == nil {
					chains[to], queue = append(slices.Clone(chains[from]), *join.Entry), append(queue, to)
				}
			}
		}
	}
	chain = chains[removed.Canonical]
	if chain == nil {
		return nil, nil, nil
	}
	links := make([]string, len(chain))
	for i, link := range chain {
		links[i] = fmt.Sprintf("%q is an alias of %q", link.Name, link.Canonical)
		if link.Predicate != "" {
			links[i] += fmt.Sprintf(" for the predicate %q", link.Predicate)
		}
	}
	fix := "remove one of these aliases"
	if len(chain) == 1 {
		fix = "remove that alias"
	}
	return chain, []v1.NameWarning{{Field: SubjectField.Label, Name: removed.Name, Existing: []string{removed.Canonical},
		Message: fmt.Sprintf("%q and %q are still joined, because %s; to separate them, %s",
			removed.Name, removed.Canonical, strings.Join(links, " and "), fix)}}, nil
}

// joinsBeside returns the aliases that the reader may see around the name of one, and that hold wherever that one does.
func (r Reader) joinsBeside(alias *assertion.Alias) ([]assertion.Recorded[*assertion.Alias], error) {
	if alias.Predicate == "" {
		_, joins, err := r.View.Aliases(alias.Name)
		return joins, err
	}
	predicates, _, err := r.PredicateNames(alias.Predicate)
	if err != nil {
		return nil, err
	}
	_, joins, err := r.View.EqualValues(predicates, alias.Name)
	return slices.DeleteFunc(joins, func(a assertion.Recorded[*assertion.Alias]) bool {
		return !r.Sees(a.Entry.Name) || !r.Sees(a.Entry.Canonical)
	}), err
}

func fromAliases(stored []assertion.Recorded[*assertion.Alias]) []v1.Alias {
	out := make([]v1.Alias, len(stored))
	for i, a := range stored {
		out[i] = v1.Alias{Alias: *a.Entry, Commit: v1.FromCommit(a.Commit)}
	}
	return out
}

// EveryName returns a filter for each pair of names of a question, and the rules of its values.
func (r Reader) EveryName(q assertion.Question) (rules lens.Rules, filters []assertion.Filter, err error) {
	a := Ask{Aliases: true}.About(q.Subject, q.Predicate)
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return rules, nil, err
	}
	rules, _, err = r.RulesOf(a, subjects[:1])
	for _, subject := range subjects {
		for _, predicate := range assertion.PredicateNames(q.Predicate, rules.Description) {
			filters = append(filters, assertion.Filter{Subject: subject, Predicate: predicate})
		}
	}
	return rules, filters, err
}
