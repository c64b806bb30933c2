package importer

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/text/display"
)

func newPlainUser(t *testing.T) *user {
	t.Helper()
	u := newUser(t)
	u.options.Edition, u.options.BatchSize = nil, 1
	return u
}

func (u *user) journals() []string {
	return must(filepath.Glob(filepath.Join(u.dir, "import-runs", "*")))
}

func TestAPlainImportIsRecordedAsItGoes(t *testing.T) {
	u := newPlainUser(t)
	got := u.run("a,1 b,2")
	u.expectWrites("import claims a=1", "import steps added:1", "import claims b=2", "import steps added:1", "import steps settings added:0!")
	if got.Staged || *got.Import != u.steps[0].Import || len(u.journals()) > 0 || u.steps[0].Timestamp == 0 || u.steps[2].Source != client.SourceHash("atlas") {
		t.Errorf("got %+v, with the journals %v and the steps %+v", got, u.journals(), u.steps)
	}
	if again := u.run("a,1 b,2"); again.Import != nil || again.Exists != 2 {
		t.Errorf("importing again did %+v", again)
	}
	u.expectWrites("import claims a=1", "import claims b=2")
	u.expectWarnings()
}

func TestAnInterruptedImportIsContinuedUnderItsID(t *testing.T) {
	for refused, next := range map[string][]string{
		"claims b=2": {"import claims a=1", "import claims b=2", "import steps added:1", "import steps settings added:0!"},
		"added:1":    {"import claims a=1", "import steps added:1", "import claims b=2", "import steps added:1", "import steps settings added:0!"},
		"added:0!":   {"import claims a=1", "import claims b=2", "import steps settings added:0!"},
	} {
		u := newPlainUser(t)
		u.refuse = map[string]string{refused: "broken"}
		if _, err := u.try("a,1 b,2"); err == nil || len(u.journals()) != 1 {
			t.Fatalf("%s: %v, with the journals %v", refused, err, u.journals())
		}
		u.refuse = map[string]string{"read imports/ID": "broken"}
		_, err := u.try("a,1 b,2")
		u.expectError(err, client.Code("broken"), "")
		u.refuse = nil
		got := u.run("a,1 b,2")
		u.expectWrites(next...)
		for _, step := range u.steps {
			if step.Import != *got.Import || step.Source != client.SourceHash("atlas") {
				t.Errorf("%s: the step %+v is not of the import %s", refused, step, got.Import)
			}
		}
	}
}

func TestAnImportThatHasEndedIsNotContinued(t *testing.T) {
	for name, end := range map[string]func(*user){
		"undone":   func(u *user) { must(u.undo(Summary{Import: &u.steps[0].Import})) },
		"complete": func(u *user) { u.steps[0].Last = true },
	} {
		u := newPlainUser(t)
		u.refuse = map[string]string{"claims b=2": "broken"}
		_, err := u.try("a,1 b,2")
		u.expectError(err, nil, "lines 3 to 3")
		u.refuse = nil
		end(u)
		if got := u.run("a,1 b,2"); *got.Import == u.steps[0].Import {
			t.Errorf("the import that is %s is continued", name)
		}
		u.expectClaims("a=1 b=2")
	}
}

func TestAJournalThatCannotBeUsed(t *testing.T) {
	u := newPlainUser(t)
	u.refuse = map[string]string{"claims": "broken"}
	_, err := u.try("a,1")
	u.expectError(err, nil, "broken")
	if err := os.WriteFile(u.journals()[0], []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	u.refuse = nil
	_, err = u.try("a,1")
	u.expectError(err, nil, "remove the file to start anew")

	u = newPlainUser(t)
	if err := os.Symlink("missing/folder", filepath.Join(u.dir, "import-runs")); err != nil {
		t.Fatal(err)
	}
	u.run("a,1")
	u.expectWarnings("its state cannot be kept")
}

func TestWhichClaimsAnImportLists(t *testing.T) {
	listed, other := assertion.Hash{1}, assertion.Hash{2}
	r := &stepWriter{Journal: Journal{Start: 10}, listed: map[assertion.Hash]bool{listed: true}}
	for _, tc := range []struct {
		status v1.Status
		was    *v1.Existing
		hash   assertion.Hash
		want   assertion.ImportAction
	}{
		{v1.StatusCreated, nil, other, assertion.ImportAdded},
		{v1.StatusCreated, &v1.Existing{}, other, assertion.ImportAdded},
		{v1.StatusQuarantined, nil, other, assertion.ImportAdded},
		{v1.StatusQuarantined, &v1.Existing{LogIndex: 3}, other, ""},
		{v1.StatusRefused, nil, other, ""},
		{v1.StatusExists, &v1.Existing{LogIndex: 10, Alone: true}, other, ""},
		{v1.StatusExists, &v1.Existing{LogIndex: 11}, other, assertion.ImportAdded},
		{v1.StatusExists, &v1.Existing{LogIndex: 11}, listed, ""},
		{v1.StatusExists, &v1.Existing{Withdrawn: true}, listed, assertion.ImportRestored},
		{v1.StatusCosigned, &v1.Existing{}, other, ""},
		{v1.StatusCosigned, &v1.Existing{Ages: true}, other, assertion.ImportRepeated},
		{v1.StatusExists, &v1.Existing{LogIndex: 10, Alone: true, Ages: true}, other, assertion.ImportRepeated},
		{v1.StatusExists, &v1.Existing{LogIndex: 11, Ages: true}, other, assertion.ImportAdded},
		{v1.StatusCosigned, &v1.Existing{Alone: true}, other, assertion.ImportAdded},
	} {
		if got := r.actionOn(&v1.BatchResult{Status: tc.status, Existing: tc.was, Hash: &tc.hash}); got != tc.want {
			t.Errorf("%s with %+v is recorded as %q, want %q", tc.status, tc.was, got, tc.want)
		}
	}
}

func TestStepsAreSentInBoundedRequests(t *testing.T) {
	var sizes []int
	keys := &Remote{Steps: func(steps []assertion.ImportStep, _ bool) error { sizes = append(sizes, len(steps)); return nil }}
	half := assertion.ImportStep{Hashes: make([]assertion.Hash, assertion.MaxStepClaims/2)}
	for _, steps := range [][]assertion.ImportStep{{half, half, half}, make([]assertion.ImportStep, v1.MaxImportSteps+1)} {
		if err := sendSteps(t.Context(), keys, nil, steps, false); err != nil {
			t.Fatal(err)
		}
	}
	if fmt.Sprint(sizes) != "[2 1 2000 1]" {
		t.Errorf("the requests have %v steps", sizes)
	}
}

func TestTheNameOfAFileFitsIntoAStep(t *testing.T) {
	for path, want := range map[string]string{
		"": "", "a/b.csv": "b.csv", "a\x00b": "ab", "a\xffb": "a?b", "e\u0301": "é", strings.Repeat("x", 300): strings.Repeat("x", assertion.MaxFileBytes/4),
	} {
		if got := fileName(path); got != want {
			t.Errorf("%q gives %q, want %q", path, got, want)
		}
	}
}

func TestTheSummaryCountsWhatTheNodeAnswers(t *testing.T) {
	u := newPlainUser(t)
	findings := make([]assertion.Finding, 1)
	to := &answering{
		"flagged":     {Status: v1.StatusCreated, Findings: findings, Warnings: []v1.NameWarning{{Message: "a similar name"}}},
		"quarantined": {Status: v1.StatusQuarantined, Findings: findings},
		"cosigned":    {Status: v1.StatusCosigned, Replaced: make([]v1.OwnClaim, v1.MaxOwnClaims)},
		"replacing":   {Status: v1.StatusCreated, Replaced: make([]v1.OwnClaim, 1)},
		"retracted":   {Status: v1.StatusExists, Hint: "retracted", Existing: &v1.Existing{Withdrawn: true}},
		"outdated":    {Status: v1.StatusExists, Existing: &v1.Existing{Outdated: true}},
		"current":     {Status: v1.StatusExists, Existing: &v1.Existing{}},
		"refused":     {Status: v1.StatusRefused, Code: "code", Detail: "detail"},
	}
	u.options.Node, u.mapping.Timestamp = nil, ""
	want := Summary{Rows: 9, Claims: 8, Created: 2, Exists: 4, Cosigned: 1, Quarantined: 1, Flagged: 1, Refused: 1, Replaced: 11, MoreReplaced: true, Retracted: 1}
	for _, outdated := range []int{0, 1} { // only a file that was imported before can be outdated
		plan := u.plan("a,flagged b,quarantined c,cosigned d,replacing e,retracted f,outdated g,current g,current h,refused")
		plan.RememberTime()
		want.Outdated = outdated
		if got := must(Run(t.Context(), plan, u.keyring, to, u.options)); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		u.expectWarnings("a similar name")
		if fmt.Sprint(u.refusals) != "[line 10: column v: code: detail]" {
			t.Errorf("the refusals are %q", u.refusals)
		}
	}
	if got := must(Run(t.Context(), u.plan("d,replacing"), u.keyring, to, u.options)); got.MoreReplaced {
		t.Errorf("got %+v", got)
	}
	u.options.Refused = func(mapping.Refusal) error { return os.ErrClosed }
	_, err := Run(t.Context(), u.plan("h,refused"), u.keyring, to, u.options)
	u.expectError(err, os.ErrClosed, "")
}

// answering is a Sender that has a result for each value.
type answering map[string]v1.BatchResult

func (a answering) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	out := new(v1.BatchResponse)
	for _, claim := range claims {
		out.Results = append(out.Results, a[display.Value(claim.Object)])
	}
	return out, nil
}

func TestAllPagesOfAliasesAreRead(t *testing.T) {
	n := newFakeNode(t)
	if got := must(ReadAliases(t.Context(), n.client)); len(got) != 2 || got[1].Name != "alias 1" {
		t.Errorf("got %+v", got)
	}
}
