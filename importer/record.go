package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zeebo/blake3"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
)

// Journal is what the owner of the keys remembers of a plain import until it is complete, so that the next
// run continues it. An edition is never continued. Only a Remote has a journal of one, which keeps its Date
// from Prepare to Run.
type Journal struct {
	ID assertion.Hash `json:"id"`
	// Start is the cluster's log index before the first claim, and StartedAt its time then.
	Start     uint64 `json:"start"`
	StartedAt uint64 `json:"started_at"`
	// Date is that of the editions, 0 until it is chosen.
	Date uint64 `json:"date,omitempty"`
}

// stepWriter writes the signed steps that let an import be listed and undone.
type stepWriter struct {
	Journal
	node *client.Client
	keys signers
	// file is the name that the steps give for the import's file.
	file string
	// opened dates the steps that have no date of their own.
	opened time.Time
	// asAdmin lets the steps take a source over, and staged says that they are part of a Transaction.
	asAdmin, staged bool
	// listed are the claims that earlier runs have recorded.
	listed map[assertion.Hash]bool
	// unsent are the steps of a staged import's last batch, which go in one request with its editions.
	unsent []assertion.ImportStep

	mu sync.Mutex
	// lastSource and lastSigner are those of the latest step. lastSigner is nil while there is none.
	lastSource assertion.Hash
	lastSigner *signer
	// sources has the signers of the first sources that have steps, by name.
	sources map[string]signer
}

func newStepWriter(node *client.Client, keys signers, plan *mapping.Plan, j Journal) *stepWriter {
	return &stepWriter{Journal: j, node: node, keys: keys, file: fileName(plan.Path), opened: time.Now()}
}

// journalName is the same for every run that imports the same content by the same mapping into the same cluster.
func journalName(plan *mapping.Plan, state *v1.ImportsResponse, edition bool) (string, error) {
	how, err := json.Marshal([]any{state.ClusterID, plan.Content, plan.GivenMapping(), edition})
	if err != nil {
		return "", fmt.Errorf("fingerprint the mapping: %w", err)
	}
	sum := blake3.Sum256(how)
	return fmt.Sprintf("%x", sum[:16]), nil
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

// resume continues the import that a journal names, unless that has ended or was undone.
func (r *stepWriter) resume(ctx context.Context, unfinished Journal) error {
	listed := map[assertion.Hash]bool{}
	var latest *v1.ImportStep
	for step, err := range r.node.ImportSteps(ctx, unfinished.ID) {
		switch {
		case errors.Is(err, client.Code(v1.CodeNotFound)): // it was interrupted before its first step
		case err != nil:
			return err
		case step.Last || step.Action == assertion.ImportUndo:
			return nil
		default:
			for _, h := range step.Hashes {
				listed[h] = true
			}
			latest = step
		}
	}
	r.Journal, r.listed = unfinished, listed
	if latest == nil {
		return nil
	}
	by, err := r.keys.byAgent(latest.AgentID, latest.Source)
	r.lastSource, r.lastSigner = latest.Source, by
	return err
}

// sign completes a step of this import.
func (r *stepWriter) sign(step assertion.ImportStep, by signer) assertion.ImportStep {
	step.Import, step.File = r.ID, r.file
	if step.Timestamp == 0 && step.Action != assertion.ImportEdition {
		step.Timestamp = uint64(r.opened.Unix())
	}
	return by.step(step)
}

// noteBatch records what a batch has added, and brings back those of its claims that an import had
// withdrawn. It is safe for concurrent use.
func (r *stepWriter) noteBatch(ctx context.Context, b *batch, keys map[string]signer) error {
	type group struct {
		source string
		action assertion.ImportAction
	}
	hashes, results := map[group][]assertion.Hash{}, b.results
	for _, row := range b.rows {
		for _, u := range row.Claims {
			if action := r.actionOn(&results[0]); action != "" {
				at := group{u.Source, action}
				if hashes[at] == nil {
					r.noteSource(u.Source, keys[u.Source])
				}
				hashes[at] = append(hashes[at], *results[0].Hash)
			}
			results = results[1:]
		}
	}
	var steps []assertion.ImportStep
	for at, all := range hashes {
		source, by := client.SourceHash(at.source), keys[at.source]
		for some := range slices.Chunk(all, assertion.MaxStepClaims) {
			steps = append(steps, r.sign(assertion.ImportStep{Source: source, Action: at.action, Hashes: some, Timestamp: r.Date}, by))
		}
		r.mu.Lock()
		r.lastSource, r.lastSigner = source, &by
		r.mu.Unlock()
	}
	restores := slices.ContainsFunc(steps, func(s assertion.ImportStep) bool { return s.Action == assertion.ImportRestored })
	if r.staged && b.last && !restores { // a refusal to restore needs the explanation below
		r.unsent = steps
		return nil
	}
	err := r.send(ctx, steps)
	if restores && errors.Is(err, client.Code(v1.CodeNotOwner)) {
		return fmt.Errorf("some claims of the file were withdrawn, and only another signing key can bring them back; "+
			"state them anew with a later --timestamp or, if the rows have dates, with another --confidence: %w", err)
	}
	return err
}

// noteSource notes that the import has a step on a source, so that finish stores its settings. It is safe for concurrent use.
func (r *stepWriter) noteSource(name string, by signer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sources == nil {
		r.sources = map[string]signer{}
	}
	if len(r.sources) < sourcesWithSettings {
		r.sources[strings.Clone(name)] = by
	}
}

// actionOn returns how a claim is to be recorded, or "" if the import changes nothing about it.
func (r *stepWriter) actionOn(result *v1.BatchResult) assertion.ImportAction {
	was := result.Existing
	switch {
	case was == nil && (result.Status == v1.StatusCreated || result.Status == v1.StatusQuarantined):
		return assertion.ImportAdded
	case was == nil:
		return ""
	case was.Withdrawn:
		return assertion.ImportRestored
	case result.Status == v1.StatusCreated, was.Alone && result.Status == v1.StatusCosigned:
		return assertion.ImportAdded
	case was.LogIndex > r.Start && !r.listed[*result.Hash]: // an interrupted run or a repeated request has stored it
		return assertion.ImportAdded
	case was.Ages && !r.staged: // an edition repeats its claims without listing them
		return assertion.ImportRepeated
	}
	return ""
}

// finish sends the settings and the last step of a plain import, and reports whether the import has any steps.
func (r *stepWriter) finish(ctx context.Context, recorder *settingsRecorder) (recorded bool, err error) {
	if r.lastSigner == nil {
		return false, nil
	}
	var steps []assertion.ImportStep
	for _, name := range slices.Sorted(maps.Keys(r.sources)) {
		steps = append(steps, r.signSettings(client.SourceHash(name), recorder.parts(name), r.sources[name], false)...)
	}
	last := r.sign(assertion.ImportStep{Source: r.lastSource, Action: assertion.ImportAdded, Last: true}, *r.lastSigner)
	return true, r.send(ctx, append(steps, last))
}

func (r *stepWriter) send(ctx context.Context, steps []assertion.ImportStep) error {
	return sendSteps(ctx, r.keys, r.node, steps, r.asAdmin)
}

// sendSteps stores steps in their order, in requests that a slow line can carry.
func sendSteps(ctx context.Context, keys signers, node *client.Client, steps []assertion.ImportStep, asAdmin bool) error {
	for len(steps) > 0 {
		n := 0
		for hashes := 0; n < min(len(steps), v1.MaxImportSteps) && hashes < assertion.MaxStepClaims; n++ {
			hashes += len(steps[n].Hashes) + len(steps[n].File)/(2*len(assertion.Hash{})) // settings count as the hashes that take as much room
		}
		if err := keys.store(ctx, node, steps[:n], asAdmin); err != nil {
			return fmt.Errorf("record the import: %w", err)
		}
		steps = steps[n:]
	}
	return nil
}
