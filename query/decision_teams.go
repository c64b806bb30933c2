package query

import (
	"errors"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
)

// An administrator may join the names of two teams. Their claims then count together, but each team
// decides only for its own names.

// teamOf returns the prefix that the author of a decision was restricted to, or "". The API key says it
// for decisions from before assertion.TeamFormat too, and the basis for people and for copies from other clusters.
func (r Reader) teamOf(s settlement) (string, error) {
	key, err := r.View.APIKey(s.Authority)
	switch {
	case err == nil && key.SubjectPrefix != "":
		return key.SubjectPrefix, nil
	case err != nil && !errors.Is(err, cluster.ErrNotFound):
		return "", err
	case s.Entry.Basis != nil:
		return s.Entry.Basis.Team, nil
	}
	return "", nil
}

// anyOfAnotherTeam reports whether one of some names is outside a team's prefix and inside another's.
func (r Reader) anyOfAnotherTeam(team string, names ...string) (bool, error) {
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, team) })
	if len(names) == 0 {
		return false, nil
	}
	keys, err := r.View.APIKeys()
	return slices.ContainsFunc(names, func(name string) bool { return scope.OfATeam(keys, name) }), err
}

// withoutOtherTeams keeps those of the decisions under all names of a subject that count for one of them.
func (r Reader) withoutOtherTeams(subject string, stored []settlement) (kept []settlement, _ error) {
	kept = stored[:0]
	for _, s := range stored {
		if s.Entry.Subject != subject && (s.Authority != "" || s.Entry.Basis != nil && s.Entry.Basis.Team != "") {
			team, err := r.teamOf(s)
			if err != nil {
				return nil, err
			}
			if foreign, err := r.anyOfAnotherTeam(team, subject); err != nil {
				return nil, err
			} else if foreign {
				continue
			}
		}
		kept = append(kept, s)
	}
	return kept, nil
}

// DecidedForOthers reports whether a decision that stands on a question in the reader's scope counts for
// another team's name too, so that replacing it would change that team's answer.
func (r Reader) DecidedForOthers(q assertion.Question) (bool, error) {
	names, _, err := r.Whole.Aliases(q.Subject)
	if err != nil {
		return false, err
	}
	outside := slices.DeleteFunc(names, r.Sees)
	if len(outside) == 0 {
		return false, nil
	}
	settled, err := r.SettledAs(q)
	for i := 0; i < len(settled) && err == nil; i++ {
		var s settlement
		var team string
		s, err = r.View.Settlement(settled[i].Subject, settled[i].Predicate)
		if s != nil && s.Entry.EndedBy(r.At) {
			continue
		}
		if s != nil {
			team, err = r.teamOf(s)
		}
		if err != nil {
			return false, err
		}
		reached := slices.DeleteFunc(slices.Clone(outside), func(name string) bool { return !strings.HasPrefix(name, team) })
		if others, err := r.anyOfAnotherTeam(r.Scope, reached...); others || err != nil {
			return others, err
		}
	}
	return false, err
}
