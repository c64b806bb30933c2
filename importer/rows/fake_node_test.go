package rows

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// fakeNode answers the requests of this package from memory, so that a test can count them, make one
// of them fail, or write in between. The tests in matching_test.go use a real node.
type fakeNode struct {
	history
	t      *testing.T
	client *client.Client
	// claims and decisions are in the order of the log.
	claims    []v1.Assertion
	decisions []v1.PastDecision
	withdrawn []v1.Assertion
	// erased reports whether an erasure blocks a subject.
	erased func(subject string) bool
	// before is called first for each request, which fails if it returns false.
	before   func(*http.Request) bool
	requests []string
	// predicates are the descriptions of the job.
	predicates []*assertion.Schema
	// clubs are its aliases for the predicate "club".
	clubs importer.Entities
}

func newFakeNode(t *testing.T) *fakeNode {
	t.Helper()
	n := &fakeNode{t: t, erased: func(string) bool { return false }, before: func(*http.Request) bool { return true }}
	var err error
	if n.client, err = client.New([]string{"http://127.0.0.1"}, client.WithHTTPClient(&http.Client{Transport: n})); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.client.Close() })
	return n
}

// RoundTrip answers a request without any connection.
func (n *fakeNode) RoundTrip(r *http.Request) (*http.Response, error) {
	n.requests = append(n.requests, r.URL.Path)
	var answer any = v1.Problem{Status: http.StatusUnauthorized, Code: "unauthorized", Detail: "the key has expired"}
	if n.before(r) {
		answer = n.answer(r)
	}
	w := httptest.NewRecorder()
	if problem, failed := answer.(v1.Problem); failed {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(problem.Status)
	}
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

func (n *fakeNode) answer(r *http.Request) any {
	query := r.URL.Query()
	switch r.URL.Path {
	case "/v1/imports":
		return map[string]any{"positions": true}
	case "/v1/query":
		found := n.query(query.Get("subject"), query.Get("predicate"), query.Get("source_hash"), !query.Has("aliases"))
		for _, a := range slices.Backward(n.withdrawn) {
			if strings.Contains(query.Get("include"), "superseded") && selects(query.Get("subject"), a.Subject) &&
				selects(query.Get("predicate"), a.Predicate) && selects(query.Get("source_hash"), a.SourceHash.String()) {
				found = append(found, a)
			}
		}
		return v1.QueryResponse{Assertions: found}
	case "/v1/concepts/aliases":
		page, next := pageOf(n.stored, r)
		return v1.AliasesResponse{Aliases: page, NextCursor: next}
	case "/v1/concepts/aliases/batch":
		aliases := bodyOf[[]assertion.Alias](n.t, r)
		n.write(aliases...)
		return map[string]any{"results": slices.Repeat([]any{map[string]any{"status": v1.StatusCreated}}, len(aliases))}
	case "/v1/decisions/history":
		found := slices.DeleteFunc(slices.Clone(n.decisions), func(d v1.PastDecision) bool { return !selects(query.Get("subject"), d.Subject) })
		slices.Reverse(found)
		page, next := pageOf(found, r)
		return v1.DecisionHistoryResponse{Decisions: page, NextCursor: next}
	case "/v1/decisions/batch":
		return n.settle(bodyOf[assertion.Settlements](n.t, r))
	case "/v1/blocks/check":
		var answer v1.BlockCheckResponse
		for i, claim := range bodyOf[v1.BlockCheckRequest](n.t, r).Claims {
			if n.erased(claim.Subject) || claim.Hash != nil && n.erased(claim.Hash.String()) {
				answer.Blocked = append(answer.Blocked, v1.Blocked{Claim: i})
			}
		}
		return answer
	}
	name := strings.TrimPrefix(r.URL.Path, "/v1/concepts/")
	names, aliases := n.entity(name)
	if len(aliases) == 0 {
		return v1.Problem{Status: http.StatusNotFound, Code: v1.CodeNotFound}
	}
	return v1.ConceptResponse{Names: names, Canonical: aliases[0].Canonical, Aliases: aliases}
}

func bodyOf[T any](t *testing.T, r *http.Request) (body T) {
	t.Helper()
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		t.Error(err)
	}
	return body
}

func pageOf[T any](all []T, r *http.Request) (page []T, next string) {
	from, _ := strconv.Atoi(r.URL.Query().Get("cursor"))
	if len(all) > from+v1.MaxLimit {
		return all[from:][:v1.MaxLimit], strconv.Itoa(from + v1.MaxLimit)
	}
	return all[from:], ""
}

func selects(pattern, subject string) bool {
	prefix, isPattern := strings.CutSuffix(pattern, "*")
	return pattern == "" || subject == pattern || isPattern && strings.HasPrefix(subject, prefix)
}

// entity returns all names and aliases that are connected with a name.
func (n *fakeNode) entity(name string) (names []string, aliases []v1.Alias) {
	names = []string{name}
	for i := 0; i < len(names); i++ {
		for _, a := range n.stored {
			if (a.Name == names[i] || a.Canonical == names[i]) && !slices.Contains(aliases, a) {
				aliases, names = append(aliases, a), append(names, a.Name, a.Canonical)
			}
		}
	}
	return names, aliases
}

func (n *fakeNode) query(subject, predicate, source string, followAliases bool) (found []v1.Assertion) {
	var names []string
	if followAliases {
		names, _ = n.entity(subject)
	}
	for _, a := range slices.Backward(n.claims) {
		if (selects(subject, a.Subject) || slices.Contains(names, a.Subject)) && selects(predicate, a.Predicate) && selects(source, a.SourceHash.String()) {
			found = append(found, a)
		}
	}
	return found
}

func (n *fakeNode) settle(s assertion.Settlements) (answer v1.DecidedResponse) {
	n.index++
	for _, d := range s.Decisions {
		last, status := uint64(0), v1.StatusRefused
		for _, past := range n.decisions {
			if past.Subject == d.Subject {
				last = past.LogIndex
			}
		}
		if last == d.LastDecision {
			status = v1.StatusCreated
			n.decisions = append(n.decisions, v1.PastDecision{Subject: d.Subject, Value: d.Value, Denied: d.Denied, By: s.By, Reason: s.Reason, LogIndex: n.index})
		}
		answer.Results = append(answer.Results, v1.DecisionResult{Status: status})
	}
	return answer
}

// decide stores an answer without changing any row, as a reviewer who is interrupted would.
func (n *fakeNode) decide(a, b string, same bool) {
	n.index++
	n.decisions = append(n.decisions, v1.PastDecision{Subject: assertion.PairSubject(a, b), Value: new(assertion.Reference(b)), Denied: !same, LogIndex: n.index})
}

func (n *fakeNode) state(source, subject, predicate string, value assertion.ObjectValue, metadata []byte) {
	n.index++
	n.claims = append(n.claims, v1.Assertion{
		SourceHash: client.SourceHash(source), Subject: subject, Predicate: predicate, Object: value, SourceMetadata: metadata, LogIndex: n.index})
}

func (n *fakeNode) withdraw(source string) {
	for _, a := range n.claims {
		if a.SourceHash == client.SourceHash(source) {
			a.Superseded = true
			n.withdrawn = append(n.withdrawn, a)
		}
	}
	n.claims = slices.DeleteFunc(n.claims, func(a v1.Assertion) bool { return a.SourceHash == client.SourceHash(source) })
}

func (n *fakeNode) propose(source string, d doubt) {
	metadata, _ := json.Marshal(d)
	n.state(source, assertion.PairSubject(d.first, d.second), assertion.PairPredicate, assertion.Reference(d.second), metadata)
}

// fill gives the node rows that are written as in history.plan, with a note for each record.
func (n *fakeNode) fill(rows string) (keys map[string]string) {
	_, keys = n.arrange(rows)
	for name := range strings.FieldsSeq(strings.ReplaceAll(rows, ",", " ")) {
		n.state("notes", name, assertion.RecordPredicate, assertion.Text("1 0 r v -"), nil)
	}
	return keys
}

// rows writes the records of each row, as history.plan reads them.
func (n *fakeNode) rows() string {
	keys, byKey := newLayout(n.stored).keys, map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		if len(n.query(name, assertion.RecordPredicate, "", false)) > 0 {
			byKey[keys[name]] = append(byKey[keys[name]], name)
		}
	}
	var rows []string
	for _, records := range byKey {
		rows = append(rows, strings.Join(records, " "))
	}
	slices.Sort(rows)
	return strings.Join(rows, ", ")
}

func (n *fakeNode) keyOf(name string) string { return newLayout(n.stored).keys[name] }

// count is the number of requests since the last call, by path. Those for single entities are counted together.
func (n *fakeNode) count() map[string]int {
	counts := map[string]int{}
	for _, path := range n.requests {
		if strings.Contains(path, ":") {
			path = "/v1/concepts/NAME"
		}
		counts[path]++
	}
	n.requests = nil
	return counts
}

// tryLoad compares the files of the sources a, b and so on, and publishes the outcome. A file is CSV with
// "|" between its lines, and has ids if its first column is called "id".
func (n *fakeNode) tryLoad(spec Spec, o Options, contents ...string) (*Report, error) {
	ctx, sources := n.t.Context(), []string{"a", "b", "c"}[:len(contents)]
	m, err := New(spec, sources)
	if err != nil {
		return nil, err
	}
	files := make([]File, len(sources))
	for i, content := range contents {
		if files[i], err = n.open(m, sources[i], content); err != nil {
			return nil, err
		}
		files[i].Position = i
	}
	o.Node = n.client
	if o.Basis == nil {
		o.Basis = &basis.ClusterLookup{Descriptions: n.predicates}
	}
	o.Transaction = importer.Begin(n.client, nil)
	o.Transaction.Owned = map[assertion.Hash]bool{}
	for _, name := range sources {
		o.Transaction.Owned[client.SourceHash(assertion.MatchesOf+name)] = !o.TakeOver
	}
	if err := m.Begin(ctx, o); err != nil {
		return nil, err
	}
	report, expected, err := m.Compare(ctx, files, slices.Clone(n.stored), EqualNames{"": {"Deutschland": "Germany"}, "club": n.clubs})
	if err != nil {
		return nil, err
	}
	if err := n.publish(m, files); err != nil {
		return nil, err
	}
	same(n.t, "the aliases that Compare expects", aliasesOf(expected), aliasesOf(n.stored))
	return report, m.Finish(ctx)
}

func (n *fakeNode) load(spec Spec, contents ...string) *Report {
	n.t.Helper()
	report, err := n.tryLoad(spec, Options{}, contents...)
	if err != nil {
		n.t.Fatal(err)
	}
	return report
}

func (n *fakeNode) open(m *Matching, source, content string) (File, error) {
	header, _, _ := strings.Cut(content, "|")
	columns, hasIDs := strings.CutPrefix(header, "id,")
	how := mapping.Mapping{Source: source, ValueColumns: strings.Split(columns, ","), Timestamp: "2024-01-01"}
	if hasIDs {
		how.SubjectColumn = "id"
	}
	if err := m.Name(&how); err != nil {
		return File{}, err
	}
	content = strings.ReplaceAll(content, "|", "\n")
	file, err := table.Unpack(n.t.Context(), io.NewSectionReader(strings.NewReader(content), 0, int64(len(content))), "t.csv", "", table.Resources{})
	if err != nil {
		return File{}, err
	}
	in, plan := mapping.Input{File: file}, new(mapping.Plan)
	replan := func() error {
		next, err := in.Plan(n.t.Context(), how, "")
		if err == nil {
			*plan = *next
		}
		return err
	}
	return File{Source: source, Plan: plan, Replan: replan}, replan()
}

// publish stands in for the editions of a load.
func (n *fakeNode) publish(m *Matching, files []File) error {
	for _, file := range files {
		n.withdraw(file.Source)
		err := file.Plan.Each(n.t.Context(), func(row mapping.MappedRow) error {
			for _, u := range row.Claims {
				if !n.erased(u.Claim.Subject) {
					n.state(file.Source, u.Claim.Subject, u.Claim.Predicate, u.Claim.Object, nil)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
		if s := m.sources[file.Source]; m.due(s) {
			n.withdraw(assertion.MatchesOf + s.name)
			for name, note := range s.wanted.notes {
				var claim assertion.Assertion
				addLabel(&claim, note.label)
				n.state(assertion.MatchesOf+s.name, name, assertion.RecordPredicate, assertion.Text(note.String()), claim.SourceMetadata)
			}
			for _, d := range s.wanted.doubts {
				n.propose(assertion.MatchesOf+s.name, d)
			}
		}
	}
	return m.report.store(n.t.Context(), n.client)
}

func aliasesOf(stored []v1.Alias) (aliases []string) {
	for _, a := range stored {
		aliases = append(aliases, a.Name+" → "+a.Canonical)
	}
	slices.Sort(aliases)
	return aliases
}

// message is the text of an error, or empty if there is none.
func message(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// same compares two values, and takes an empty list for a missing one.
func same[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(Changes{})); diff != "" {
		t.Errorf("%.100s (-want +got):\n%.2000s", what, diff)
	}
}

// failsAtEveryRequest makes each request of an operation fail in turn, on a node that prepare has filled.
// The operation must report that, and complete its work when it is repeated.
func failsAtEveryRequest(t *testing.T, prepare func(*fakeNode), operation func(*fakeNode) error, want string) {
	t.Helper()
	for failing := 1; ; failing++ {
		n := newFakeNode(t)
		prepare(n)
		n.requests = nil
		n.before = func(*http.Request) bool { return len(n.requests) != failing }
		err := operation(n)
		if len(n.requests) < failing {
			same(t, "without a failure", n.rows()+message(err), want)
			return
		}
		if !strings.Contains(message(err), "the key has expired") {
			t.Errorf("request %d, to %s, fails, but the operation gives %v", failing, n.requests[failing-1], err)
		}
		err = operation(n)
		same(t, "after a failure of "+n.requests[failing-1], n.rows()+message(err), want)
	}
}
