package erasure

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// aliasName is one of the names in an alias. The predicate is empty unless the alias holds for only that.
type aliasName struct{ predicate, name string }

func (n aliasName) loose() aliasName { return aliasName{n.predicate, spelling.Loose(n.name)} }

// aliasPair is an alias, whether it is set or removed.
type aliasPair struct{ predicate, name, canonical string }

func pairOf(a *assertion.Alias) aliasPair { return aliasPair{a.Predicate, a.Name, a.Canonical} }

func (a aliasPair) names() (name, canonical aliasName) {
	return aliasName{a.predicate, a.name}, aliasName{a.predicate, a.canonical}
}

// links has the names that each name leads to.
type links map[aliasName][]aliasName

func (l links) join(a, b aliasName) {
	l[a] = append(l[a], b)
	l[b] = append(l[b], a)
}

// spread adds to a set all the names that its members lead to.
func (l links) spread(set map[aliasName]bool) {
	var queue []aliasName
	for name := range set {
		queue = append(queue, name)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, next := range l[queue[0]] {
			if !set[next] {
				set[next] = true
				queue = append(queue, next)
			}
		}
	}
}

// isNamed reports whether a name in an alias is one of the erased names, or is a value that mentions one.
func (p *Planner) isNamed(n aliasName) bool {
	if p.names.cover(n.name) || p.team.names.cover(n.name) {
		return true
	}
	ignore := func(string) {}
	return n.predicate != "" && (p.names.areIn(n.name, ignore) || p.team.names.areIn(n.name, ignore))
}

// followLinks looks at the aliases that link a name to the person without making it one of theirs: those for one
// predicate, and those that leave the team. It lists such names, which may mean something else in other places.
// A value that is shown as the person also counts as a mention, under that predicate.
func (p *Planner) followLinks(view View, aliases []assertion.Recorded[*assertion.Alias]) error {
	if len(p.request.Subjects) == 0 {
		return nil
	}
	ofValues, err := view.ValueAliasPage("", nil, math.MaxInt)
	if p.team.prefix == "" { // they have all been followed
		aliases = nil
	}
	joined := links{}
	standsFor := links{}
	linked := map[aliasName]bool{}
	p.shown = map[aliasName]bool{}
	for _, alias := range slices.Concat(aliases, ofValues) {
		name, canonical := pairOf(alias.Entry).names()
		joined.join(name, canonical)
		standsFor[canonical] = append(standsFor[canonical], name)
		if p.isNamed(name) {
			linked[name] = true
		}
		if p.isNamed(canonical) {
			linked[canonical] = true
			p.shown[canonical] = true
		}
	}
	joined.spread(linked)
	standsFor.spread(p.shown)
	for other := range linked {
		if !p.isNamed(other) {
			list(&p.Summary.Kept, other.name)
		}
	}
	return err
}

// findOrphans finds the aliases that lack a team's prefix, but join names that only the team's claims use. They go
// with the prefix, or with a person of the team whom they name. If others use them too, they are listed.
func (p *Planner) findOrphans(ctx context.Context, view View) error {
	prefixes := p.request.Prefixes
	if p.team.prefix != "" {
		prefixes = []string{p.team.prefix}
	}
	if len(prefixes) == 0 {
		return nil
	}
	keys, err := view.APIKeys()
	if err != nil {
		return err
	}
	var candidates []aliasPair
	joined := links{}
	err = eachEvent(ctx, view, assertion.KindAlias, func(e *assertion.Event) {
		a, ok := e.Entry.(*assertion.Alias)
		if !ok || a.Predicate == "" && (scope.OfATeam(keys, a.Name) || scope.OfATeam(keys, a.Canonical)) {
			return
		}
		name, canonical := pairOf(a).names()
		joined.join(name.loose(), canonical.loose())
		if p.team.prefix == "" || p.isNamed(name) || p.isNamed(canonical) {
			candidates = append(candidates, pairOf(a))
		}
	})
	if err != nil || len(candidates) == 0 {
		return err
	}
	inside, outside, err := joined.uses(ctx, view, prefixes)
	p.orphans = map[aliasPair]bool{}
	for _, alias := range candidates {
		switch name, _ := alias.names(); {
		case !inside[name.loose()]:
		case outside[name.loose()]:
			list(&p.Summary.Kept, alias.name)
			list(&p.Summary.Kept, alias.canonical)
		default:
			p.orphans[alias] = true
		}
	}
	return err
}

// uses returns the names that claims use inside and outside some prefixes, as a value or a subject, with all that are joined to them.
func (l links) uses(ctx context.Context, view View, prefixes []string) (inside, outside map[aliasName]bool, err error) {
	inside = map[aliasName]bool{}
	outside = map[aliasName]bool{}
	byName := map[string][]aliasName{}
	for name := range l {
		byName[name.name] = append(byName[name.name], name)
	}
	err = eachEvent(ctx, view, assertion.KindAssertion, func(e *assertion.Event) {
		if e.Claim == nil {
			return
		}
		used := outside
		subject := e.Claim.Subject
		for _, prefix := range prefixes {
			if rest, has := strings.CutPrefix(e.Claim.Subject, prefix); has {
				used = inside
				subject = rest
			}
		}
		// Any predicate counts, since it may be another name of the alias's.
		for _, name := range slices.Concat(byName[spelling.Loose(subject)], byName[spelling.Loose(valueText(e.Claim.Object))]) {
			used[name] = true
		}
	})
	l.spread(inside)
	l.spread(outside)
	return inside, outside, err
}

// eachEvent visits the records of a kind in the order of the log.
func eachEvent(ctx context.Context, view View, kind assertion.Kind, visit func(*assertion.Event)) error {
	for after := (assertion.Position{}); ; {
		events, more, err := view.Records(after, page, kind)
		err = cmp.Or(err, ctx.Err())
		if err != nil {
			return err
		}
		for i := range events {
			visit(&events[i])
			after = events[i].Commit.Position
		}
		if !more {
			return nil
		}
	}
}
