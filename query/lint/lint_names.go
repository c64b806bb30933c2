package lint

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
)

// typoWindow is how many following names, in sorted order, each name is compared with for
// typing errors. Comparing all pairs would be quadratic.
const typoWindow = 16

// checkPredicates checks the predicates after a name. A chunk is that name in base64.
func (l linter) checkPredicates(chunk string) (findings []v1.LintFinding, next string, err error) {
	if !l.wants(v1.LintNearPredicates) {
		return nil, "", nil
	}
	after, err := base64.RawURLEncoding.DecodeString(chunk)
	if err != nil {
		return nil, "", cluster.ErrBadCursor
	}
	names, err := l.PredicatesInUse(string(after), lintChunk+typoWindow)
	if err != nil {
		return nil, "", err
	}
	var following []string
	if len(names) > lintChunk {
		names, following, next = names[:lintChunk], names[lintChunk:], base64.RawURLEncoding.EncodeToString([]byte(names[lintChunk-1]))
	}
	if findings, err = l.checkNames(&query.PredicateField, v1.LintNearPredicates, names, following); err != nil {
		return nil, "", err
	}
	for i := range findings {
		if err := l.addJoiningDescription(&findings[i]); err != nil {
			return nil, "", err
		}
	}
	return findings, next, nil
}

func (l linter) checkSubjects(chunk string) (findings []v1.LintFinding, next string, err error) {
	if !l.wants(v1.LintNearSubjects) {
		return nil, "", nil
	}
	names, next, err := l.SubjectsInUse(l.prefix, chunk, lintChunk)
	var following []string
	if err == nil && next != "" {
		following, _, err = l.SubjectsInUse(l.prefix, next, typoWindow)
	}
	if err != nil {
		return nil, "", err
	}
	findings, err = l.checkNames(&query.SubjectField, v1.LintNearSubjects, names, following)
	return findings, next, err
}

// checkNames finds the other spellings of a chunk of names, wherever those are, and typing errors
// among the chunk and the names that follow it.
func (l linter) checkNames(field *query.NameField, kind string, names, following []string) ([]v1.LintFinding, error) {
	spellings, err := field.Spellings(l.View, names...)
	if err != nil {
		return nil, err
	}
	var groups [][]string
	for _, name := range names {
		if spellings[name] == nil {
			continue
		}
		group := query.SortedSet(append(spellings[name], name))
		// A group may span chunks. It belongs to the first of its names that is in use.
		first, err := paging.Keep(group, 1, func(name string) (bool, error) {
			weight, err := l.weight(field, name)
			return weight > 0, err
		})
		if err != nil {
			return nil, err
		}
		if slices.Contains(first, name) {
			groups = append(groups, group)
		}
	}
	return l.nearNames(field, kind, append(groups, typoPairs(names, following)...))
}

// groupNames groups names by a key, keeping their order.
func groupNames(names []string, key func(string) string) (groups [][]string) {
	indexes := map[string]int{}
	for _, name := range names {
		k := key(name)
		if at, ok := indexes[k]; ok {
			groups[at] = append(groups[at], name)
		} else {
			indexes[k], groups = len(groups), append(groups, []string{name})
		}
	}
	return groups
}

// typoPairs returns the pairs that look like a typing error, among sorted names and between
// those and the names that follow them. One spelling stands for each name.
func typoPairs(names, following []string) (pairs [][]string) {
	groups := groupNames(slices.Concat(names, following), spelling.Loose)
	for i, group := range groups {
		if slices.Contains(following, group[0]) {
			break
		}
		for _, other := range paging.First(groups[i+1:], typoWindow) {
			if spelling.Typo(group[0], other[0]) {
				pairs = append(pairs, []string{group[0], other[0]})
			}
		}
	}
	return pairs
}

// nearNames turns groups of similar names into findings: a joinable one for each set with
// the same spelling.Key, and another if the group has several such sets.
func (l linter) nearNames(field *query.NameField, kind string, groups [][]string) (findings []v1.LintFinding, err error) {
	for _, group := range groups {
		if len(group) < 2 {
			continue
		}
		names, err := l.separateNames(field, group)
		if err != nil {
			return nil, err
		}
		var leaders []string
		for _, same := range groupNames(names, spelling.Key) {
			leaders = append(leaders, same[0])
			if len(same) > 1 {
				findings = append(findings, v1.LintFinding{Kind: kind, Names: same, Joinable: true,
					Message: query.QuoteAll(same) + " differ only in case, spaces or underscores", Fix: "join them: stemectl names lint --join"})
			}
		}
		if len(leaders) > 1 {
			findings = append(findings, v1.LintFinding{Kind: kind, Names: leaders,
				Message: query.QuoteAll(leaders) + " may be the same " + field.Label, Fix: "if they are, make one an alias of the other"})
		}
	}
	return findings, nil
}

// separateNames returns the names that are in use and not yet joined to each other, the
// best one to keep first.
func (l linter) separateNames(field *query.NameField, names []string) (separate []string, err error) {
	weights, mainName := map[string]int{}, map[string]string{}
	for _, name := range names {
		if weights[name], err = l.weight(field, name); err != nil {
			return nil, err
		}
		joined, err := field.Joined(l.Reader, name)
		if err != nil {
			return nil, err
		}
		mainName[name] = joined[0]
		if weights[name] > 0 && len(joined) > 1 && joined[0] == name { // somebody has chosen it
			weights[name] += 2 * query.ShortScan
		}
	}
	padding := func(name string) int { return len(name) - len(strings.TrimSpace(name)) }
	names = slices.DeleteFunc(names, func(name string) bool { return weights[name] == 0 })
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Or(padding(a)-padding(b), weights[b]-weights[a]) })
	for _, joined := range groupNames(names, func(name string) string { return mainName[name] }) {
		separate = append(separate, joined[0])
	}
	return separate, nil
}

// weight counts the visible claims with a name, as far as a short scan goes. The description
// of a predicate counts as one.
func (l linter) weight(field *query.NameField, name string) (n int, err error) {
	f, ok := field.Claims(l.prefix, name)
	if !ok {
		return 0, nil
	}
	if field == &query.PredicateField && l.prefix == "" {
		if described, err := l.View.Predicate(name); err != nil {
			return 0, err
		} else if described != nil {
			n++
		}
	}
	_, err = l.Walk(f, query.ShortScan, func(*assertion.Claim) bool {
		n++
		return true
	})
	return n, err
}

// addJoiningDescription adds to a finding the description that makes its predicates one.
func (l linter) addJoiningDescription(f *v1.LintFinding) error {
	joining := assertion.Schema{Name: f.Names[0]}
	described := 0
	for i, name := range f.Names {
		_, description, err := l.PredicateNames(name)
		if err != nil {
			return err
		}
		if description == nil && assertion.ManyValued(name, nil) { // built in, and must keep its meaning
			description = &assertion.Schema{Name: name, Values: assertion.ValuesMany}
		}
		if description != nil {
			joining, described = *description, described+1
			f.Names[0], f.Names[i] = name, f.Names[0]
		}
	}
	if err := l.DropInheritedAliases(&joining); err != nil {
		return err
	}

	joining.Prefer, joining.Lens = nil, "" // so they stay as they are when the description is written
	joining.Aliases = slices.DeleteFunc(slices.Concat(joining.Aliases, f.Names), func(name string) bool { return name == joining.Name })
	if valid := joining.Normalize() == nil && joining.Validate() == nil; valid && described <= 1 {
		f.Description = &joining
	} else {
		f.Joinable, f.Fix = false, "their descriptions cannot be merged: keep one, and list the other names as its aliases"
	}
	return nil
}
