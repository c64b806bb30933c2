package scope

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// OwnersToPin returns what must be recorded before some claims are erased, so that no source passes to
// another team. That is the owner of each source whose first claim goes, if texts about the source or
// claims of another team stay.
func OwnersToPin(ctx context.Context, view View, erased []assertion.Hash) (owners []assertion.SourceOwner, _ error) {
	goes, seen := make(map[assertion.Hash]bool, len(erased)), map[assertion.Hash]bool{}
	for _, h := range erased {
		goes[h] = true
	}
	keys, err := view.APIKeys()
	for i := 0; i < len(erased) && err == nil; i++ {
		claim, unread := view.Get(erased[i])
		if errors.Is(unread, cluster.ErrNotFound) {
			continue
		} else if err = cmp.Or(unread, ctx.Err()); err != nil {
			break
		}
		for _, source := range []assertion.Hash{claim.SourceHash, claim.NamedSource()} {
			if seen[source] || err != nil {
				continue
			}
			var owner *assertion.SourceOwner
			seen[source] = true
			owner, err = ownerToPin(view, keys, source, goes)
			if owner != nil {
				owners = append(owners, *owner)
			}
		}
	}
	return owners, err
}

func ownerToPin(view View, keys []*assertion.APIKey, source assertion.Hash, goes map[assertion.Hash]bool) (*assertion.SourceOwner, error) {
	if pinned, err := view.PinnedOwner(source); pinned != nil || err != nil {
		return nil, err
	}
	first, err := view.FirstOnSource(source)
	if first == nil || !goes[first.Hash] {
		return nil, err
	}
	record, err := view.Source(source)
	needed, teams := len(record.Statuses) > 0, teamsOf(keys, first.Subject)
	if !needed && err == nil {
		err = view.Descriptions(source, func(d description) (bool, error) {
			needed = *NameOnly(d.Entry) != *d.Entry
			return !needed, nil
		})
	}
	if !needed && err == nil {
		_, err = view.Walk(inAnyState(assertion.Filter{Source: &source}), math.MaxInt, func(c *assertion.Claim) bool {
			needed = !goes[c.Hash] && !slices.Equal(teamsOf(keys, c.Subject), teams)
			return !needed
		})
	}
	if !needed || err != nil {
		return nil, err
	}
	owner := &assertion.SourceOwner{Source: source}
	for _, team := range teams {
		owner.Marks = append(owner.Marks, assertion.OwnerMark(source, team))
	}
	return owner, nil
}

// teamsOf returns the prefixes of a subject that are a team's or may become one: those of API keys, and
// then those that end in a slash.
func teamsOf(keys []*assertion.APIKey, subject string) (teams []string) {
	add := func(prefix string) {
		if prefix != "" && len(teams) < assertion.MaxOwnerMarks && strings.HasPrefix(subject, prefix) && !slices.Contains(teams, prefix) {
			teams = append(teams, prefix)
		}
	}
	for _, key := range keys {
		add(key.SubjectPrefix)
	}
	for i := range len(subject) {
		if subject[i] == '/' {
			add(subject[:i+1])
		}
	}
	return teams
}
