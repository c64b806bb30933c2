package exporter

import (
	"context"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
)

// findTeam confines the export of a team's prefix to what a key with that prefix would be shown. A
// prefix is a team's if an API key is restricted to it or to its beginning, or if it ends in a slash.
func (x *exportRun) findTeam() error {
	if !x.Filter.SubjectPrefix || x.Filter.Subject == "" {
		return nil
	}
	var err error
	x.keys, err = x.view.APIKeys()
	if prefix := x.Filter.Subject; scope.OfATeam(x.keys, prefix) && (strings.HasSuffix(prefix, "/") || scope.HasKey(x.keys, prefix)) {
		x.team = scope.New(context.Background(), x.view, prefix, new(scope.Cache))
	}
	return err
}

// crosses reports whether an alias leads out of the exported team's prefix, or has a name of another team.
func (x *exportRun) crosses(a assertion.Recorded[*assertion.Alias]) bool {
	if x.team == nil || x.team.HasAlias(a.Entry) {
		return false
	}
	name, other := a.Entry.Name, a.Entry.Canonical
	return scope.OfATeam(x.keys, name) || scope.OfATeam(x.keys, other)
}

// source is what the export may say of a source.
func (x *exportRun) source(h assertion.Hash) (assertion.SourceRecord, error) {
	if x.team == nil {
		return x.view.Source(h)
	}
	return x.team.Source(h)
}

// keepsStep leaves out the steps of other teams on a shared source. One that may still withdraw the
// team's claims stays, without the name of its file. An export of some subjects or of a predicate is no
// team's, and leaves out the settings of sources, which may name other subjects and columns.
func (x *exportRun) keepsStep(e *assertion.Event, step *assertion.ImportStep) (bool, error) {
	if x.team == nil {
		if x.narrowed() {
			e.Entry = stepsettings.Without(step)
		}
		return true, nil
	}
	if own, err := x.team.HasStored(step); own || err != nil || !x.team.Overlaps(step.Team) {
		return own, err
	}
	unnamed := *step
	unnamed.File, e.Entry = "", &unnamed
	if e.Authority != "" {
		return true, nil
	}
	return x.team.HasAgent(step.AgentID)
}
