package importer

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// user imports files with the columns id and v into a fakeNode.
type user struct {
	*fakeNode
	dir     string
	keyring *client.Keyring
	mapping mapping.Mapping
	// header is the first line of each file.
	header   string
	options  Options
	warnings []string
	refusals []string
}

func newUser(t *testing.T) *user {
	t.Helper()
	return newFakeNode(t).newUser()
}

func (n *fakeNode) newUser() *user {
	u := &user{fakeNode: n, dir: n.TempDir(), header: "id,v"}
	u.keyring = must(client.OpenKeyring(u.dir))
	u.mapping = mapping.Mapping{SubjectColumn: "id", ValueColumns: []string{"v"}, Source: "atlas", Confidence: 1, Timestamp: "2020-01-01"}
	u.options = Options{BatchSize: 100, Workers: 1, Node: n.client, Speller: n.client, Edition: new(compare.Options),
		Warned:  func(note string) { u.warnings = append(u.warnings, note) },
		Refused: func(r mapping.Refusal) error { u.refusals = append(u.refusals, r.String()); return nil }}
	return u
}

// plan reads rows such as "a,1 b,2", and forgets the earlier requests and warnings.
func (u *user) plan(rows string) *mapping.Plan {
	u.forgetRequests()
	u.warnings, u.refusals = nil, nil
	text := u.header + "\n" + strings.Join(strings.Fields(rows), "\n") + "\n"
	file := must(table.Unpack(u.Context(), io.NewSectionReader(strings.NewReader(text), 0, int64(len(text))), "rows.csv", "", table.Resources{}))
	in := &mapping.Input{File: file, Path: "some/rows.csv", Modified: time.Unix(1000, 0)}
	if u.options.Edition == nil {
		return must(in.Plan(u.Context(), u.mapping, u.dir))
	}
	in.Basis = &basis.ClusterLookup{Node: u.client, Adopt: u.options.Adopt}
	in.Basis.CacheReadsOf(u.mapping.FixedSource())
	return must(PlanEdition(u.Context(), in, u.mapping, u.dir))
}

func (u *user) try(rows string) (Summary, error) {
	return Run(u.Context(), u.plan(rows), u.keyring, u.client, u.options)
}

func (u *user) run(rows string) Summary {
	u.Helper()
	summary, err := u.try(rows)
	if err != nil {
		u.Fatal(err)
	}
	return summary
}

func (u *user) agent() assertion.AgentID {
	return assertion.AgentOf(must(u.keyring.Key(u.mapping.Source)))
}

func (u *user) expectError(err, kind error, text string) {
	u.Helper()
	if err == nil || kind != nil && !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		u.Errorf("got the error %v, want %v with %q", err, kind, text)
	}
}

func (u *user) expectWarnings(want ...string) {
	u.Helper()
	if !slices.EqualFunc(u.warnings, want, strings.Contains) {
		u.Errorf("the warnings are %q, want %q", u.warnings, want)
	}
}

// numbered returns some rows that all have the value x.
func numbered(n int) string {
	var rows strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, "s%d,x ", i)
	}
	return rows.String()
}

func TestAnEditionIsStagedAndPublished(t *testing.T) {
	u := newUser(t)
	u.mapping.ObjectType, u.mapping.DefaultConfidence = "auto", true
	first := u.run("a,1 b,2 c,3 e,")
	u.expectReads("predicates imports spellings query blocks/check")
	u.expectWrites("staged claims a=1 b=2 c=3", "staged steps added:3 settings edition:0!", "publish on 1")
	want := Summary{Rows: 4, Nulls: 1, Claims: 3, Created: 3, Staged: true, Import: &u.steps[0].Import,
		Edition: &EditionReport{Report: compare.Report{Editions: 1, Date: 1577836800, First: true, Added: 3, Changes: []compare.Change{}}}}
	if diff := cmp.Diff(want, first); diff != "" {
		t.Error(diff)
	}

	u.options.Edition.Position, u.mapping.Timestamp = 4, "2020-01-02"
	u.diffs = []v1.DiffResponse{{Questions: []v1.QuestionDiff{{Subject: "b"}}}}
	next := u.run("a,1 b,20 d,4 f,5")
	u.expectReads("predicates imports query blocks/check diff")
	u.expectWrites("staged claims b=20 d=4 f=5", "staged steps added:3 gone:2 settings edition:1!", "publish on 1")
	u.expectClaims("a=1 b=20 d=4 f=5")
	if next.Claims != 4 || next.Exists != 1 || next.Created != 3 || next.Edition.Answers.Count != 1 || next.Edition.Answers.Import != *next.Import {
		t.Errorf("the next edition did %+v", next)
	}
	step := u.steps[len(u.steps)-1]
	if got := fmt.Sprint(step.File, " ", step.Timestamp, step.Position, step.Added, step.Changed, step.Removed, step.KeepsDates); got != "rows.csv 1577923200 4 2 1 1 false" {
		t.Errorf("the edition has %s", got)
	}
	if added, gone := u.steps[len(u.steps)-4], u.steps[len(u.steps)-3]; added.Timestamp != step.Timestamp || gone.Timestamp <= step.Timestamp {
		t.Errorf("the claims were added at %d and withdrawn at %d", added.Timestamp, gone.Timestamp)
	}
}

func TestAnUnchangedFileIsNeitherReadNorCompared(t *testing.T) {
	u := newUser(t)
	u.run("a,1 b,2")
	for range 2 {
		plan := u.plan("a,1 b,2")
		got := must(Run(t.Context(), plan, u.keyring, u.client, u.options))
		u.expectReads("predicates imports imports")
		u.expectWrites()
		want := Summary{Rows: 2, Claims: 2, Exists: 2, Staged: true, Edition: &EditionReport{Report: compare.Report{Unchanged: 2, Changes: []compare.Change{}}}}
		if diff := cmp.Diff(want, got); diff != "" || !plan.Unread() {
			t.Errorf("unread is %v: %s", plan.Unread(), diff)
		}
	}

	// Another description has the file read again, but not compared, and then not read either.
	u.descriptions = map[string]*assertion.Schema{"v": {Name: "v", Values: assertion.ValuesOne, Type: assertion.TypeText}}
	for _, unread := range []bool{false, true} {
		plan := u.plan("a,1 b,2")
		must(Run(t.Context(), plan, u.keyring, u.client, u.options))
		if plan.Unread() != unread || slices.Contains(u.reads, "blocks/check") {
			t.Errorf("unread is %v, after the reads %v", plan.Unread(), u.reads)
		}
	}

	// Without its memo the file is compared once more.
	if err := os.RemoveAll(filepath.Join(u.dir, "import-memos")); err != nil {
		t.Fatal(err)
	}
	for _, compared := range []bool{true, false} {
		u.run("a,1 b,2")
		u.expectWrites()
		if slices.Contains(u.reads, "query") != compared {
			t.Errorf("the reads are %v", u.reads)
		}
	}
}

func TestAMemoHoldsOnlyWhileTheClusterHasTheFile(t *testing.T) {
	u := newUser(t)
	u.run("a,1 b,2")
	byHand := must(client.NewClaim("z", "v", assertion.Text("9")).Source("atlas", assertion.Expert).Sign(must(u.keyring.Key("atlas"))))
	must(u.client.AssertBatch(t.Context(), []*assertion.Assertion{byHand}))
	u.run("a,1 b,2")
	u.expectWrites("staged steps gone:1 settings edition:1!", "publish on 1")

	other := newUser(t)
	other.dir, other.keyring, other.steps, other.index = u.dir, u.keyring, u.steps, u.index
	other.run("a,1 b,2")
	other.expectClaims("a=1 b=2")

	for _, result := range []v1.BatchResult{{Status: v1.StatusQuarantined}, {Status: v1.StatusExists, Hint: "retracted"}, {Status: v1.StatusRefused, Code: v1.CodeErased}} {
		u := newUser(t)
		u.results = map[string]v1.BatchResult{"2": result}
		u.run("a,1 b,2")
		if len(u.steps) == 0 || u.plan("a,1 b,2").Unread() {
			t.Errorf("after %+v there is no edition, or the file is remembered", result)
		}
	}
}

func TestEachSourceAndEachFileOfSeveralSourcesHasItsOwnMemo(t *testing.T) {
	u := newUser(t)
	for _, source := range []string{"atlas", "guide"} {
		u.mapping.Source = source
		u.run("a,1")
	}
	u.mapping.Source = "atlas"
	if !u.plan("a,1").Unread() {
		t.Error("the memo of another source has replaced this one")
	}
	u.mapping.SourceColumn = "v"
	first, second := u.plan("a,1"), u.plan("a,1")
	second.Path = "other.csv"
	if memoFile(first, u.dir).Path == memoFile(second, u.dir).Path || memoFile(first, "") != nil {
		t.Error("two files share a memo, or there is one without a keyring")
	}
}

func TestTheRefusalsOfAnUnchangedFileAreToldAgain(t *testing.T) {
	u := newUser(t)
	u.mapping.ObjectType = "number"
	u.run("a,1 b,oops")
	got := u.run("a,1 b,oops")
	u.expectWrites()
	if len(u.refusals) != 1 || got.Refused != 1 || got.Exists != 1 || got.Import != nil || got.Edition.Unchanged != 1 || slices.Contains(u.reads, "query") {
		t.Errorf("got %+v with the refusals %q, after the reads %v", got, u.refusals, u.reads)
	}
}

func TestAPreviewStoresNothing(t *testing.T) {
	u := newUser(t)
	u.run("a,1 b,2 c,3")
	got, err := Preview(t.Context(), u.plan("a,1 b,2 d,4 e,"), u.keyring, u.options)
	if err != nil || got.Rows != 4 || got.Claims != 3 || got.Nulls != 1 || got.Edition.Added != 1 || got.Edition.Removed != 1 || !slices.Contains(u.reads, "admission/status") {
		t.Errorf("got %+v after the reads %v: %v", got, u.reads, err)
	}
	u.expectWrites()

	got, err = Preview(t.Context(), u.plan("z,1"), u.keyring, u.options)
	u.expectError(err, ErrNoEdition, "--allow-removals")
	if got.Edition.Removed != 3 {
		t.Errorf("without the consent the report is %+v", got.Edition)
	}
	_, err = u.try("z,1")
	u.expectError(err, ErrNoEdition, "--allow-removals")
	u.expectWrites()

	stranger := u.newUser()
	got, err = Preview(t.Context(), stranger.plan("a,1"), stranger.keyring, stranger.options)
	u.expectError(err, ErrNoEdition, "--take-over")
	if got.Edition != nil {
		t.Errorf("another signer gets the report %+v", got.Edition)
	}
}

func TestOnlyAnAdministratorTakesASourceOver(t *testing.T) {
	u := newUser(t)
	u.run("a,1")
	heir := u.newUser()
	heir.options.Edition.TakeOver, u.rights = true, &v1.KeyRights{Write: true}
	_, err := heir.try("a,2")
	u.expectError(err, client.Code(v1.CodeForbidden), "only an administrator")
	u.rights.Admin = true
	heir.run("a,2")
	u.expectWrites("staged claims a=2", "staged steps added:1 gone:1 settings edition:1! as admin", "publish on 1")
}

func TestTheEditionsOfARestrictedKey(t *testing.T) {
	u := newUser(t)
	u.rights = &v1.KeyRights{Write: true, SubjectPrefix: "t/"}
	u.run("t/a,1 t/b,2 t/c,3")
	u.expectWrites("staged claims t/a=1 t/b=2 t/c=3", "staged steps added:3 settings edition:0!", "publish on 1")
	u.run("t/a,1 t/b,2")
	u.expectWrites("staged steps gone:1", "staged steps settings edition:1!", "publish on 1")

	_, err := u.try("t/x,1 other,2 third,3")
	u.expectError(err, ErrNoEdition, `begin with "t/", and the file has "other"`)
	_, err = u.try("t/x,1")
	u.expectError(err, ErrNoEdition, "--allow-removals")
	u.run("t/a,1 t/b,2 other,3") // which is for the node to refuse
}

func TestTheRightsOfTheKeyAreRead(t *testing.T) {
	u := newUser(t)
	u.rights = &v1.KeyRights{Review: true}
	if got := must(ReadRights(t.Context(), u.client)); *got != *u.rights {
		t.Errorf("the rights are %+v", got)
	}
}

func TestNothingIsPublishedAfterAFailure(t *testing.T) {
	for name, tc := range map[string]struct {
		refuse string
		result v1.BatchResult
		want   string
	}{
		"the claims":    {refuse: "claims", want: "lines 2 to 3"},
		"the steps":     {refuse: "steps", want: "record the import"},
		"publishing":    {refuse: "publish", want: "publish the import"},
		"a single cell": {result: v1.BatchResult{Status: v1.StatusRefused, Code: v1.CodeNotOwner}, want: errIncomplete.Error()},
	} {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			u.run("a,1 b,2")
			u.results = map[string]v1.BatchResult{"3": tc.result, "4": {Status: v1.StatusRefused, Code: v1.CodeErased}}
			if tc.refuse != "" {
				u.refuse = map[string]string{tc.refuse: "broken"}
			}
			got, err := u.try("a,3 b,4")
			u.expectError(err, ErrAborted, tc.want)
			u.expectClaims("a=1 b=2")
			if !got.Staged || u.writes[len(u.writes)-1] != "discard" || len(u.stages) > 0 {
				t.Errorf("got %+v after the writes %q", got, u.writes)
			}
		})
	}
}

func TestAQuarantinedValueOfAChangingFactWithdrawsTheOldOne(t *testing.T) {
	u := newUser(t)
	u.descriptions = map[string]*assertion.Schema{"v": {Name: "v", Values: assertion.ValuesOne, Changes: true}}
	u.run("a,1 b,2")
	u.results, u.mapping.Timestamp = map[string]v1.BatchResult{"4": {Status: v1.StatusQuarantined}}, "2021-01-01"
	got := u.run("a,3 b,4")
	u.expectClaims("a=1 a=3")
	if waiting := must(Quarantined(t.Context(), u.client, *got.Import)); got.Quarantined != 1 || len(waiting) != 1 || u.find(waiting[0]).Subject != "b" {
		t.Errorf("got %+v, and %v wait for a review", got, waiting)
	}
	if waiting := must(Quarantined(t.Context(), u.client, u.steps[0].Import)); len(waiting) > 0 {
		t.Errorf("of the first edition %v wait", waiting)
	}
	u.claims[0].Signatures[0].AgentID = assertion.AgentID{1}
	if waiting := must(Quarantined(t.Context(), u.client, *got.Import)); len(waiting) > 0 {
		t.Errorf("of another signer %v wait", waiting)
	}
}

func TestGoingBackRestoresWithdrawnClaims(t *testing.T) {
	u := newUser(t)
	u.run("a,1")
	u.run("a,2")
	u.refuse = map[string]string{"restored": v1.CodeNotOwner}
	_, err := u.try("a,1")
	u.expectError(err, ErrAborted, "only another signing key can bring them back")
	u.refuse = nil
	if got := u.run("a,1"); got.Restored != 1 || got.Exists != 0 {
		t.Errorf("got %+v", got)
	}
	u.expectWrites("staged claims a=1", "staged steps restored:1", "staged steps gone:1 settings edition:1!", "publish on 1")
	u.expectClaims("a=1")
}

func TestOnlyTheLastBatchSharesARequestWithTheEditions(t *testing.T) {
	u := newUser(t)
	u.header, u.mapping.SourceColumn, u.options.BatchSize = "id,v,by", "by", 2
	var progress []int
	u.options.Progress = func(s Summary) { progress = append(progress, s.Rows) }
	u.run("a,1,x b,2,x c,3,y")
	u.expectWrites("staged claims a=1 b=2", "staged steps added:2", "staged claims c=3", "staged steps added:1 settings edition:0 settings edition:0!", "publish on 2")
	u.run("a,1,x b,2,x c,4,y")
	u.expectWrites("staged claims c=4", "staged steps added:1 gone:1 added:0 settings edition:0 settings edition:1!", "publish on 2")
	if !slices.Equal(progress, []int{2, 3, 3}) {
		t.Errorf("the progress is %v", progress)
	}
}

func TestAVeryLargeWithdrawalTakesSeveralEditions(t *testing.T) {
	const most = assertion.MaxStepClaims * assertion.MaxEditionSteps
	claims := make([]assertion.Hash, most+2)
	for i := range most + 1 {
		claims[i] = assertion.Hash{byte(i), byte(i >> 8), byte(i >> 16)} // so the last is the first again
	}
	gone, editions := new(stepWriter).signWithdrawals(assertion.ImportStep{Team: "t/", Removed: 7}, claims, signer{})
	if len(gone) != assertion.MaxEditionSteps+1 || len(gone[assertion.MaxEditionSteps].Hashes) != 1 || gone[0].Team != "t/" {
		t.Fatalf("there are %d steps", len(gone))
	}
	if len(editions) != 2 || len(editions[0].Hashes) != assertion.MaxEditionSteps || editions[1].Hashes[0] != gone[len(gone)-1].Hash() || editions[1].Removed != 7 {
		t.Errorf("the editions are %+v", editions)
	}
}

func TestAnEditionIsCompleteWithoutItsChangedAnswers(t *testing.T) {
	u := newUser(t)
	u.run("a,1")
	u.refuse = map[string]string{"read diff": "broken"}
	u.run("a,2")
	u.expectWarnings("the changed answers could not be listed")
}

func TestChangedAnswersAreCountedOnOnePageUnlessItHasTooFew(t *testing.T) {
	page := func(next string, truncated bool, subjects ...string) v1.DiffResponse {
		out := v1.DiffResponse{NextCursor: next, Truncated: truncated, From: 77}
		for _, subject := range subjects {
			out.Questions = append(out.Questions, v1.QuestionDiff{Subject: subject})
		}
		return out
	}
	n := newFakeNode(t)
	for _, tc := range []struct {
		pages   []v1.DiffResponse
		counted int
		want    string
	}{
		{[]v1.DiffResponse{page("", false, "a", "b", "c")}, 4, "3 false ab 77"},
		{[]v1.DiffResponse{page("1", false, "a", "b", "c"), page("", false, "d")}, 4, "3 true ab 77"},
		{[]v1.DiffResponse{page("1", false, "a"), page("", false, "a", "b", "c")}, 4, "3 false ab 77"},
		{[]v1.DiffResponse{{NextCursor: "1", Unchanged: maxCompared, From: 77}, page("", false, "a")}, 4, "0 true  77"},
		{[]v1.DiffResponse{page("1", true, "a"), page("", false)}, 9, "1 true a 77"},
	} {
		n.diffs = tc.pages
		got, listed := must(ListChangedAnswers(t.Context(), n.client, assertion.Hash{1}, 2, tc.counted, enoughToList(2))), ""
		for _, d := range got.First {
			listed += d.Subject
		}
		if text := fmt.Sprint(got.Count, got.AtLeast, " "+listed+" ", got.Since); text != tc.want {
			t.Errorf("got %s, want %s", text, tc.want)
		}
	}
}
