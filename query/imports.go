package query

import (
	"cmp"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// recordedStep is a step of an import as it was committed.
type recordedStep = assertion.Recorded[*assertion.ImportStep]

// ImportsRequest asks for a page of the imports, newest first.
type ImportsRequest struct {
	// Source, if not nil, selects the imports of one source, and leaves out their other sources.
	Source *assertion.Hash
	// Before is where the previous page ended, or zero.
	Before assertion.Position
	Limit  int
	// UnchangedSince, if not nil, is a log index for v1.ImportsResponse.Unchanged. It needs Source.
	UnchangedSince *uint64
	// Rights are those of the request's API key, or nil.
	Rights *v1.KeyRights
}

// Imports sums up the steps of each import.
func (r Reader) Imports(req ImportsRequest) (*v1.ImportsResponse, error) {
	out := &v1.ImportsResponse{Imports: []v1.Import{}, Index: r.Index(), CommittedAt: r.View.Applied().CommittedAt, ClusterID: r.View.ClusterID(),
		Recorded: true, Positions: true, Rights: req.Rights}
	if req.Source != nil && !r.ShowsSource(*req.Source) { // an importer then learns from the rights what is wrong
		return out, nil
	}
	if req.UnchangedSince != nil {
		var err error
		out.Unchanged, err = r.unchangedSince(*req.Source, *req.UnchangedSince)
		return out, err
	}
	var before *assertion.Position
	if req.Before.Index > 0 {
		before = &req.Before
	}
	if req.Source != nil {
		var err error
		if out.Edition, err = r.currentEdition(*req.Source); err != nil {
			return nil, err
		}
	}
	if req.Source == nil && before == nil && req.Limit > 1 { // the page needs one import with steps, for its cursor
		unfinished, err := r.unfinished(req.Limit - 1)
		out.Imports = append(out.Imports, unfinished...)
		if err != nil {
			return nil, err
		}
	}
	var last assertion.Position
	// A page has the settings of its newest edition and of its newest plain import.
	showsSettings := req.Source != nil && (req.Rights == nil || req.Rights.Write)
	needsEdition, needsPlain := showsSettings, showsSettings
	err := r.View.Imports(req.Source, before, func(id assertion.Hash, at assertion.Position) (bool, error) {
		if len(out.Imports) == req.Limit {
			out.NextCursor = v1.FormatPosition(last)
			return false, nil
		}
		one, settings, err := r.summary(id, req.Source)
		if !r.showsImport(one) {
			return true, cmp.Or(err, r.Ctx.Err())
		}

		switch {
		case settings == "" || one.State == v1.ImportUndone:
		case one.Sources[0].Edition != nil && needsEdition:
			one.Sources[0].Settings, needsEdition = settings, false
		case one.Sources[0].Edition == nil && needsPlain && one.Added > 0: // steps that list no claims have read no file
			one.Sources[0].Settings, needsPlain = settings, false
		}
		out.Imports, last = append(out.Imports, one), at
		return true, cmp.Or(err, r.Ctx.Err())
	})
	return out, err
}

func (r Reader) showsImport(one v1.Import) bool {
	return !slices.ContainsFunc(one.Sources, func(s v1.ImportSource) bool { return !r.ShowsSource(s.SourceHash) })
}

// currentEdition returns the hash of a source's edition. It is zero if there is none, or if only other scopes cite the source.
func (r Reader) currentEdition(source assertion.Hash) (hash assertion.Hash, _ error) {
	editions, err := r.Whole.Editions(source, Forever)
	current, visible := editions.For(r.Scope)
	if current == nil {
		return hash, err
	}
	if !visible {
		visible, err = r.Inside.Cites(source)
	}
	if !visible && err == nil { // as after an erasure of all its claims
		visible, err = r.Whole.WalkStored(source, 0, Forever, 0, nil)
	}
	if visible {
		hash = current.Entry.Hash()
	}
	return hash, err
}

// summary sums up an import. With only, it keeps to that source, and also returns the settings with which the
// reader's own team has read it, or an administrator who took it over for that team.
func (r Reader) summary(id assertion.Hash, only *assertion.Hash) (out v1.Import, settings string, err error) {
	var collector stepsettings.Collector
	out = v1.Import{ID: id, State: v1.ImportInterrupted}
	ended, err := r.View.ImportEnded(id)
	if ended {
		out.State = v1.ImportComplete
	}
	indexes, gone, standing, undone := map[assertion.Hash]int{}, map[assertion.Hash]int{}, 0, 0
	var parts []importPart // in the order of indexes
	walked := r.View.ImportSteps(id, only, assertion.Position{}, func(step recordedStep) bool {
		e := step.Entry
		if len(indexes) == 0 {
			out.File, out.Commit = stepsettings.Without(e).File, v1.FromCommit(step.Commit)
		}
		if only != nil && (e.Team == r.Scope || e.Team == "") {
			collector.Add(e)
		}
		idx, known := indexes[e.Source]
		if !known {
			idx = len(indexes)
			indexes[e.Source] = idx
			parts = append(parts, importPart{source: e.Source})
			if idx < v1.MaxImportSources {
				out.Sources = append(out.Sources, v1.ImportSource{SourceHash: e.Source, AgentID: e.AgentID, Team: e.Team})
			}
		}
		switch e.Action {
		case assertion.ImportGone:
			gone[e.Hash()] = len(e.Hashes)
			return true
		case assertion.ImportUndo:
			undone++
			return true
		case assertion.ImportEdition:
			for _, h := range e.Hashes {
				parts[idx].withdrawn += gone[h]
			}
			if idx < len(out.Sources) {
				out.Sources[idx].Edition, out.Sources[idx].Team = new(v1.FromImportStep(&step)), e.Team
			}
		case assertion.ImportRepeated:
		default:
			parts[idx].added += len(e.Hashes)
		}
		standing++
		return true
	})
	if undone > 0 {
		out.State = v1.ImportUndone
		if undone < standing {
			out.State = v1.ImportPartlyUndone
		}
	}
	err = cmp.Or(err, r.addParts(&out, parts))
	if r.Scope == "" || len(out.Sources) > 0 && out.Sources[0].Team == r.Scope {
		settings = collector.Text()
	}
	return out, settings, cmp.Or(walked, err)
}

// importPart counts what an import has done to one source.
type importPart struct {
	source           assertion.Hash
	added, withdrawn int
}

// addParts sets the counts of an import, and the names of the sources that it lists, which are those of the first parts.
func (r Reader) addParts(out *v1.Import, parts []importPart) error {
	out.SourceCount = len(parts)
	for i, part := range parts {
		name, err := r.sourceName(part.source)
		if err != nil {
			return err
		}
		if i < len(out.Sources) {
			out.Sources[i].Name = name
		}
		out.Added += part.added
		out.Withdrawn += part.withdrawn
		if bookkeeping.IsSource(name) {
			out.Internal.SourceCount++
			out.Internal.Added += part.added
			out.Internal.Withdrawn += part.withdrawn
		}
	}
	return nil
}

// ImportRequest asks for a page of the steps of an import.
type ImportRequest struct {
	ID assertion.Hash
	// Source, if not nil, selects the steps on one source.
	Source *assertion.Hash
	After  assertion.Position
	Limit  int
}

// Import lists the steps of an import in the order of the log.
func (r Reader) Import(req ImportRequest) (*v1.ImportResponse, error) {
	out, budget, last := &v1.ImportResponse{Steps: []v1.ImportStep{}, Index: r.Index()}, paging.NewBudget(req.Limit), req.After
	err := r.View.ImportSteps(req.ID, req.Source, req.After, func(step recordedStep) bool {
		if !r.ShowsSource(step.Entry.Source) {
			return true
		}
		if budget.Full() {
			out.NextCursor = v1.FormatPosition(last)
			return false
		}
		step.Entry = stepsettings.Without(step.Entry)
		out.Steps, last = append(out.Steps, v1.FromImportStep(&step)), step.Commit.Position
		budget.Add(len(step.Entry.Hashes) * 2 * len(assertion.Hash{}))
		return true
	})
	if err == nil && last.Index == 0 && req.Source != nil {
		err = &fault.Error{Code: v1.CodeNotFound, Field: "source_hash", Detail: "no import with this id has this source", Fix: "list its imports with GET /v1/imports?source_hash="}
	}
	if err == nil && last.Index == 0 {
		err = &fault.Error{Code: v1.CodeNotFound, Field: "hash", Detail: "there is no import with this id", Fix: "list the imports with GET /v1/imports"}
	}
	return out, err
}

// HasStep reports whether a new step belongs to the reader's scope, together with its import. stage
// is nil unless the step is staged. It may then be about claims that its sender has staged before it.
func (r Reader) HasStep(step *assertion.ImportStep, stage *assertion.Membership) (bool, error) {
	if has, err := r.Inside.HasImport(step.Import); !has || err != nil {
		return false, err
	}
	if step.Action == assertion.ImportUndo && r.Publishing() { // the import may be one that the view does not know yet
		named, err := r.View.NamedStep(step.Hashes[0])
		return named != nil, err
	}
	if stage != nil && stage.Staged && (step.Action == assertion.ImportAdded || step.Action == assertion.ImportEdition) {
		if staged, err := r.View.StagesFor(stage.Import, step.AgentID, step.Source); staged || err != nil {
			return staged, err
		}
	}
	return r.Inside.HasStep(step)
}

// AnotherSignsFor reports whether the first edition that a team records as its own would take the source from
// another of its signers, whose edition was recorded without a team.
func (r Reader) AnotherSignsFor(step *assertion.ImportStep) (bool, error) {
	editions, err := r.Whole.Editions(step.Source, Forever)
	latest, own := editions.For(r.Scope)
	if latest == nil || own || r.View.Keys().Inherits(step.AgentID, latest.Entry.AgentID) {
		return false, err
	}
	return r.Inside.HasImport(latest.Entry.Import)
}

// addEditions sets rules.Editions to the latest edition of each source that any of the claims belongs to. The lens
// uses these to break ties. If two editions have the same position in their import job, it also sets
// rules.SourceNames, so that the names can decide.
func (r Reader) addEditions(rules *lens.Rules, claims []*assertion.Claim, until uint64) (err error) {
	rules.Editions, rules.SourceNames = nil, nil
	for _, c := range claims {
		editions, err := r.View.Editions(c.SourceHash, until)
		if err != nil {
			return err
		}
		if edition := editions.Of(c); edition != nil {
			if rules.Editions == nil {
				rules.Editions = map[assertion.Hash]*recordedStep{}
			}
			assertion.KeepNewest(rules.Editions, edition)
		}
	}
	if len(rules.Editions) < 2 {
		return nil
	}
	positions := map[uint64]bool{}
	for _, edition := range rules.Editions {
		positions[edition.Entry.Position] = true
	}
	if len(positions) == len(rules.Editions) {
		return nil
	}
	rules.SourceNames = make(map[assertion.Hash]string, len(rules.Editions))
	for source := range rules.Editions {
		if rules.SourceNames[source], err = r.View.SourceName(source); err != nil {
			return err
		}
	}
	return nil
}

// Existing says what an importer needs to know of a claim that it has sent again, and how to bring
// it back if it does not count. It returns nil if this node does not have the claim yet.
func (r Reader) Existing(a *assertion.Assertion, h assertion.Hash) (existing *v1.Existing, hint string, err error) {
	claim, err := r.View.Get(h)
	if errors.Is(err, cluster.ErrNotFound) {
		return nil, "", nil
	}
	if err != nil {
		return nil, "", err
	}
	own := assertion.Signers(a)
	existing = &v1.Existing{LogIndex: claim.Commit.Index,
		Alone: claim.Void || !slices.ContainsFunc(assertion.Signers(&claim.Assertion), func(key assertion.AgentID) bool { return !slices.Contains(own, key) })}
	if !claim.Superseded {
		existing.Ages = claim.SourceClass.Hearsay() && !claim.Imported
		existing.Outdated, err = r.outdated(a)
		return existing, "", err
	}
	all, err := r.View.Supersessions(h)
	existing.Withdrawn = len(all) > 0 && all[len(all)-1].Entry.ByImport()
	return existing, "this claim was retracted or replaced, and does not count; to bring it back: stemectl claim supersede --restore --key KEY " +
		h.String() + " (POST /v1/supersede with type Restores)", err
}

// outdated reports whether the first signer of a claim has replaced it on its source since.
func (r Reader) outdated(a *assertion.Assertion) (bool, error) {
	agent := a.Signatures[0].AgentID
	if values, err := r.View.CountSourceStatements(a.Subject, a.Predicate, a.SourceHash); err != nil || values == 0 {
		return false, err
	}
	_, description, err := r.PredicateNames(a.Predicate)
	if err != nil || a.Qualifiers().Timed() {
		return false, err
	}
	var later *assertion.Claim
	err = r.View.WalkOwnClaims(a, agent, true, scannedForOwn, func(newest *assertion.Claim) bool {
		later = newest
		return false
	})
	if err != nil || later == nil {
		return false, err
	}
	if assertion.ManyValued(a.Predicate, description) && !later.Complete() {
		return false, nil
	}
	return later.Timestamp > a.Timestamp && (later.List() != a.List() || a.List() == "" && later.Object != a.Object), nil
}

// WithEditions returns rules with what the lens must know of the editions of some claims' sources, up to a date.
func (r Reader) WithEditions(rules lens.Rules, claims []*assertion.Claim, until uint64) (lens.Rules, error) {
	if err := r.addEditions(&rules, claims, until); err != nil {
		return rules, err
	}
	err := r.addSpeakers(&rules, claims)
	return rules, err
}
