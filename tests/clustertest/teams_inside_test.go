package clustertest

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// inside checks what a team is told of its own data.
func (s *teams) inside(t *testing.T) {
	ctx, db := t.Context(), s.sales.db
	answer, err := db.Answer(ctx, client.Query{Subject: "sales/contract", Predicate: "price"})
	s.must(nil, err)
	if answer.Values != 2 {
		t.Errorf("by the alias inside the prefix, and not the one that leaves it, there are 2 values, not %d", answer.Values)
	}
	disputes, err := db.Conflicts(ctx, client.Query{})
	s.must(nil, err)
	var disputed []string
	for _, q := range disputes.Questions {
		disputed = append(disputed, q.Subject)
	}
	slices.Sort(disputed)
	if !slices.Equal(disputed, []string{"sales/deal", "sales/otter"}) || disputes.Total != 2 {
		t.Errorf("the %d disputes of sales are on %q", disputes.Total, disputed)
	}
	owner, err := db.Answer(ctx, client.Query{Subject: "sales/deal", Predicate: "owner", Receipt: true})
	s.must(nil, err)
	s.must(receipt.Verify(owner.Receipt))

	names, err := db.NamedAgents(ctx, client.Consistency{})
	if err != nil || len(names.ByID) != 1 || names.ByID[claimtest.Agent(s.sales.signer)] != "otter bot" {
		t.Errorf("the agents of sales are %v: %v", names.ByID, err)
	}
	stranger, err := db.AdmissionStatus(ctx, claimtest.Agent(s.legal.signer))
	if err != nil || stranger.Assertions != 0 {
		t.Errorf("sales is told of legal's agent: %+v, %v", stranger, err)
	}
	imports, err := db.Imports(ctx, nil, "", 10)
	if err != nil || len(imports.Imports) != 1 || imports.Imports[0].File != "otter.csv" {
		t.Errorf("the imports of sales are %+v: %v", imports, err)
	}
	held, err := as(t, s.sales.reviewer, s.node).Quarantine(ctx, assertion.ReviewPending, "", 1)
	if err != nil || held.Pending != 1 || len(held.Claims) != 1 || held.NextCursor != "" {
		t.Errorf("the quarantine of sales is %+v: %v", held, err)
	}

	// Small pages of the feed pass over legal's events, and add up to one large page.
	whole, err := db.Feed(ctx, "0", v1.MaxLimit, client.Consistency{})
	s.must(nil, err)
	kinds, after := map[string]bool{}, "0"
	for _, want := range whole.Events {
		page, err := db.Feed(ctx, after, 1, client.Consistency{})
		if err != nil || len(page.Events) != 1 || page.Events[0].Position != want.Position {
			t.Fatalf("after %s the feed has %+v, want the event at %s: %v", after, page, want.Position, err)
		}
		kinds[want.Kind], after = true, page.Next
	}
	for _, kind := range []string{"assertion", "vote", "epoch", "source", "source_status", "alias", "settlement", "predicate", "import_step"} {
		if !kinds[kind] {
			t.Errorf("the feed of sales has no %s", kind)
		}
	}

	// A step with claims of sales cannot join legal's unfinished import.
	step := assertion.ImportStep{Import: s.legal.imported, Source: s.sales.source, Action: assertion.ImportAdded,
		Hashes: []assertion.Hash{s.sales.claim}, Timestamp: uint64(time.Now().Unix())}
	step.Sign(claimtest.Key(s.sales.signer))
	if _, err := db.RecordImport(ctx, []assertion.ImportStep{step}, false); code(t, err) != v1.CodeOutOfScope {
		t.Errorf("adding to legal's import: %v", err)
	}
}

// sources checks whose description of a source each key reads.
func (s *teams) sources(t *testing.T) {
	ctx, terms := t.Context(), client.SourceHash("more about the zebra")
	reads := func(who string, db *client.Client, source assertion.Hash, want string) {
		t.Helper()
		got, err := db.Source(ctx, source, client.Query{})
		s.must(nil, err)
		if got.Registration != nil && db != s.root {
			t.Errorf("%s is told when a source was first cited or described", who)
		}
		if text := got.URI + "|" + got.Title + "|" + got.Content; text != want {
			t.Errorf("%s reads %q, want %q", who, text, want)
		}
	}
	reads("legal, which cited it first,", s.legal.db, client.SourceHash(sharedPage), sharedPage+"|The zebra takeover|")
	reads("sales", s.sales.db, client.SourceHash(sharedPage), sharedPage+"||")

	// Describing another team's source replaces neither that team's title nor the stored text, and reveals neither.
	s.must(s.legal.db.RegisterSource(ctx, &assertion.Source{Hash: terms, Title: "zebra terms", Content: "more about the zebra"}))
	s.must(s.sales.db.RegisterSource(ctx, &assertion.Source{Hash: terms, Title: "Some terms"}))
	reads("sales", s.sales.db, terms, "|Some terms|")
	reads("legal", s.legal.db, terms, "|zebra terms|more about the zebra")
	reads("an administrator", s.root, terms, "|Some terms|more about the zebra")
	if !strings.Contains(s.exported(""), "more about the zebra") {
		t.Error("the stored text is not exported")
	}
}

func (s *teams) exported(subject string) string {
	s.t.Helper()
	stream, err := s.root.Export(s.t.Context(), client.ExportQuery{Subject: subject})
	s.must(nil, err)
	defer stream.Close()
	var file bytes.Buffer
	s.must(io.Copy(&file, stream))
	return file.String()
}

// leaving exports the prefix of sales, and erases that of legal.
func (s *teams) leaving(t *testing.T) {
	s.state(s.sales, 0, modest("sales/order", "next", assertion.Text("it waits for a review by legal/deal")).Source("otter memo", assertion.Expert))
	const page = "https://wiki.example/43"
	for _, m := range []*team{s.legal, s.sales} {
		s.state(m, 0, modest(m.prefix+"deal", "link", assertion.Number(1)).Source(page, assertion.Expert))
	}
	s.must(s.root.RegisterSource(t.Context(), &assertion.Source{Hash: client.SourceHash(page), URI: page, Title: "The zebra takeover, part 2"}))
	records := func() string {
		lines := strings.Split(strings.TrimSpace(s.exported("sales/*")), "\n")
		return strings.Join(lines[1:len(lines)-1], "\n")
	}
	before := records()
	if told := found(strings.ReplaceAll(before, "review by legal", ""), s.legal.secrets()); len(told) > 0 {
		t.Errorf("the export of sales has %q:\n%s", told, before)
	}
	for _, own := range []string{"after the otter", "what the otter costs", "all about the otter", "otter.csv", "review by legal"} {
		if !strings.Contains(before, own) {
			t.Errorf("the export of sales lacks %q", own)
		}
	}

	erased, err := s.root.Erase(t.Context(), v1.EraseRequest{Subjects: []string{"legal/*"}, Reason: "the team has left"})
	if err != nil || erased.Mentions != 0 || len(erased.Affected) != 0 {
		t.Fatalf("erasing legal: %+v, %v", erased, err)
	}
	after := records()
	for line := range strings.SplitSeq(before, "\n") {
		if !strings.Contains(after, line) && !strings.Contains(line, `"kind":"source_status"`) && !strings.Contains(line, page) { // legal's texts there read as erased now
			t.Errorf("sales has lost %s", line)
		}
	}
	if strings.Contains(after, "zebra") || !strings.Contains(after, page) {
		t.Errorf("the source that legal cited first must keep its name and nothing else:\n%s", after)
	}
	everything := s.exported("")
	for _, text := range []string{`"subject":"legal/`, "legal/zebra", "zebra memo", "zebra terms", "about the zebra", "zebra takeover", "after the zebra", "zebra.csv", "zebra says so"} {
		if strings.Contains(everything, text) {
			t.Errorf("%q is still there", text)
		}
	}
}
