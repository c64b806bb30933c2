package erasure

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

// The setting of expiry has prefixes of subjects, and those may name whoever is erased.

// settingWithout returns the entries that take some prefixes out of the setting, and how many those are. Without its
// last prefix the setting would be for all subjects, so expiry then ends.
func settingWithout(state expiry.State, goes func(prefix string) bool) (entries []assertion.Entry, removed int) {
	rest := slices.DeleteFunc(slices.Clone(state.Prefixes), goes)
	removed = len(state.Prefixes) - len(rest)
	switch {
	case removed == 0:
		return nil, 0
	case len(rest) == 0:
		return []assertion.Entry{new(assertion.Expiry)}, removed
	}

	entries = append(entries, &assertion.Expiry{Seconds: state.Seconds, Prefixes: rest, Horizon: state.Horizon})
	if state.Paused {
		entries = append(entries, &assertion.Expiry{Pause: true})
	}
	return entries, removed
}

// SettingAfter returns the entries that take what some erasures name out of a setting from before them.
func SettingAfter(state expiry.State, parts []*assertion.Erasure) []assertion.Entry {
	var blocks []assertion.Block
	for _, part := range parts {
		blocks = append(blocks, blocksOf(part)...)
	}

	erased := newTarget(blocks, nil)
	entries, _ := settingWithout(state, func(prefix string) bool { return erased.covers(prefix) || erased.isIn(prefix) })
	return entries
}

// takesPrefix reports whether a prefix of subjects lies within what is erased, or mentions it.
func (p *Planner) takesPrefix(prefix string) bool {
	ignore := func(string) {}
	return p.covers(prefix) || p.names.areIn(prefix, ignore) || p.team.scope.HasSubject(prefix) && p.team.names.areIn(prefix, ignore)
}

func (p *Planner) examineSetting(view View) {
	entries, removed := settingWithout(view.Expiry(), p.takesPrefix)
	if removed > 0 {
		p.plan.Setting = entries
		p.Summary.Entries[assertion.KindExpiry.String()] += removed
	}
}

// quotesErasedPrefix reports whether the audit event of a setting has a prefix that goes.
func (p *Planner) quotesErasedPrefix(act *assertion.Act) bool {
	return act.Topic == assertion.ActCluster && act.Action == "set_expiry" && slices.ContainsFunc(quotedIn(act.Detail), p.takesPrefix)
}
