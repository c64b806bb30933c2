package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zeebo/blake3"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
)

// Journal is what the holder of the keys remembers of an import until it is complete, so that the
// next run continues it. A staged edition is not continued, so only a Remote has a journal of one,
// between its two calls.
type Journal struct {
	ID assertion.Hash `json:"id"`
	// Start is the cluster's log index before the first claim, and StartedAt its time then.
	Start     uint64 `json:"start"`
	StartedAt uint64 `json:"started_at"`
	// Date is that of the editions, 0 until it is chosen.
	Date uint64 `json:"date,omitempty"`
}

// record writes the signed steps that let an import be listed and undone.
type record struct {
	Journal
	node *client.Client
	keys holder
	file string
	name string // of the journal
	// fresh is the journal of a run that continues no other, and opened when it was made.
	fresh  Journal
	opened time.Time
	// positions says that the cluster's editions can have a position, and are staged.
	positions bool
	cluster   string
	// team is the prefix that the API key is restricted to.
	team string
	// within is nil unless the import is staged. alone says that no other file is part of it.
	within *Transaction
	alone  bool
	// listed are the claims that earlier runs have recorded.
	listed map[assertion.Hash]bool

	mu sync.Mutex
	// last signs a step like the latest one; it is nil while the import has none.
	last func() assertion.ImportStep
}

// errNotRecorded means that the cluster does not record the imports of this client.
var errNotRecorded = errors.New("the cluster cannot record this import")

func openRecord(ctx context.Context, plan *mapping.Plan, keys holder, node *client.Client, snapshot *Snapshot, resumesStage bool) (*record, error) {
	state, err := node.Imports(ctx, &assertion.Hash{}, "", 1)
	refusal, _ := errors.AsType[*client.Error](err)
	switch {
	case refusal != nil && refusal.Status == http.StatusNotFound:
		return nil, fmt.Errorf("%w, because the node is older than version 0.3", errNotRecorded)
	case err != nil:
		return nil, err
	case !state.Recorded:
		return nil, fmt.Errorf("%w until its format is raised (stemectl cluster raise-format)", errNotRecorded)
	}
	r := &record{node: node, keys: keys, file: fileName(plan.Path), opened: time.Now(), fresh: Journal{Start: state.Index, StartedAt: state.CommittedAt}}
	r.positions, r.cluster, r.fresh.ID = state.Positions, state.ClusterID, assertion.NewStageID()
	if may := state.Rights; may != nil {
		r.team = may.SubjectPrefix
		if snapshot != nil && snapshot.TakeOver && !may.Admin {
			return nil, &client.Error{Problem: v1.Problem{Status: http.StatusForbidden, Code: v1.CodeForbidden,
				Detail: "only an administrator can take a source over", Fix: "use an admin API key"}}
		}
	}
	how, err := json.Marshal([]any{state.ClusterID, plan.Content, plan.GivenMapping(), snapshot != nil})
	if err != nil {
		return nil, fmt.Errorf("fingerprint the mapping: %w", err)
	}
	sum := blake3.Sum256(how)
	r.Journal, r.name = r.fresh, fmt.Sprintf("%x", sum[:16])
	if snapshot == nil || !r.positions {
		return r, r.resume(ctx)
	}
	if resumesStage {
		err = r.resume(ctx)
	}
	r.within, r.alone = snapshot.Within, snapshot.Within == nil
	if r.alone {
		r.within = newTransaction(node, r.ID)
	}
	r.ID, r.fresh.ID = r.within.ID, r.within.ID
	return r, err
}

// member returns a context in which the cluster knows that writes belong to the import.
func (r *record) member(ctx context.Context) context.Context {
	switch {
	case r == nil || !r.positions:
		return ctx
	case r.within != nil:
		return r.within.Context(ctx)
	}
	return client.ForImport(ctx, r.ID)
}

// fileName makes a path a text that a step can hold.
func fileName(path string) string {
	name := strings.ReplaceAll(filepath.Base(path), "\x00", "")
	step := assertion.ImportStep{File: strings.ToValidUTF8(name[:min(len(name), assertion.MaxFileBytes/4)], "?")}
	if path == "" || step.Normalize() != nil {
		return ""
	}
	return step.File
}

// resume continues the import that the journal names, unless that has ended or was undone.
func (r *record) resume(ctx context.Context) error {
	unfinished, err := r.keys.readJournal(r.name)
	if unfinished == nil {
		return err
	}
	r.Journal = *unfinished
	r.listed = map[assertion.Hash]bool{}
	var latest *v1.ImportStep
	for step, err := range r.node.ImportSteps(ctx, r.ID) {
		switch {
		case errors.Is(err, client.Code(v1.CodeNotFound)):
		case err != nil:
			return err
		case step.Last || step.Action == assertion.ImportUndo:
			r.startAnew()
			return nil
		case step.Action != assertion.ImportGone:
			for _, h := range step.Hashes {
				r.listed[h] = true
			}
			latest = step
		}
	}
	if latest == nil {
		return nil
	}
	by, err := r.keys.byAgent(latest.AgentID)
	if by != nil {
		r.last = r.ending(latest.Source, *by)
	}
	return err
}

func (r *record) startAnew() { r.Journal, r.listed, r.last = r.fresh, nil, nil }

// sign completes a step of this import.
func (r *record) sign(step assertion.ImportStep, by signer) assertion.ImportStep {
	step.Import, step.File = r.ID, r.file
	if step.Timestamp == 0 && step.Action != assertion.ImportEdition {
		step.Timestamp = uint64(r.opened.Unix())
	}
	return by.step(step)
}

// ending returns a function that signs the last step of an import without editions.
func (r *record) ending(source assertion.Hash, by signer) func() assertion.ImportStep {
	return func() assertion.ImportStep {
		return r.sign(assertion.ImportStep{Source: source, Action: assertion.ImportAdded, Last: true}, by)
	}
}

// note records what a batch has added, and brings back those of its claims that an import had
// withdrawn. It is safe for concurrent use.
func (r *record) note(ctx context.Context, b *batch, keys map[string]signer, asAdmin bool) error {
	type group struct {
		source string
		action assertion.ImportAction
	}
	hashes, results := map[group][]assertion.Hash{}, b.results
	for _, row := range b.rows {
		for _, u := range row.Claims {
			if action := r.actionOn(&results[0]); action != "" {
				at := group{u.Source, action}
				hashes[at] = append(hashes[at], *results[0].Hash)
			}
			results = results[1:]
		}
	}
	var steps []assertion.ImportStep
	var last func() assertion.ImportStep
	for at, all := range hashes {
		source := client.SourceHash(at.source)
		for some := range slices.Chunk(all, assertion.MaxStepClaims) {
			steps = append(steps, r.sign(assertion.ImportStep{Source: source, Action: at.action, Hashes: some, Timestamp: r.Date}, keys[at.source]))
		}
		last = r.ending(source, keys[at.source])
	}
	if last == nil {
		return nil
	}
	r.mu.Lock()
	r.last = last
	r.mu.Unlock()
	err := sendSteps(ctx, r.keys, r.node, steps, asAdmin)
	if errors.Is(err, client.Code(v1.CodeNotOwner)) && slices.ContainsFunc(steps, func(s assertion.ImportStep) bool { return s.Action == assertion.ImportRestored }) {
		return fmt.Errorf("some claims of the file were withdrawn, and only another signing key can bring them back; "+
			"state them anew with a later --timestamp: %w", err)
	}
	return err
}

// actionOn returns how a claim is to be recorded, "" if it was there before the import.
func (r *record) actionOn(result *v1.BatchResult) assertion.ImportAction {
	switch was := result.Existing; {
	case was != nil && was.Withdrawn:
		return assertion.ImportRestored
	case result.Status == v1.StatusCreated, was == nil && result.Status == v1.StatusQuarantined, was != nil && was.Alone && result.Status == v1.StatusCosigned,
		was != nil && was.LogIndex > r.Start && !r.listed[*result.Hash]:
		return assertion.ImportAdded
	}
	return ""
}

// finish completes an import, and reports whether it has recorded anything. Editions have their
// own last step, or get it from their transaction.
func (r *record) finish(ctx context.Context, ended bool) (recorded bool, err error) {
	if r.within != nil {
		return ended, nil
	}
	if !ended && r.last != nil {
		if err := sendSteps(ctx, r.keys, r.node, []assertion.ImportStep{r.last()}, false); err != nil {
			return true, err
		}
	}
	r.keys.dropJournal(r.name)
	return ended || r.last != nil, nil
}

// sendInTurn stores groups of steps, each of which may depend on those before it.
func sendInTurn(ctx context.Context, r *record, asAdmin bool, groups ...[]assertion.ImportStep) (err error) {
	for i := 0; i < len(groups) && err == nil; i++ {
		err = sendSteps(ctx, r.keys, r.node, groups[i], asAdmin)
	}
	return err
}

// sendSteps stores steps in requests that a slow line can carry.
func sendSteps(ctx context.Context, keys holder, node *client.Client, steps []assertion.ImportStep, asAdmin bool) error {
	for len(steps) > 0 {
		n := 0
		for hashes := 0; n < min(len(steps), v1.MaxImportSteps) && hashes < assertion.MaxStepClaims; n++ {
			hashes += len(steps[n].Hashes)
		}
		if err := keys.store(ctx, node, steps[:n], asAdmin); err != nil {
			return fmt.Errorf("record the import: %w", err)
		}
		steps = steps[n:]
	}
	return nil
}
