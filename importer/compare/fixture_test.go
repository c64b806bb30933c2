package compare

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"pgregory.net/rapid"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/display"
)

var (
	ownKey, oldKey, otherKey = assertion.AgentID{1}, assertion.AgentID{2}, assertion.AgentID{3}
	atlas                    = client.SourceHash("atlas")
)

// now is the time of every comparison.
const now = 5000

// cluster is a Reader in memory, on which comparisons can be carried out.
type cluster struct {
	t     rapid.TB
	index uint64
	// claims are those that count, and imports are newest first.
	claims       []v1.Assertion
	imports      []v1.Import
	descriptions map[string]*assertion.Schema
	// keys are one signer's keys, from the first to the last.
	keys []assertion.AgentID
	// blocked says why a value is blocked.
	blocked map[string]string
	// changed is what SourceUnchanged denies.
	changed bool
	// requests counts the calls by method, and failing names a method that fails.
	requests map[string]int
	failing  string
}

func newCluster(t rapid.TB) *cluster {
	return &cluster{t: t, descriptions: map[string]*assertion.Schema{}, requests: map[string]int{}}
}

func (c *cluster) called(method string) error {
	c.requests[method]++
	if method == c.failing {
		return fmt.Errorf("%s has failed", method)
	}
	return nil
}

// pageOf returns the page of a list that a cursor names, and the next cursor.
func pageOf[T any](all []T, cursor string, limit int) ([]T, string) {
	from, _ := strconv.Atoi(cursor)
	if from+limit >= len(all) {
		return all[from:], ""
	}
	return all[from : from+limit], strconv.Itoa(from + limit)
}

func (c *cluster) Imports(_ context.Context, source *assertion.Hash, cursor string, limit int) (*v1.ImportsResponse, error) {
	all := slices.DeleteFunc(slices.Clone(c.imports), func(made v1.Import) bool { return made.Sources[0].SourceHash != *source })
	out := new(v1.ImportsResponse)
	for _, made := range slices.Backward(all) {
		if edition := made.Sources[0].Edition; edition != nil && made.State != v1.ImportUndone {
			out.Edition = edition.Hash
		}
	}
	out.Imports, out.NextCursor = pageOf(all, cursor, limit)
	return out, c.called("Imports")
}

func (c *cluster) Query(_ context.Context, q client.Query) (*v1.QueryResponse, error) {
	all := slices.DeleteFunc(slices.Clone(c.claims), func(a v1.Assertion) bool {
		signer := a.Signatures[0].AgentID
		byAgent := q.Agent == nil || signer == *q.Agent || slices.Contains(c.keys, signer) && slices.Contains(c.keys, *q.Agent)
		return a.SourceHash != *q.Source || !byAgent || q.Subject != "" && a.Subject != q.Subject
	})
	out := new(v1.QueryResponse)
	out.Assertions, out.NextCursor = pageOf(all, q.Cursor, q.Limit)
	return out, c.called("Query")
}

func (c *cluster) SigningKeys(_ context.Context, agent *assertion.AgentID, _ client.Consistency) (keys []v1.SigningKey, _ error) {
	for _, key := range c.keys {
		if slices.Contains(c.keys, *agent) {
			keys = append(keys, v1.SigningKey{AgentID: key})
		}
	}
	return keys, c.called("SigningKeys")
}

func (c *cluster) CheckBlocks(_ context.Context, r v1.BlockCheckRequest) (*v1.BlockCheckResponse, error) {
	out := &v1.BlockCheckResponse{None: c.blocked == nil}
	c.requests["checked claims"] += len(r.Claims)
	for i, claim := range r.Claims {
		if claim.Object == nil {
			continue
		}
		why := c.blocked[display.Value(*claim.Object)]
		if claim.Hash != nil {
			why = cmp.Or(why, c.blocked[claim.Hash.String()])
		}
		if why != "" {
			out.Blocked = append(out.Blocked, v1.Blocked{Claim: i, Why: why})
		}
	}
	return out, c.called("CheckBlocks")
}

func (c *cluster) SourceUnchanged(context.Context, assertion.Hash, uint64) (bool, error) {
	err := c.called("SourceUnchanged")
	return !c.changed && err == nil, err
}

func (c *cluster) Description(_ context.Context, predicate string) (*assertion.Schema, error) {
	return c.descriptions[predicate], c.called("Description")
}

func (c *cluster) Preferred(_ context.Context, predicate string) ([]assertion.Hash, error) {
	return c.descriptions[predicate].Preferred(), c.called("Preferred")
}

// store adds a claim, unless it is there already. The claims are kept newest first.
func (c *cluster) store(claim assertion.Assertion, by assertion.AgentID) {
	hash := claim.ContentHash()
	c.claims = slices.DeleteFunc(c.claims, func(a v1.Assertion) bool { return a.Hash == hash && a.Signatures[0].AgentID != by })
	if slices.ContainsFunc(c.claims, func(a v1.Assertion) bool { return a.Hash == hash }) {
		return
	}
	c.index++
	claim.Signatures = []assertion.Signature{{AgentID: by, Version: assertion.SignatureV2}}
	stored := assertion.Claim{Assertion: claim, Hash: hash, SignatureCommits: make([]assertion.Commit, 1)}
	stored.Commit.Index = c.index
	at := slices.IndexFunc(c.claims, func(a v1.Assertion) bool { return a.Timestamp <= claim.Timestamp })
	if at < 0 {
		at = len(c.claims)
	}
	c.claims = slices.Insert(c.claims, at, v1.FromClaim(&stored))
}

// byHand stores a claim of the source atlas outside any import.
func (c *cluster) byHand(subject, value string, by assertion.AgentID) {
	c.store(assertion.Assertion{Subject: subject, Predicate: "v", Object: assertion.Text(value), SourceHash: atlas, Timestamp: 7}, by)
}

// record adds an import of a source. Without a date it is a plain one.
func (c *cluster) record(source assertion.Hash, by assertion.AgentID, date, position uint64) *v1.Import {
	c.index++
	id := assertion.Hash{byte(c.index), byte(c.index >> 8), 1}
	made := v1.Import{ID: id, State: v1.ImportComplete, Sources: []v1.ImportSource{{SourceHash: source, AgentID: by}}}
	if date != 0 {
		made.Sources[0].Edition = &v1.ImportStep{Hash: assertion.Hash{byte(c.index), byte(c.index >> 8), 2}, Commit: v1.Commit{LogIndex: c.index},
			ImportStep: assertion.ImportStep{Import: id, AgentID: by, Timestamp: date, Position: position}}
	}
	c.imports = slices.Insert(c.imports, 0, made)
	return &c.imports[0]
}

// apply carries a comparison out, as package importer and a node do together.
func (c *cluster) apply(r Request, result *Comparison) (edited map[string]MemoSource) {
	c.t.Helper()
	agent, _ := r.AgentFor(context.Background(), "")
	by, sent := *cmp.Or(agent, &ownKey), 0
	err := r.Plan.EachFiltered(context.Background(), result.Keep, func(row mapping.MappedRow) error {
		for _, u := range row.Claims {
			c.store(*u.Claim, by)
			sent++
		}
		return nil
	})
	if err != nil || sent != result.NewClaims {
		c.t.Fatalf("%d claims are selected and %d are counted: %v", sent, result.NewClaims, err)
	}
	edited = map[string]MemoSource{}
	for _, s := range result.Sources {
		if s.NeedsEdition {
			c.claims = slices.DeleteFunc(c.claims, func(a v1.Assertion) bool { return slices.Contains(s.Withdraw, a.Hash) })
			edited[s.Name] = MemoSource{Agent: by, Import: c.record(s.Hash, by, s.Date, s.Position).ID}
		}
	}
	return edited
}

// file is a table in CSV with the mapping by which it is read.
type file struct {
	content string
	mapping mapping.Mapping
	// modified is the file's own time, which counts if the mapping gives none.
	modified   int64
	downloaded bool
}

// rows makes a file of the source atlas with the columns id and v, from rows such as "a,1 b,2".
func rows(text string, date int) file {
	content := "id,v\n"
	for row := range strings.FieldsSeq(text) {
		content += row + "\n"
	}
	return file{content: content, mapping: mapping.Mapping{
		SubjectColumn: "id", ValueColumns: []string{"v"}, Source: "atlas", Confidence: 1, Timestamp: time.Unix(int64(date), 0).UTC().Format(time.RFC3339),
		File: table.Options{Format: table.CSV, Separator: "comma", HeaderRow: 1},
	}}
}

// numbered returns rows of the subjects s0000, s0001 and so on, all with one value.
func numbered(from, to int, value string) string {
	var text strings.Builder
	for i := from; i < to; i++ {
		fmt.Fprintf(&text, " s%04d,%s ", i, value)
	}
	return text.String()
}

// request reads a file for an importer with the key ownKey. The changes are applied to the request.
func (c *cluster) request(f file, changes ...func(*Request)) Request {
	c.t.Helper()
	ctx := context.Background()
	content, err := table.Unpack(ctx, io.NewSectionReader(strings.NewReader(f.content), 0, int64(len(f.content))), "file.csv", "", table.Resources{})
	if err != nil {
		c.t.Fatal(err)
	}
	content.Downloaded = f.downloaded
	f.mapping.KeepLast = !f.mapping.RowsAsList
	in := mapping.Input{File: content, Modified: time.Unix(f.modified, 0)}
	plan, err := in.Plan(ctx, f.mapping, "")
	if err != nil {
		c.t.Fatal(err)
	}
	r := Request{Plan: plan, Index: c.index, Now: now, AgentFor: func(context.Context, string) (*assertion.AgentID, error) { return &ownKey, nil }}
	r.Rows = func(ctx context.Context, visit func(*mapping.MappedRow)) error {
		return plan.Each(ctx, func(row mapping.MappedRow) error { visit(&row); return c.called("Rows") })
	}
	for _, change := range changes {
		change(&r)
	}
	return r
}

func signedBy(agent *assertion.AgentID) func(*Request) {
	return func(r *Request) {
		r.AgentFor = func(context.Context, string) (*assertion.AgentID, error) { return agent, nil }
	}
}

func takingOver(r *Request) { r.TakeOver = true }

func (c *cluster) compareRequest(r Request) *Comparison {
	c.t.Helper()
	clear(c.requests)
	result, err := Compare(context.Background(), r, c)
	if err != nil {
		c.t.Fatal(err)
	}
	return result
}

func (c *cluster) compare(f file, changes ...func(*Request)) *Comparison {
	c.t.Helper()
	return c.compareRequest(c.request(f, changes...))
}

// edition compares a file and carries that out, whatever consents it needs.
func (c *cluster) edition(f file, changes ...func(*Request)) *Comparison {
	c.t.Helper()
	r := c.request(f, changes...)
	result := c.compareRequest(r)
	c.apply(r, result)
	return result
}

// expect checks the claims that count, which are written as "subject=value@date" in sorted order.
func (c *cluster) expect(want string) {
	c.t.Helper()
	var got []string
	for _, a := range c.claims {
		got = append(got, fmt.Sprintf("%s=%s@%d", a.Subject, display.Value(a.Object), a.Timestamp))
	}
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		c.t.Errorf("the cluster has %v, want %s", got, want)
	}
}

// counts writes the counts of a report that are not zero.
func counts(r Report) string {
	var parts []string
	for _, count := range []struct {
		name string
		n    int
	}{{"editions", r.Editions}, {"moved", r.Moved}, {"joined", r.Joined}, {"remembered", r.Remembered}, {"added", r.Added}, {"changed", r.Changed}, {"removed", r.Removed}, {"unchanged", r.Unchanged}, {"kept", r.Kept}} {
		if count.n != 0 {
			parts = append(parts, fmt.Sprint(count.name, "=", count.n))
		}
	}
	return strings.Join(parts, " ")
}

func expectCounts(t rapid.TB, got *Comparison, want string) {
	t.Helper()
	if counts(got.Report) != want {
		t.Errorf("the report has %q, want %q", counts(got.Report), want)
	}
}
