package console

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/example"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// This file is the node's side of sdk/typescript/console/import-signing.ts. The importer runs here,
// and the browser only signs hashes. Each request is complete, so any node can answer it.

const (
	// signedHashBytes is the size of a claim's hash with its signature.
	signedHashBytes = 32 + ed25519.SignatureSize
	// importTimeout bounds comparing, storing or undoing an import, which takes longer than a page may.
	importTimeout = 15 * time.Minute
	// signingWait is how long the browser may take to accept one line.
	signingWait = 2 * time.Minute
)

// browserKeys reads what the script says of the browser's signing keys.
func (v *visit) browserKeys(form url.Values) (*importer.Remote, error) {
	var held struct {
		Own      *assertion.AgentID           `json:"own"`
		Agents   map[string]assertion.AgentID `json:"agents"`
		Journals map[string]importer.Journal  `json:"journals"`
	}
	if text := form.Get("keys"); text != "" {
		if bodies.CountValues([]byte(text)) > maxDecodedValues {
			return nil, badRequest("The list of this browser's signing keys has more than %d values. Use stemectl for this import.", maxDecodedValues)
		}
		if err := json.Unmarshal([]byte(text), &held); err != nil {
			return nil, badRequest("The list of this browser's signing keys cannot be read (%v). Reload the page.", err)
		}
	}
	keys := &importer.Remote{Own: held.Own, Agents: held.Agents, Journals: held.Journals}
	if v.Key != nil && v.Key.AgentID != nil {
		keys.Own, keys.OnlyOwn = v.Key.AgentID, true
	}
	return keys, nil
}

func (v *visit) importOptions(form *importForm) importer.Options {
	o := importer.Options{BatchSize: 500, Workers: 2, Node: v.api, Scope: v.scope(), NoVouch: form.Get("vouch") == ""}
	if form.Get("edition") != "" {
		o.Edition = &compare.Options{TakeOver: form.Get("take_over") != "", MaxStored: maxComparedClaims}
		for c := range consentLabels {
			if form.Consent(c).Value != "" {
				o.Edition.Consents = append(o.Edition.Consents, c)
			}
		}
	}
	return o
}

// importKeys checks that an upload can be imported, and returns the keys for it.
func (v *visit) importKeys(view importView) (*importer.Remote, error) {
	switch {
	case view.Plan == nil:
		return nil, badRequest("%s", view.Form.Worded(view.Problem))
	case !view.Form.HasSource():
		return nil, badRequest("Name the source of the table.")
	}
	return v.browserKeys(view.Form.Values)
}

// prepareImport tells the script what to sign.
func prepareImport(v *visit, view importView) (*page, error) {
	keys, err := v.importKeys(view)
	if err != nil {
		return nil, err
	}

	options := v.importOptions(view.Form)
	changes := collectChanges(options)
	toSign, err := keys.Prepare(v.ctx, view.Plan, options)
	switch {
	case errors.Is(err, importer.ErrQuota):
		return nil, &refusal{http.StatusTooManyRequests, "Nothing was stored, because " + err.Error()}
	case errors.Is(err, importer.ErrNoEdition):
		return nil, &refusal{http.StatusConflict, "Nothing was stored, because " + view.Form.Worded(obstacle(err))}
	case err != nil:
		return nil, err
	}

	if err := changes.check(view.Form); err != nil {
		return nil, err
	}
	return v.sendJSON(preparedImport{toSign, resolvedTimes(view.Form, view.Plan.GivenMapping())})
}

type preparedImport struct {
	*importer.ToSign
	// Times replace fields of the form when the import is run. A moment later, "3 days ago" would give other claims
	// than those that were signed.
	Times map[string]string `json:"times"`
}

// resolvedTimes has the times that were typed into a form, as the importer has read them into a mapping.
func resolvedTimes(form *importForm, read mapping.Mapping) map[string]string {
	times := map[string]string{}
	for field, resolved := range map[string]string{"timestamp": read.Timestamp, "valid_from": read.ValidFrom, "valid_until": read.ValidUntil} {
		if form.Get(field) != "" && resolved != "" {
			times[field] = resolved
		}
	}
	return times
}

func (v *visit) sendJSON(answer any) (*page, error) {
	v.w.Header().Set("Content-Type", v1.MediaJSON)
	_ = json.NewEncoder(v.w).Encode(answer) // fails only if the browser has left
	return nil, nil
}

// signingLine is one line of the answer to the script. The last has Summary, Undone or Error.
type signingLine struct {
	// Steps are to be signed and stored before the next line is read. Hashes are theirs.
	Steps   []assertion.ImportStep `json:"steps,omitempty"`
	Hashes  []assertion.Hash       `json:"hashes,omitempty"`
	AsAdmin bool                   `json:"as_admin,omitempty"`
	// Progress is the share of the rows that are done.
	Progress float64           `json:"progress,omitempty"`
	Remark   string            `json:"remark,omitempty"`
	Summary  *importer.Summary `json:"summary,omitempty"`
	Undone   *importer.Undone  `json:"undone,omitempty"`
	Warnings []string          `json:"warnings,omitempty"`
	Error    string            `json:"error,omitempty"`
}

// signingStream sends lines to the script. It is safe for concurrent use.
type signingStream struct {
	mu      sync.Mutex
	w       http.ResponseWriter
	started bool
}

// send ignores a failure, since the request's context ends when the browser has left.
func (s *signingStream) send(line signingLine) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.started {
		s.started = true
		s.w.Header().Set("Content-Type", "application/x-ndjson")
		s.w.Header().Set("X-Accel-Buffering", "no")
	}
	control := http.NewResponseController(s.w)
	_ = control.SetWriteDeadline(time.Now().Add(signingWait))
	_ = json.NewEncoder(s.w).Encode(line)
	_ = control.Flush()
}

func (s *signingStream) steps(steps []assertion.ImportStep, asAdmin bool) error {
	line := signingLine{Steps: steps, AsAdmin: asAdmin}
	for i := range steps {
		line.Hashes = append(line.Hashes, steps[i].Hash())
	}
	s.send(line)
	return nil
}

// atLength returns a context for work that takes longer than a page.
func (v *visit) atLength() (context.Context, context.CancelFunc) {
	_ = http.NewResponseController(v.w).SetWriteDeadline(time.Now().Add(importTimeout)) // not every connection has one
	return context.WithTimeout(v.ctx, importTimeout)
}

// runImport stores the claims of an upload with the browser's signatures.
func runImport(v *visit, view importView) (*page, error) {
	keys, err := v.importKeys(view)
	if err == nil {
		keys.Signatures, err = v.uploadedSignatures()
	}
	if err != nil {
		return nil, err
	}
	stream, options := &signingStream{w: v.w}, v.importOptions(view.Form)
	var remarks []string
	keys.Steps = stream.steps
	options.Progress = func(s importer.Summary) {
		stream.send(signingLine{Progress: float64(s.Rows) / float64(max(view.Plan.Rows, 1))})
	}
	options.Warned = func(note string) {
		known := len(remarks)
		remarks = noteOnce(remarks, note)
		if len(remarks) > known {
			stream.send(signingLine{Remark: clip(600, view.Form.Worded(remarks[known]))})
		}
	}
	options.Refused = func(r mapping.Refusal) error {
		options.Warned(withoutCode(r))
		return nil
	}
	summary, err := keys.Run(v.ctx, view.Plan, options)
	last := signingLine{Summary: &summary}
	if errors.Is(err, client.Code(v1.CodeWorkRequired)) {
		last.Error = "this node demands a proof of work from new signing keys, which only stemectl import can make for a table"
	} else if err != nil {
		last.Error = view.Form.Worded(err.Error())
	}
	stream.send(last)
	return nil, nil
}

// uploadedSignatures reads the part of the form in which each hash is followed by its signature.
func (v *visit) uploadedSignatures() (map[assertion.Hash]assertion.SignatureBytes, error) {
	part, _, err := v.r.FormFile("signatures")
	var raw []byte
	if err == nil {
		raw, err = io.ReadAll(part)
	}
	if err != nil || len(raw)%signedHashBytes != 0 {
		return nil, badRequest("The signatures did not arrive whole. Reload the page and try again.")
	}
	signatures := make(map[assertion.Hash]assertion.SignatureBytes, len(raw)/signedHashBytes)
	for one := range slices.Chunk(raw, signedHashBytes) {
		signatures[assertion.Hash(one)] = assertion.SignatureBytes(one[len(assertion.Hash{}):])
	}
	return signatures, nil
}

// undoSteps gives the script the steps that undo an import. If the browser lacks the keys for them,
// an administrator's undo takes their place.
func undoSteps(v *visit) (*page, error) {
	form, err := v.readFormWithin(maxFieldsBytes)
	if err != nil {
		return nil, err
	}
	id, err := assertion.ParseHash(v.r.PathValue("hash"))
	if err != nil {
		return nil, err
	}
	keys, err := v.browserKeys(form)
	if err != nil {
		return nil, err
	}
	ctx, cancel := v.atLength()
	defer cancel()
	stream := &signingStream{w: v.w}
	keys.Steps = stream.steps
	undone, err := keys.Undo(ctx, v.api, id)
	if errors.Is(err, importer.ErrKeyMissing) && v.Admin() {
		undone, err = rows.Undo(ctx, v.api, id, nil, true)
	}
	if err != nil { // every refusal comes before the first step
		return nil, notUndone(err)
	}

	v.afterUndo(ctx, id, undone)
	stream.send(signingLine{Undone: &undone, Warnings: v.warnings})
	return nil, nil
}

// undoAsAdmin is the form of an administrator whose browser does not sign.
func undoAsAdmin(v *visit, _ url.Values) error {
	id, err := assertion.ParseHash(v.r.PathValue("hash"))
	if err != nil {
		return err
	}
	ctx, cancel := v.atLength()
	defer cancel()
	undone, err := rows.Undo(ctx, v.api, id, nil, true)
	if err != nil {
		return notUndone(err)
	}

	v.afterUndo(ctx, id, undone)
	return nil
}

// afterUndo notes what an undo has left in place. The example table takes the decisions on its towns with it.
func (v *visit) afterUndo(ctx context.Context, id assertion.Hash, undone importer.Undone) {
	v.warnings = undone.Warnings
	if len(undone.Kept) > 0 {
		v.warnings = append(v.warnings, "What somebody has changed since stays as it is: "+strings.Join(undone.Kept, ", "))
	}

	if err := example.ReopenDecisions(ctx, v.api, id); err != nil {
		v.warnings = append(v.warnings, "Decisions on its questions may remain: "+explain(err).Detail)
	}
}

func notUndone(err error) error {
	if e, ok := errors.AsType[*importer.LaterEditionError](err); ok {
		return &refusal{http.StatusConflict, "Nothing was undone, because a later edition rests on this import. First undo “" +
			clip(80, importRow{e.Later}.Name()) + "” of " + moment(e.Later.CommittedAt) + "."}
	}
	if errors.Is(err, importer.ErrKeyMissing) {
		return &refusal{http.StatusForbidden, "Nothing was undone, because this browser lacks the signing keys that made the import. " +
			"Undo it in the browser or with the keyring that made it, or ask an administrator."}
	}
	return err
}
