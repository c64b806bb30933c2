package importer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
	"github.com/stemedb/stemedb/internal/text/display"
)

// fakeNode answers the routes that the importer uses, from memory. It keeps claims, steps and stages, checks
// signatures and bases, and writes a short line about each request.
type fakeNode struct {
	*testing.T
	client *client.Client

	mu     sync.Mutex
	index  uint64
	claims []*fakeClaim // newest first
	steps  []v1.ImportStep
	stages map[assertion.Hash]*fakeStage
	// reads has the path of each read, and writes a line about each write.
	reads, writes []string

	// The tests set the rest.
	rights       *v1.KeyRights
	descriptions map[string]*assertion.Schema
	// keys are one signer's keys, from the first to the last.
	keys []assertion.AgentID
	// spellings has the one in use for some names.
	spellings map[string]string
	// quota, if set, is what the API key has left.
	quota *uint64
	// records answer GET /v1/imports/{id}/records, and unfinished come first in the list of all imports.
	records    []v1.ImportRecord
	unfinished []v1.Import
	// diffs are the pages of changed answers.
	diffs []v1.DiffResponse
	// results replace those of the claims with some values. Only a refused claim is not stored.
	results map[string]v1.BatchResult
	// outcomes are the next answers on a stage, in the place of the true ones.
	outcomes []v1.StageResponse
	// refuse has the code with which requests are refused whose line or path contains a text.
	refuse map[string]string
}

type fakeClaim struct {
	v1.Assertion
	withdrawn, quarantined bool
}

type fakeStage struct {
	claims []*fakeClaim
	steps  []assertion.ImportStep
	bases  []assertion.Basis
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newFakeNode(t *testing.T) *fakeNode {
	t.Helper()
	n := &fakeNode{T: t, stages: map[assertion.Hash]*fakeStage{}}
	n.client = must(client.New([]string{"http://127.0.0.1"}, client.WithAttempts(1), client.WithHTTPClient(&http.Client{Transport: n})))
	return n
}

// RoundTrip answers a request without a network.
func (n *fakeNode) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	w := httptest.NewRecorder()
	answer := n.answer(r)
	w.Header().Set("Content-Type", v1.MediaJSON)
	if code, refused := answer.(string); refused {
		status := cmp.Or(map[string]int{v1.CodeNotFound: 404, v1.CodeQuotaExceeded: 429, "broken": 500}[code], http.StatusForbidden)
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(status)
		answer = v1.Problem{Status: status, Code: code, Detail: "refused with " + code}
	}
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

// refusal returns the code with which a request is refused, or "".
func (n *fakeNode) refusal(line string) string {
	for text, code := range n.refuse {
		if strings.Contains(line, text) {
			return code
		}
	}
	return ""
}

// write notes a write, with a mark for its headers, and returns its refusal.
func (n *fakeNode) write(r *http.Request, format string, args ...any) string {
	line := fmt.Sprintf(format, args...)
	if r.Header.Get(v1.HeaderStage) != "" {
		line = "staged " + line
	} else if r.Header.Get(v1.HeaderImport) != "" {
		line = "import " + line
	}
	n.writes = append(n.writes, line)
	return n.refusal(line)
}

func decodeBody[T any](r *http.Request) (body T) {
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		panic(err)
	}
	return body
}

// answer returns the body of the answer, or the code of a refusal as a string.
func (n *fakeNode) answer(r *http.Request) any {
	path := strings.TrimPrefix(r.URL.Path, "/v1/")
	id, _ := assertion.ParseHash(strings.TrimSuffix(strings.TrimPrefix(path, "imports/"), "/records"))
	if r.Method == http.MethodGet || path == "spellings" || path == "blocks/check" {
		path = strings.Replace(path, id.String(), "ID", 1)
		n.reads = append(n.reads, path)
		if code := n.refusal("read " + path + "?" + r.URL.RawQuery); code != "" {
			return code
		}
		return n.read(r, path, id)
	}
	switch path {
	case "predicates/check":
		return v1.SchemaCheckResponse{}
	case "assert/batch":
		return n.storeClaims(r)
	case "imports":
		return n.storeSteps(r)
	case "predicates":
		d := decodeBody[assertion.Schema](r)
		return orRefusal(n.write(r, "describe %s removed=%v prefer=%#v lens=%s", d.Name, d.Removed, d.Prefer, d.Lens), v1.AssertResponse{})
	case "concepts/aliases/batch":
		var out v1.BatchResponse
		var names []string
		for _, a := range decodeBody[[]assertion.Alias](r) {
			names, out.Results = append(names, fmt.Sprint(a.Name, ">", a.Canonical, " removed=", a.Removed)), append(out.Results, v1.BatchResult{Status: v1.StatusCreated})
		}
		return orRefusal(n.write(r, "aliases %s", strings.Join(names, ", ")), out)
	}
	return n.decide(r, id)
}

func orRefusal(code string, answer any) any {
	if code != "" {
		return code
	}
	return answer
}

func (n *fakeNode) read(r *http.Request, path string, id assertion.Hash) any {
	q := r.URL.Query()
	page, _ := strconv.Atoi(q.Get("cursor"))
	switch path {
	case "imports":
		return n.listImports(q.Get("source_hash"), q.Get("unchanged_since"))
	case "imports/ID":
		steps := slices.DeleteFunc(slices.Clone(n.steps), func(s v1.ImportStep) bool { return s.Import != id })
		if len(steps) == 0 {
			return v1.CodeNotFound
		}
		return v1.ImportResponse{Steps: steps}
	case "imports/ID/records":
		return v1.ImportRecordsResponse{Records: n.records}
	case "query":
		return n.query(r)
	case "predicates":
		var out v1.PredicatesResponse
		for _, name := range append(q["name"], q["names"]...) {
			out.Predicates = append(out.Predicates, v1.Predicate{Name: name, Description: n.descriptions[name]})
		}
		return out
	case "signing-keys":
		var out v1.SigningKeysResponse
		for i, key := range n.keys {
			out.Keys = append(out.Keys, v1.SigningKey{AgentID: key})
			if i > 0 {
				out.Keys[i].Predecessor = &v1.KeyLink{AgentID: n.keys[i-1]}
			}
		}
		return out
	case "spellings":
		asked := decodeBody[v1.SpellingsRequest](r)
		return v1.SpellingsResponse{Subjects: n.spell(asked.Subjects), Predicates: n.spell(asked.Predicates), Sources: n.spell(asked.Sources)}
	case "blocks/check":
		return v1.BlockCheckResponse{None: true}
	case "admission/status":
		if n.quota == nil {
			return v1.AdmissionStatus{Tier: "trusted"}
		}
		return v1.AdmissionStatus{Quota: new(v1.Quota), Sender: &v1.SenderQuota{Bound: true, Quota: v1.Quota{Remaining: *n.quota}}}
	case "diff":
		if len(n.diffs) == 0 {
			return v1.DiffResponse{}
		}
		return n.diffs[page]
	case "admin/quarantine": // with one claim on each page
		out := v1.QuarantineResponse{}
		if c := n.claims[page]; c.quarantined {
			out.Claims = []v1.QuarantinedClaim{{Assertion: c.Assertion}}
		}
		if page+1 < len(n.claims) {
			out.NextCursor = strconv.Itoa(page + 1)
		}
		return out
	case "concepts/aliases":
		return v1.AliasesResponse{Aliases: []v1.Alias{{Alias: assertion.Alias{Name: fmt.Sprint("alias ", page), Canonical: "main"}}}, NextCursor: []string{"1", ""}[page]}
	}
	n.Errorf("the route %s is unknown", path)
	return v1.CodeNotFound
}

func (n *fakeNode) spell(names []string) (out []v1.Spelling) {
	for _, name := range names {
		s := v1.Spelling{Given: name, Use: name}
		if use, known := n.spellings[name]; known {
			s.Use, s.Note = use, "using "+use+" for "+name
		}
		out = append(out, s)
	}
	return out
}

func (n *fakeNode) query(r *http.Request) v1.QueryResponse {
	q, out := r.URL.Query(), v1.QueryResponse{}
	fits := func(name, value string) bool { return !q.Has(name) || q.Get(name) == value }
	for _, c := range n.claims {
		signer := c.Signatures[0].AgentID
		byAgent := fits("agent_id", signer.String()) || slices.Contains(n.keys, signer)
		if !c.withdrawn && !c.quarantined && byAgent && fits("source_hash", c.SourceHash.String()) && fits("subject", c.Subject) && fits("predicate", c.Predicate) {
			out.Assertions = append(out.Assertions, c.Assertion)
		}
	}
	return out
}

func (n *fakeNode) listImports(source, unchangedSince string) v1.ImportsResponse {
	out := v1.ImportsResponse{Index: n.index, ClusterID: fmt.Sprintf("%p", n), Recorded: true, Positions: true, Rights: n.rights}
	if source == "" {
		out.Imports = slices.Clone(n.unfinished)
	}
	for _, step := range slices.Backward(n.steps) {
		if source != "" && source != step.Source.String() {
			continue
		}
		at := slices.IndexFunc(out.Imports, func(made v1.Import) bool { return made.ID == step.Import })
		if at < 0 {
			at = len(out.Imports)
			out.Imports = append(out.Imports, v1.Import{ID: step.Import, State: v1.ImportComplete, Commit: step.Commit, Sources: []v1.ImportSource{{SourceHash: step.Source}}})
		}
		made := &out.Imports[at]
		made.Sources[0].AgentID, made.Sources[0].Name = step.AgentID, "name of "+step.Source.Short()
		if step.Action == assertion.ImportUndo {
			made.State = v1.ImportUndone
		}
		if step.Action == assertion.ImportEdition {
			made.Sources[0].Edition, made.Sources[0].Settings = &step, n.settingsIn(step.Import, step.Source)
			if out.Edition.IsZero() && made.State != v1.ImportUndone {
				out.Edition = step.Hash
			}
		}
	}
	// Only what was stored after the newest step counts as a change here.
	out.Unchanged = unchangedSince != "" && len(n.steps) > 0 && !slices.ContainsFunc(n.claims, func(c *fakeClaim) bool {
		return c.SourceHash.String() == source && c.LogIndex > n.steps[len(n.steps)-1].LogIndex
	})
	return out
}

// settingsIn returns the settings that an import has stored for a source.
func (n *fakeNode) settingsIn(id, source assertion.Hash) string {
	var collector stepsettings.Collector
	for _, step := range n.steps {
		if step.Import == id && step.Source == source {
			collector.Add(&assertion.ImportStep{Action: step.Action, File: step.File, Hashes: step.Hashes, Last: step.Last})
		}
	}
	return collector.Text()
}

// stageOf returns the stage that a request names, or nil.
func (n *fakeNode) stageOf(r *http.Request) *fakeStage {
	id, err := assertion.ParseHash(r.Header.Get(v1.HeaderStage))
	if err != nil {
		return nil
	}
	n.stages[id] = cmp.Or(n.stages[id], new(fakeStage))
	return n.stages[id]
}

func (n *fakeNode) find(hash assertion.Hash) *fakeClaim {
	if i := slices.IndexFunc(n.claims, func(c *fakeClaim) bool { return c.Hash == hash }); i >= 0 {
		return n.claims[i]
	}
	return nil
}

func (n *fakeNode) storeClaims(r *http.Request) any {
	var out v1.BatchResponse
	var fresh []*fakeClaim
	var values []string
	for lines := json.NewDecoder(r.Body); lines.More(); {
		var fields map[string]json.RawMessage
		if err := lines.Decode(&fields); err != nil {
			panic(err)
		}
		delete(fields, "source")
		a := must(assertion.DecodeJSON(must(json.Marshal(fields))))
		if err := a.Verify(assertion.VerifyOptions{}); err != nil {
			n.Error(err)
		}
		hash, value := a.ContentHash(), display.Value(a.Object)
		result, given := n.results[value]
		known := n.find(hash)
		if !given && known != nil {
			result = v1.BatchResult{Status: v1.StatusExists, Existing: &v1.Existing{LogIndex: known.LogIndex, Withdrawn: known.withdrawn}}
		}
		result.Hash, result.Status = &hash, cmp.Or(result.Status, v1.StatusCreated)
		if known == nil && result.Status != v1.StatusRefused {
			fresh = append(fresh, &fakeClaim{quarantined: result.Status == v1.StatusQuarantined,
				Assertion: v1.FromClaim(&assertion.Claim{Assertion: *a, Hash: hash, SignatureCommits: make([]assertion.Commit, 1)})})
		}
		values, out.Results = append(values, a.Subject+"="+value), append(out.Results, result)
	}
	if code := n.write(r, "claims %s", strings.Join(values, " ")); code != "" {
		return code
	}
	if stage := n.stageOf(r); stage != nil {
		stage.claims = append(stage.claims, fresh...)
	} else {
		n.apply(fresh, nil)
	}
	return out
}

// storeSteps writes each step as its action and the number of its hashes, and marks the last one with "!".
func (n *fakeNode) storeSteps(r *http.Request) any {
	body := decodeBody[v1.ImportStepsRequest](r)
	var words []string
	for _, step := range body.Steps {
		if err := cmp.Or(step.Validate(), step.Verify()); err != nil {
			n.Errorf("%+v: %v", step, err)
		}
		if stepsettings.Without(&step).File != step.File {
			words = append(words, "settings")
			continue
		}
		words = append(words, fmt.Sprint(step.Action, ":", len(step.Hashes), map[bool]string{true: "!"}[step.Last]))
	}
	if body.AsAdmin {
		words = append(words, "as admin")
	}
	if code := n.write(r, "steps %s", strings.Join(words, " ")); code != "" {
		return code
	}
	id := body.Steps[0].Import
	if stage := n.stageOf(r); stage != nil {
		stage.steps = append(stage.steps, body.Steps...)
	} else if open := n.stages[id]; open != nil { // as from a browser
		open.steps = append(open.steps, body.Steps...)
		if body.Steps[len(body.Steps)-1].Last {
			n.publish(id)
		}
	} else {
		n.apply(nil, body.Steps)
	}
	return v1.ImportStepsResponse{}
}

func (n *fakeNode) decide(r *http.Request, id assertion.Hash) any {
	body := decodeBody[v1.StageRequest](r)
	line := body.Action
	if len(body.Bases) > 0 {
		line += fmt.Sprint(" on ", len(body.Bases))
	}
	if body.Proof != nil && body.Proof.Verify() == nil {
		line += " with proof"
	}
	if !body.Job.IsZero() {
		line += " for a job"
	}
	if code := n.write(r, "%s", line); code != "" {
		return code
	}
	if len(n.outcomes) > 0 {
		next := n.outcomes[0]
		n.outcomes = n.outcomes[1:]
		return next
	}
	if body.Action == v1.StageDiscard {
		if n.stages[id] == nil {
			return v1.CodeNotFound
		}
		delete(n.stages, id)
		return v1.StageResponse{State: v1.StageDiscarded}
	}
	n.stages[id] = cmp.Or(n.stages[id], new(fakeStage))
	n.stages[id].bases = append(n.stages[id].bases, body.Bases...)
	if body.Action == v1.StageNote {
		return v1.StageResponse{State: v1.ImportStaged}
	}
	return n.publish(id)
}

func (n *fakeNode) publish(id assertion.Hash) v1.StageResponse {
	stage := n.stages[id]
	delete(n.stages, id)
	for _, basis := range stage.bases {
		if n.listImports(basis.Source.String(), "").Edition != basis.Edition {
			return v1.StageResponse{State: v1.StageOvertaken, Overtaking: basis.Source}
		}
	}
	n.apply(stage.claims, stage.steps)
	return v1.StageResponse{State: v1.StagePublished}
}

func (n *fakeNode) apply(claims []*fakeClaim, steps []assertion.ImportStep) {
	n.index++
	for _, c := range claims {
		c.LogIndex = n.index
		n.claims = slices.Insert(n.claims, 0, c)
	}
	for _, step := range steps {
		n.index++
		n.steps = append(n.steps, v1.ImportStep{Hash: step.Hash(), ImportStep: step, Commit: v1.Commit{LogIndex: n.index}})
		n.applyStep(step, false)
	}
}

// applyStep withdraws or restores the claims that a step names. With undone it does the opposite.
func (n *fakeNode) applyStep(step assertion.ImportStep, undone bool) {
	for _, hash := range step.Hashes {
		switch step.Action {
		case assertion.ImportAdded, assertion.ImportRestored:
			n.find(hash).withdrawn = undone
		case assertion.ImportUndo:
			n.applyStep(n.step(hash), true)
		case assertion.ImportEdition:
			for _, gone := range n.step(hash).Hashes {
				n.find(gone).withdrawn = !undone
			}
		}
	}
}

// step returns a stored step. It panics if a step names one that has not come before it.
func (n *fakeNode) step(hash assertion.Hash) assertion.ImportStep {
	return n.steps[slices.IndexFunc(n.steps, func(s v1.ImportStep) bool { return s.Hash == hash })].ImportStep
}

// expectClaims checks the claims that count, which are written as "subject=value" in sorted order.
func (n *fakeNode) expectClaims(want string) {
	n.Helper()
	var got []string
	for _, c := range n.claims {
		if !c.withdrawn && !c.quarantined {
			got = append(got, c.Subject+"="+display.Value(c.Object))
		}
	}
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		n.Errorf("the node has %q, want %q", strings.Join(got, " "), want)
	}
}

// expectWrites checks the writes since the requests were last forgotten.
func (n *fakeNode) expectWrites(want ...string) {
	n.Helper()
	if !slices.Equal(n.writes, want) {
		n.Errorf("the writes are\n%q, want\n%q", n.writes, want)
	}
}

func (n *fakeNode) expectReads(want string) {
	n.Helper()
	if got := strings.Join(n.reads, " "); got != want {
		n.Errorf("the reads are %q, want %q", got, want)
	}
}

func (n *fakeNode) forgetRequests() { n.reads, n.writes = nil, nil }
