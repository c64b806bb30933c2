package table

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/internal/spelling"
	"github.com/stemedb/stemedb/query/find"
)

// containing narrows a walk to the entities that have a name with all words of the request's Contains in it.
func (t *Table) containing(entities entityWalk) (entityWalk, error) {
	words := strings.Fields(folded(t.req.Contains))
	if len(words) == 0 {
		return entities, nil
	}
	matches := func(name string) bool {
		name = folded(name)
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
	}
	byAlias, err := t.mainNamesOf(matches)
	noted := false // the entities are walked more than once
	return func(visit func(string) error) error {
		err := entities(func(name string) error {
			if !byAlias[name] && !matches(name) {
				return nil
			}
			noted = true
			return visit(name)
		})
		if err == nil && !noted {
			noted, t.end.Notes = true, append(t.end.Notes, fmt.Sprintf("no name contains %.80q", t.req.Contains))
		}
		return err
	}, err
}

// mainNamesOf returns the main names of the aliases that match.
func (t *Table) mainNamesOf(matches func(string) bool) (names map[string]bool, err error) {
	if !t.req.Aliases {
		return nil, nil
	}
	r := forked(t.r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	mainName, err := find.MainNames(r, t.req.Ask)
	if err != nil {
		return nil, err
	}
	aliases, err := r.View.AliasPage(nil, math.MaxInt)
	names = map[string]bool{}
	for i := 0; i < len(aliases) && err == nil; i++ {
		for _, name := range []string{aliases[i].Entry.Name, aliases[i].Entry.Canonical} {
			if err == nil && matches(name) {
				name, err = mainName(name)
				names[name], err = true, cmp.Or(err, r.Ctx.Err())
			}
		}
	}
	return names, err
}

// folded ignores case and accents as spelling.Loose does, but keeps the gaps: "art" is not in "bar table".
func folded(name string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf || unicode.IsSpace(r) {
			return unicode.ToLower(r)
		}
		r, _ = utf8.DecodeRuneInString(spelling.Loose(string(r)))
		return r
	}, name)
}
