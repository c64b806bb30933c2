package exports

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/imported"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// original is the log of the cluster that an export is of.
type original []assertion.Event

// then adds a log entry. An Admitted gives its record an authority.
func (o original) then(entries ...assertion.Entry) original {
	position := assertion.Position{Index: 1}
	if len(o) > 0 {
		position.Index += o[len(o)-1].Commit.Index
	}
	o = slices.Clone(o)
	for _, entry := range entries {
		e := assertion.Event{Commit: assertion.Commit{Position: position}, Entry: entry}
		if admitted, ok := entry.(*assertion.Admitted); ok {
			e.Entry, e.Authority = admitted.Entry, admitted.Admission.Authority
		}
		e.Kind = e.Entry.Kind()
		o = append(o, e)
		position.Offset++
	}
	return o
}

// logOf is a log with an entry for each record.
func logOf(entries ...assertion.Entry) (o original) {
	for _, e := range entries {
		o = o.then(e)
	}
	return o
}

func (o original) export(t *testing.T, selection export.Selection) []byte {
	t.Helper()
	return o.exportWith(t, export.Header{ClusterID: "c", Selection: &selection})
}

func (o original) exportWith(t *testing.T, header export.Header) []byte {
	t.Helper()
	section := func(e assertion.Event) int {
		if tombstone, ok := e.Entry.(*assertion.Tombstone); ok {
			return export.Section(tombstone.ErasedKind())
		}
		return export.Section(e.Kind)
	}
	var file bytes.Buffer
	w, err := export.NewWriter(&file, header)
	for _, e := range slices.SortedStableFunc(slices.Values(o), func(a, b assertion.Event) int { return cmp.Compare(section(a), section(b)) }) {
		err = errors.Join(err, w.Add(&e))
	}
	if _, closeErr := w.Close(); err != nil || closeErr != nil {
		t.Fatal(err, closeErr)
	}
	return file.Bytes()
}

func byAdmin(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "root"}}
}

func signed[E interface{ Sign(assertion.PrivateKey) }](e E) E {
	e.Sign(claimtest.Key("ann"))
	return e
}

func claimBy(agent, subject string) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: "p", Object: assertion.Boolean(true), SourceHash: assertion.Hash{subject[0]}, Timestamp: 1}
	a.Sign(claimtest.Key(agent), 1)
	return a
}

func claim(subject string) *assertion.Assertion { return claimBy("ann", subject) }

func hashOf(subject string) assertion.Hash { return claim(subject).ContentHash() }

func cosignature(subject string) *assertion.Cosignature {
	return &assertion.Cosignature{Assertion: claimBy("ben", subject), Hash: hashOf(subject)}
}

func erasedClaim(subject string) *assertion.Tombstone {
	return &assertion.Tombstone{Of: assertion.KindAssertion.String(), Hash: hashOf(subject), Timestamp: 1, Signatures: claim(subject).Signatures}
}

func approval(subject string) *assertion.QuarantineReview {
	return &assertion.QuarantineReview{Claim: hashOf(subject), Approved: true, Reviewer: "ops", Reason: "read"}
}

// decides has a basis, and decidedEarlier has none. The reason names each in a transcript.
func decides(subject, reason string) *assertion.Settlement {
	s := decidedEarlier(subject, reason)
	state := &assertion.DecisionState{Listed: true, Values: []assertion.ValueState{{}}}
	s.Basis = &assertion.DecisionBasis{Sourced: []bool{true}, State: state}
	return s
}

func decidedEarlier(subject, reason string) *assertion.Settlement {
	return &assertion.Settlement{Subject: subject, Predicate: "p", Value: new(assertion.Boolean(true)), Reason: reason}
}

func reopens(subject, reason string) *assertion.Settlement {
	return &assertion.Settlement{Subject: subject, Predicate: "p", Reason: reason}
}

func retracts(subject string) *assertion.Supersession {
	return signed(&assertion.Supersession{Superseded: hashOf(subject), Type: assertion.Retracts, Reason: subject, Timestamp: 1})
}

func replaces(subject, by string, how assertion.SupersessionType) *assertion.Supersession {
	return signed(&assertion.Supersession{Superseded: hashOf(subject), By: new(hashOf(by)), Type: how, Reason: subject, Timestamp: 1})
}

// step lists a number of claims, and is named by its file in a transcript.
func step(file string, id byte, action assertion.ImportAction, claims int) *assertion.ImportStep {
	s := &assertion.ImportStep{Import: assertion.Hash{id}, Source: assertion.Hash{1}, Action: action, File: file, Timestamp: 1}
	for i := range claims {
		s.Hashes = append(s.Hashes, assertion.Hash{byte(i), byte(i >> 8), file[0]})
	}
	return signed(s)
}

// voiding is an administrator's revocation that voids some records of ann.
func voiding(hashes ...assertion.Hash) assertion.Entry {
	v := &assertion.Revocation{AgentID: claimtest.Agent("ann"), Timestamp: 1, After: &assertion.LogPoint{Index: 1}}
	for _, h := range hashes {
		v.Voids = append(v.Voids, assertion.Voided{Hash: h, AgentID: v.AgentID})
	}
	return byAdmin(v)
}

func problem(status int, code string) error {
	return &client.Error{Problem: v1.Problem{Status: status, Code: code}}
}

func decodeRestored(record []byte) assertion.Admitted {
	kind, record, admission, err := assertion.OpenEntry(record)
	if err != nil {
		panic(err)
	}
	var e assertion.Entry
	if kind == assertion.KindAssertion {
		e, _, err = assertion.DecodeRecord(record)
	} else {
		e, err = assertion.DecodeEntry(kind, record)
	}
	if err != nil {
		panic(err)
	}
	return assertion.Admitted{Entry: e, Admission: admission}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// batchRequest returns the request that a client would make for a batch in a context. It sends nothing.
func batchRequest(ctx context.Context) (request *http.Request) {
	db, err := client.New([]string{"http://localhost"}, client.WithAttempts(1), client.WithHTTPClient(&http.Client{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		request = r
		return &http.Response{StatusCode: http.StatusBadRequest, Body: http.NoBody}, nil
	})}))
	if err != nil {
		panic(err)
	}
	defer db.Close()
	_, _ = db.AssertBatch(context.WithoutCancel(ctx), []*assertion.Assertion{{Object: assertion.Boolean(true)}})
	return request
}

// script is a Cluster that writes down its requests, as in "claims a b" or "supersession a". It stores
// everything, except where its replies say otherwise.
type script struct {
	// replies has the first answer to a request, or to a record of one, as in "claim a". An answer is a
	// status, a review, "diverged", "expired", the code of a refusal, or "down" for an error that stops an import.
	replies map[string]string
	// held are the claims that it has from before.
	held []assertion.Hash
	// acts are its records of imports, which are not among the requests. Nor are dry runs.
	acts []*assertion.AuditEvent
	// exported is its own export of any selection.
	exported []byte

	mu       sync.Mutex
	requests []string
}

func (s *script) reply(about string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	reply := cmp.Or(s.replies[about], string(v1.StatusCreated))
	delete(s.replies, about)
	return reply
}

func isStatus(reply string) bool {
	return slices.Contains([]v1.Status{v1.StatusCreated, v1.StatusExists, v1.StatusCosigned, v1.StatusQuarantined}, v1.Status(reply))
}

func (s *script) request(words ...string) (*v1.AssertResponse, error) {
	request := strings.Join(words, " ")
	s.mu.Lock()
	s.requests = append(s.requests, request)
	s.mu.Unlock()
	switch reply := s.reply(request); {
	case isStatus(reply):
		return &v1.AssertResponse{Status: v1.Status(reply)}, nil
	case reply == "down":
		return nil, problem(http.StatusServiceUnavailable, v1.CodeNoLeader)
	case reply == v1.CodeForbidden:
		return nil, problem(http.StatusForbidden, reply)
	default:
		return nil, problem(http.StatusBadRequest, reply)
	}
}

func (s *script) batch(kind, request string, names []string) (*v1.BatchResponse, error) {
	if _, err := s.request(request, strings.Join(names, " ")); err != nil {
		return nil, err
	}
	answer := &v1.BatchResponse{Index: 7}
	for _, name := range names {
		result := v1.BatchResult{Status: v1.Status(s.reply(kind + " " + name))}
		if result.Status == v1.Status(v1.ReasonExpired) {
			result = v1.BatchResult{Status: v1.StatusExists, WhyNot: &v1.WhyNot{Reason: v1.ReasonExpired}}
		}
		if !isStatus(string(result.Status)) {
			result = v1.BatchResult{Status: v1.StatusRefused, Code: string(result.Status)}
		}
		answer.Results = append(answer.Results, result)
	}
	return answer, nil
}

func (s *script) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	var subjects []string
	for _, a := range claims {
		subjects = append(subjects, a.Subject+map[bool]string{true: "+ben"}[a.Signatures[0].AgentID == claimtest.Agent("ben")])
	}
	return s.batch("claim", "claims", subjects)
}

func (s *script) SetAliases(_ context.Context, aliases []assertion.Alias) (*v1.BatchResponse, error) {
	var names []string
	for _, a := range aliases {
		names = append(names, a.Name)
	}
	return s.batch("batched alias", "aliases", names)
}

func (s *script) restore(request string, names []string) (*v1.RestoreResponse, error) {
	if _, err := s.request(append([]string{request}, names...)...); err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return nil, problem(http.StatusBadRequest, v1.CodeBatchEmpty)
	}
	answer := new(v1.RestoreResponse)
	for i, name := range names {
		switch reply := s.reply("restored " + name); reply {
		case string(v1.StatusCreated):
			answer.Added++
		case string(v1.StatusExists):
			answer.Existing++
		case "diverged":
			answer.Existing++
			answer.Diverged = append(answer.Diverged, i)
		default:
			answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: i, Code: reply})
		}
	}
	return answer, nil
}

// Restore names a record by its kind, with "/" and its authority, and "?" if it is quarantined.
func (s *script) Restore(_ context.Context, records [][]byte) (*v1.RestoreResponse, error) {
	var names []string
	for _, record := range records {
		e := decodeRestored(record)
		names = append(names, strings.TrimSuffix(e.Entry.Kind().String()+"/"+e.Admission.Authority, "/")+map[bool]string{true: "?"}[e.Admission.Quarantine])
	}
	return s.restore("restore", names)
}

// RestoreInOrder names a decision by its reason, with "@" and its log index, and "!" if it overrules.
func (s *script) RestoreInOrder(_ context.Context, request v1.RestoreRequest) (*v1.RestoreResponse, error) {
	if request.DryRun {
		return s.dryRun(request), nil
	}

	var names []string
	for _, record := range request.Records {
		entry := decodeRestored(record.Record).Entry
		if e, ok := entry.(*assertion.Erasure); ok {
			return s.restore("erase", []string{fmt.Sprintf("%d claims and %d names", len(e.Claims), len(e.Names))})
		}

		reason := entry.(*assertion.Settlement).Reason
		names = append(names, fmt.Sprint(reason, "@", record.LogIndex, map[bool]string{true: "!"}[record.Overrule]))
	}
	return s.restore("decisions", names)
}

func (s *script) dryRun(request v1.RestoreRequest) *v1.RestoreResponse {
	answer := new(v1.RestoreResponse)
	for i, record := range request.Records {
		if t, ok := decodeRestored(record.Record).Entry.(*assertion.Tombstone); ok && slices.Contains(s.held, t.Hash) {
			answer.Held = append(answer.Held, i)
		}
	}
	return answer
}

func (s *script) RecordExport(_ context.Context, file v1.ImportedExport) (*v1.ImportStepsResponse, error) {
	return s.recordExport(file, true)
}

func (s *script) recordExport(file v1.ImportedExport, byAdmin bool) (*v1.ImportStepsResponse, error) {
	if file.Index > 0 {
		s.acts = append(s.acts, imported.Event(file, byAdmin))
		slices.SortFunc(s.acts, func(a, b *assertion.AuditEvent) int { return cmp.Compare(a.ID, b.ID) })
		return new(v1.ImportStepsResponse), nil
	}

	earlier, err := imported.Find(s.actsByID, file, byAdmin)
	return &v1.ImportStepsResponse{Earlier: &earlier}, err
}

func (s *script) actsByID(prefix string, visit func(*assertion.AuditEvent) bool) error {
	for _, act := range s.acts {
		if strings.HasPrefix(act.ID, prefix) && !visit(act) {
			break
		}
	}
	return nil
}

func (s *script) RecordImport(_ context.Context, steps []assertion.ImportStep, asAdmin bool) (*v1.ImportStepsResponse, error) {
	words, answer := []string{map[bool]string{false: "steps", true: "admin's steps"}[asAdmin]}, new(v1.ImportStepsResponse)
	for i := range steps {
		words = append(words, steps[i].File)
		if s.reply("step "+steps[i].File) == string(v1.StatusCreated) {
			answer.Created++
		}
	}
	_, err := s.request(words...)
	return answer, err
}

func (s *script) Get(context.Context, assertion.Hash, client.Consistency) (*v1.AssertionDetail, error) {
	_, err := s.request("get")
	return &v1.AssertionDetail{Assertion: v1.Assertion{Review: s.reply("review")}}, err
}

func (s *script) ApproveClaim(_ context.Context, _ assertion.Hash, reason string) (*v1.DecisionResponse, error) {
	answer, err := s.request("approve", reason)
	if err != nil {
		return nil, err
	}
	return &v1.DecisionResponse{Status: answer.Status}, nil
}

func (s *script) RejectClaim(_ context.Context, _ assertion.Hash, reason string) (*v1.DecisionResponse, error) {
	answer, err := s.request("reject", reason)
	if err != nil {
		return nil, err
	}
	return &v1.DecisionResponse{Status: answer.Status}, nil
}

// NodeKeys are those of another cluster than the file's.
func (s *script) NodeKeys(context.Context, client.Consistency) (*v1.NodeKeysResponse, error) {
	return &v1.NodeKeysResponse{ClusterID: "other"}, nil
}

func (s *script) Feed(context.Context, string, int, client.Consistency) (*v1.FeedResponse, error) {
	return nil, errors.New("the feed of another cluster says nothing about the file")
}

// The reads of schemas, decisions and rights find an empty cluster, and are not written down.
func (s *script) Predicate(_ context.Context, name string, _ client.Consistency) (*v1.Predicate, error) {
	return &v1.Predicate{Name: name}, nil
}

func (s *script) Export(context.Context, client.ExportQuery) (io.ReadCloser, error) {
	return io.NopCloser(bytes.NewReader(s.exported)), nil
}

func (s *script) CheckSchemas(context.Context, v1.SchemaCheckRequest) (*v1.SchemaCheckResponse, error) {
	return new(v1.SchemaCheckResponse), nil
}

func (s *script) DecisionHistory(context.Context, client.HistoryQuery) (*v1.DecisionHistoryResponse, error) {
	return new(v1.DecisionHistoryResponse), nil
}

func (s *script) Imports(context.Context, *assertion.Hash, string, int) (*v1.ImportsResponse, error) {
	return new(v1.ImportsResponse), nil
}

func (s *script) SetAlias(_ context.Context, a *assertion.Alias) (*v1.AssertResponse, error) {
	return s.request("alias", a.Name)
}

func (s *script) Supersede(_ context.Context, e *assertion.Supersession) (*v1.AssertResponse, error) {
	return s.request("supersession", e.Reason)
}

func (s *script) RegisterSource(context.Context, *assertion.Source) (*v1.AssertResponse, error) {
	return s.request("source")
}

func (s *script) SetSourceStatus(context.Context, *assertion.SourceStatus) (*v1.AssertResponse, error) {
	return s.request("status")
}

func (s *script) Epoch(context.Context, *assertion.Epoch) (*v1.AssertResponse, error) {
	return s.request("epoch")
}

func (s *script) Vote(context.Context, *assertion.Vote) (*v1.AssertResponse, error) {
	return s.request("vote")
}

func (s *script) Endorse(context.Context, *assertion.Endorsement) (*v1.AssertResponse, error) {
	return s.request("endorsement")
}

func (s *script) Succeed(context.Context, *assertion.Succession) (*v1.AssertResponse, error) {
	return s.request("succession")
}

func (s *script) RevokeOwnKey(context.Context, *assertion.Revocation) (*v1.AssertResponse, error) {
	return s.request("revocation")
}

func (s *script) SetGold(context.Context, *assertion.Label) (*v1.AssertResponse, error) {
	return s.request("label")
}

func (s *script) SetSeeds(context.Context, *assertion.Seeds) (*v1.AssertResponse, error) {
	return s.request("seeds")
}

func (s *script) ReplacePredicate(context.Context, *assertion.Schema) (*v1.AssertResponse, error) {
	return s.request("predicate")
}

// scenario is an import into a script.
type scenario struct {
	log       original
	selection export.Selection
	replies   map[string]string
	// requests has ", " between those that are expected, and outcome is what outcomeOf says.
	requests, outcome string
}

func (c scenario) check(t *testing.T, name string, o SignedOptions) {
	t.Helper()
	to := &script{replies: c.replies}
	if outcome := outcomeOf(t, c.log.export(t, c.selection), to, o); outcome != c.outcome {
		t.Errorf("%s: the outcome is %q, want %q", name, outcome, c.outcome)
	}
	if requests := strings.Join(to.requests, ", "); requests != c.requests {
		t.Errorf("%s: the requests are\n     %s\nwant %s", name, requests, c.requests)
	}
}

func checkScenarios(t *testing.T, scenarios map[string]scenario) {
	t.Helper()
	for name, c := range scenarios {
		c.check(t, name, SignedOptions{BatchSize: 3})
	}
}

// outcomeOf imports a file. It returns the counts that are not 0, the refused lines, and how an error begins.
func outcomeOf(t *testing.T, file []byte, to Cluster, o SignedOptions) string {
	t.Helper()
	var refusals []string
	o.Refused = func(line int, _ error) { refusals = append(refusals, fmt.Sprint("line ", line)) }
	sum, err := Signed(t.Context(), bytes.NewReader(file), to, o)
	var parts []string
	names := []string{"skipped", "created", "exist", "cosigned", "quarantined", "unreplaced", "void", "refused"}
	for i, count := range []int{sum.Skipped, sum.Created, sum.Exists, sum.Cosigned, sum.Quarantined, sum.Unreplaced, sum.VoidLeftOut, sum.Refused} {
		if count != 0 {
			parts = append(parts, fmt.Sprint(count, " ", names[i]))
		}
	}
	parts = append(parts, refusals...)
	if err != nil {
		beginning, _, _ := strings.Cut(err.Error(), ":")
		parts = append(parts, "error: "+beginning)
	}
	return strings.Join(parts, ", ")
}
