package query

import (
	"cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
)

var stageStates = map[cluster.StageState]string{
	cluster.Unstaged: v1.ImportInterrupted, cluster.Open: v1.ImportStaged, cluster.Publishing: v1.ImportPublishing, cluster.Published: v1.StagePublished,
	cluster.Overtaken: v1.StageOvertaken, cluster.KeyRevoked: v1.StageKeyRevoked, cluster.Discarded: v1.StageDiscarded,
}

// StageResponse is the wire form of a stage in the state at a log index.
func StageResponse(s *cluster.Stage, index uint64) *v1.StageResponse {
	return &v1.StageResponse{State: stageStates[s.State], Records: s.Records, Stored: s.Stored, Refused: s.Refused, Overtaking: s.Overtaking, Index: index}
}

// unfinished lists the imports of the reader's scope that have no steps yet: those that are staged, and
// plain ones that were interrupted at their first claims.
func (r Reader) unfinished(limit int) (out []v1.Import, err error) {
	stages, err := r.View.Unfinished()
	for _, s := range stages {
		if len(s.Sources) == 0 || s.State > cluster.Publishing || r.Scope != "" && s.Holder.Scope != assertion.HolderOf("", r.Scope).Scope {
			continue
		}
		one := v1.Import{ID: s.ID, State: stageStates[s.State], Added: int(s.Claims), SourceCount: len(s.Sources), Commit: v1.FromCommit(s.Begun)}
		for _, of := range s.Sources {
			name, unread := r.sourceName(of.Source)
			one.Sources, err = append(one.Sources, v1.ImportSource{SourceHash: of.Source, Name: name, AgentID: of.Agent}), cmp.Or(err, unread)
		}
		recorded := false
		err = cmp.Or(err, r.Whole.ImportSteps(s.ID, nil, assertion.Position{}, func(recordedStep) bool {
			recorded = true
			return false
		}))
		if !recorded && len(out) < limit && r.showsImport(one) {
			out = append(out, one)
		}
	}
	return out, err
}

// ImportRecords lists what an import has stored that its steps may not name, or what a job owns.
func (r Reader) ImportRecords(req ImportRequest) (*v1.ImportRecordsResponse, error) {
	out, budget, last := &v1.ImportRecordsResponse{Records: []v1.ImportRecord{}, Index: r.Index()}, paging.NewBudget(req.Limit), req.After
	add := func(record v1.ImportRecord, at assertion.Position) bool {
		if r.Own != nil && (record.Source == nil || !r.ShowsSource(record.Source.SourceHash)) {
			return true
		}
		if budget.Full() {
			out.NextCursor = v1.FormatPosition(last)
			return false
		}
		record.LogIndex = at.Index
		out.Records, last = append(out.Records, record), at
		budget.Add(0)
		return true
	}
	err := r.View.SentClaims(req.ID, req.After, func(c *assertion.Claim) bool {
		return !r.Inside.HasSubject(c.Subject) ||
			add(v1.ImportRecord{Claim: c.Hash, Source: &v1.ImportSource{SourceHash: c.SourceHash, AgentID: c.Signatures[0].AgentID}}, c.Commit.Position)
	})
	if err != nil {
		return nil, err
	}
	return out, r.View.WalkImportRecords(req.ID, req.After, func(made cluster.ImportRecord) (bool, error) {
		if told, err := r.Inside.Tells(&assertion.Event{Commit: made.Commit, Kind: made.Entry.Kind(), Entry: made.Entry}); !told || err != nil {
			return true, err
		}
		record, err := v1.ImportRecord{Before: made.Before, Changed: made.Changed}, r.Ctx.Err()
		switch e := made.Entry.(type) {
		case *assertion.Alias:
			if e.Predicate == "" {
				record.Alias = e
			} else {
				record.ValueAlias = e
			}
		case *assertion.Schema:
			record.Description = e.InForce()
			if made.Versions != nil {
				record.JobFields, err = r.jobFields(made.Versions)
			}
			if made.Versions != nil && made.Changed { // the job no longer owns the schema as a whole
				record.Description = nil
			}
		case *assertion.ImportStep:
			record.Source = &v1.ImportSource{SourceHash: e.Source, AgentID: e.AgentID}
			record.Source.Name, err = r.View.SourceName(e.Source)
		}
		return add(record, made.Commit.Position), err
	})
}
