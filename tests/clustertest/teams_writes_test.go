package clustertest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
)

// noteAnswers keeps what legal, and a reader of all subjects, are told about legal's subjects.
func (s *teams) noteAnswers(t *testing.T) {
	s.answers = map[string]string{}
	for _, target := range []string{
		"/v1/answer?subject=legal/deal&predicate=price", "/v1/answer?subject=legal/deal&predicate=rumour",
		"/v1/answer?subject=legal/deal&predicate=notice", "/v1/answer?subject=legal/zebra&predicate=price",
		"/v1/sources/" + client.SourceHash(sharedPage).String(), "/v1/sources/" + client.SourceHash(lease).String(),
	} {
		for _, secret := range []string{rootSecret, s.legal.writer} {
			s.answers[secret+" "+target] = s.answer(t, secret, target)
		}
	}
}

var moving = regexp.MustCompile(`"(index|support|at)":[-+.e0-9]+`)

// answer leaves out what moves with the log or the clock. Of the name that an administrator has joined with one of
// sales, a reader of all subjects is promised only the decision.
func (s *teams) answer(t *testing.T, secret, target string) string {
	status, body := ask(t, s.node, http.MethodGet, target, secret)
	var fields map[string]any
	if err := json.Unmarshal(body, &fields); err != nil || status != http.StatusOK {
		t.Fatalf("%s: %d %.300s", target, status, body)
	}
	if secret == rootSecret && strings.Contains(target, "legal/zebra") {
		decision, _ := fields["settled"].(map[string]any)
		return fmt.Sprint(decision["value"], decision["reason"], decision["log_index"])
	}
	return moving.ReplaceAllString(string(body), "")
}

// unchanged fails if a write by sales has changed one of legal's answers for anybody.
func (s *teams) unchanged(t *testing.T, write string) {
	for asked, before := range s.answers {
		secret, target, _ := strings.Cut(asked, " ")
		s.answers[asked] = s.answer(t, secret, target)
		if s.answers[asked] != before {
			t.Errorf("%.200s has changed %s (for an administrator: %t) from\n%s to\n%s", write, target, secret == rootSecret, before, s.answers[asked])
		}
	}
}

// withoutConsent is a comment in a job that keeps loadJob from allowing removals.
const withoutConsent = "# without consent"

// loadJob loads a job whose source crm has some rows, with the keyring in a folder. Without rows it has no source.
func loadJob(t *testing.T, db *client.Client, dir, rows, more string, takeOver bool) error {
	spec := "sources:\n  crm: {file: crm.csv, mapping: {subject_column: id, value_columns: [state]}}\n" + more
	if rows == "" {
		spec = more
	}
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "job.yaml"), []byte(spec), 0o600),
		os.WriteFile(filepath.Join(dir, "crm.csv"), []byte("id,state\n"+strings.ReplaceAll(rows, " ", "\n")+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	j, err := job.Open(t.Context(), filepath.Join(dir, "job.yaml"), job.Options{Keyring: filepath.Join(dir, "keys"), TempDir: dir,
		Checked: func(*job.Job) (*client.Client, error) { return db, nil }})
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	how := compare.Options{TakeOver: takeOver}
	if !strings.Contains(more, withoutConsent) {
		how.Consents = []compare.Consent{compare.AllowRemovals}
	}
	_, err = j.Load(t.Context(), db, func(_ *job.Source, _ bool, step job.Step) (importer.Summary, error) {
		return step(importer.Options{BatchSize: 100, Workers: 1, Edition: &how})
	}, false)
	return err
}

// jobs has both teams and an administrator load a source of the same name.
func (s *teams) jobs(t *testing.T) {
	made, err := s.root.CreateAPIKey(t.Context(), v1.KeyRequest{Role: assertion.RoleWriteAndReviewer, SubjectPrefix: "sales/"})
	s.must(nil, err)
	if made.Role != assertion.RoleWrite || made.Roles() != assertion.RoleWriteAndReviewer {
		t.Errorf("a key with both roles is shown as %s and %s", made.Role, made.SecondRole)
	}
	both, reviewer := as(t, made.Secret, s.node), as(t, s.sales.reviewer, s.node)
	legal, sales, admin := t.TempDir(), t.TempDir(), t.TempDir()
	const alias, described = "aliases: [{alias: sales/first, canonical: sales/a}]", "predicates: {stage: {type: text}}"
	for i, c := range []struct {
		db                      *client.Client
		dir, rows, more         string
		takeOver                bool
		refused, whatIsThenSaid string
	}{
		{s.legal.db, legal, "legal/a,open legal/b,open", "", false, "", "legal/a,open legal/b,open"},
		{s.sales.db, sales, "sales/a,won", alias, false, "aliases needs the role reviewer", ""},
		{reviewer, sales, "sales/a,won", alias, false, "sources needs the role write", ""},
		{reviewer, sales, "sales/a,won", alias, false, "write,reviewer --subjects 'sales/*'", ""},
		{both, sales, "sales/a,won", described, false, "without a scope; descriptions hold for all teams, so have an administrator", ""},
		{both, sales, "sales/a,won legal/a,lost", alias, false, `has "legal/a"`, ""},
		{both, sales, "sales/a,won", alias, true, "only an administrator", ""},
		{both, sales, "sales/a,won", alias, false, "", "legal/a,open legal/b,open sales/a,won"},
		{both, sales, "legal/a,lost", withoutConsent, false, `the file has "legal/a"`, ""},
		{both, sales, "sales/b,lost", withoutConsent, false, "--allow-removals", ""},
		{s.root, t.TempDir(), "", described, false, "", "legal/a,open legal/b,open sales/a,won"},
		{both, sales, "sales/a,won", alias + "\n" + described, false, "", "legal/a,open legal/b,open sales/a,won"},
		{s.legal.db, legal, "legal/a,closed", "", false, "", "legal/a,closed sales/a,won"},
		{s.legal.db, admin, "legal/a,open", "", false, "signing key", ""},
		{s.root, admin, "legal/c,open", "", true, "", "legal/c,open sales/a,won"},
		{both, sales, "sales/a,lost", alias, false, "", "legal/c,open sales/a,lost"},
		{s.root, t.TempDir(), "other/a,new", "", false, "", "legal/c,open other/a,new sales/a,lost"},
		{s.legal.db, admin, "legal/d,open", "", false, "", "legal/d,open other/a,new sales/a,lost"},
	} {
		err := loadJob(t, c.db, c.dir, c.rows, c.more, c.takeOver)
		if c.refused != "" && (err == nil || !strings.Contains(err.Error(), c.refused) || !strings.Contains(err.Error(), "nothing was stored")) || c.refused == "" && err != nil {
			t.Fatalf("load %d: %v, want %q", i+1, err, c.refused)
		}
		var said []string
		for a, err := range s.root.All(t.Context(), client.Query{Predicate: "state"}) {
			s.must(nil, err)
			said = append(said, a.Subject+","+a.Object.String())
		}
		slices.Sort(said)
		if c.refused == "" && strings.Join(said, " ") != c.whatIsThenSaid {
			t.Errorf("after load %d, crm says %q, want %q", i+1, said, c.whatIsThenSaid)
		}
	}
}
