package erasure

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

// The setting of expiry has prefixes of subjects, and those may name whoever is erased.

// settingWithout returns the entry that takes some prefixes out of the setting, or none if it has none of them. Without
// its last prefix the setting would be for all subjects, so expiry then ends.
func settingWithout(state expiry.State, goes func(prefix string) bool) []assertion.Entry {
	rest := slices.DeleteFunc(slices.Clone(state.Prefixes), goes)
	if len(rest) == len(state.Prefixes) {
		return nil
	}

	amended := &assertion.Expiry{Amends: state.Setting.Index}
	if len(rest) > 0 {
		amended.Seconds, amended.Prefixes, amended.Horizon = state.Seconds, rest, state.Horizon
	}
	return []assertion.Entry{amended}
}

// SettingAfter returns the entries that take what some erasures name out of a setting from before them.
func SettingAfter(state expiry.State, parts []*assertion.Erasure) []assertion.Entry {
	var blocks []assertion.Block
	for _, part := range parts {
		blocks = append(blocks, blocksOf(part)...)
	}

	erased := newTarget(blocks, nil)
	return settingWithout(state, func(prefix string) bool { return erased.covers(prefix) || erased.isIn(prefix) })
}

// takesPrefix reports whether a prefix of subjects lies within what is erased, or mentions it.
func (p *Planner) takesPrefix(prefix string) bool {
	ignore := func(string) {}
	return p.covers(prefix) || p.names.areIn(prefix, ignore) || p.team.scope.HasSubject(prefix) && p.team.names.areIn(prefix, ignore)
}

func (p *Planner) examineSetting(view View) {
	state := view.Expiry()
	p.plan.Setting = settingWithout(state, p.takesPrefix)

	for _, prefix := range state.Prefixes { // an earlier plan has counted it if the setting changed before that was written
		if p.takesPrefix(prefix) && !slices.Contains(p.unset, prefix) {
			p.unset = append(p.unset, prefix)
			p.Summary.Entries[assertion.KindExpiry.String()]++
		}
	}
}

// quotesErasedPrefix reports whether the audit event of a setting has a prefix that goes.
func (p *Planner) quotesErasedPrefix(act *assertion.AuditEvent) bool {
	return act.Topic == assertion.ActCluster && act.Action == "set_expiry" && slices.ContainsFunc(quotedIn(act.Detail), p.takesPrefix)
}
