package rows_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/tests/clustertest"
)

// The atlas and the survey share four towns. The survey has two that look just like the atlas's Newport.
const (
	atlas = `id,name,height
1,Alderminster,120
2,Birchington,45
3,Coldharbour,300
4,Dunstable,150
5,Newport,10
6,Ravenglass,8
`
	survey = `id,name,height
1,Dunstable,150
2,Coldharbour,310
3,Birchington,45
4,Alderminster,120
5,Newport,12
6,Newport,14
7,Wroxeter,60
`
	twoSources = `
sources:
  atlas: {file: atlas.csv, class: Expert, mapping: {subject_column: id, value_columns: [name, height]}}
  survey: {file: survey.csv, class: Expert, mapping: {subject_column: id, value_columns: [name, height]}}
match: {by: name, prefix: PREFIX}
`
)

// site is a job with its files, its own prefix and its own sources on a shared node.
type site struct {
	*testing.T
	// admin loads the job. reviewer has a reviewer's key for the prefix.
	admin, reviewer *client.Client
	urls            []string
	reviewerKey     string
	prefix, dir     string
	options         job.Options
	// meanwhile is called when a load has compared everything and stored nothing.
	meanwhile func()
}

// onANode runs tests one after the other, each with a site of its own.
func onANode(t *testing.T, tests map[string]func(*site)) {
	t.Helper()
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": "rows-test-4c1f9e27b85d60a3-only-for-this-node"}})
	admin, sites := cluster.Client(), 0
	cluster.WaitFor("the newest command format", func() bool { _, err := admin.RaiseFormat(t.Context()); return err == nil })
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			sites++
			s := &site{T: t, admin: admin, prefix: fmt.Sprintf("site%d/", sites), dir: t.TempDir()}
			key := must(admin.CreateAPIKey(t.Context(), v1.KeyRequest{Role: assertion.RoleReviewer, SubjectPrefix: s.prefix}))(s)
			s.urls, s.reviewerKey = cluster.URLs(), key.Secret
			s.reviewer = must(client.New(cluster.URLs(), client.WithAPIKey(key.Secret)))(s)
			defer s.reviewer.Close()
			s.write("job.yaml", twoSources)
			s.write("atlas.csv", atlas)
			s.write("survey.csv", survey)
			test(s)
		})
	}
}

func must[T any](value T, err error) func(*site) T {
	return func(s *site) T {
		s.Helper()
		if err != nil {
			s.Fatal(err)
		}
		return value
	}
}

// source is the name of a source on the shared node.
func (s *site) source(name string) string { return name + "-" + strings.TrimSuffix(s.prefix, "/") }

// record is the full name of one such as "atlas:1".
func (s *site) record(short string) string {
	source, id, _ := strings.Cut(short, ":")
	return s.prefix + s.source(source) + ":" + id
}

func (s *site) write(name, text string) {
	if name == "job.yaml" {
		text = strings.NewReplacer("PREFIX", s.prefix, "  atlas:", "  "+s.source("atlas")+":", "  survey:", "  "+s.source("survey")+":",
			"[survey]", "["+s.source("survey")+"]", "copies: atlas", "copies: "+s.source("atlas")).Replace(text)
	}
	must(0, os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600))(s)
}

func (s *site) keyring() *client.Keyring {
	return must(client.OpenKeyring(filepath.Join(s.dir, "keys")))(s)
}

func (s *site) tryLoad() (*job.Report, error) {
	o, meanwhile := s.options, s.meanwhile
	o.Keyring, o.TempDir, o.Node, s.meanwhile = filepath.Join(s.dir, "keys"), s.dir, s.admin, nil
	if meanwhile != nil {
		o.Admit = func() error { meanwhile(); return nil }
	}
	j, err := job.Open(s.Context(), filepath.Join(s.dir, "job.yaml"), o)
	if err != nil {
		return nil, err
	}
	defer j.Close()
	return j.Load(s.Context(), s.admin, func(source *job.Source, dryRun bool, step job.Step) (importer.Summary, error) {
		if !dryRun {
			source.Plan.RememberTime()
		}
		return step(importer.Options{BatchSize: 100, Workers: 1, Speller: s.admin, Adopt: o.Adopt,
			Edition: &compare.Options{Consents: []compare.Consent{compare.AllowRemovals}}})
	}, false)
}

func (s *site) load() *job.Report { s.Helper(); return must(s.tryLoad())(s) }

// loadsNothing checks that loading the files again leaves the table and the log as they are.
func (s *site) loadsNothing() {
	s.Helper()
	if report := s.load(); report.Changed || report.Leftovers.Count() > 0 {
		s.Errorf("loading the same files has changed something, or left something over: %+v, %+v", report, report.Matches)
	}
}

func (s *site) undo(report *job.Report) {
	s.Helper()
	must(rows.Undo(s.Context(), s.admin, *report.Import, s.keyring(), false))(s)
}

// table has the rows by their ids, as in "1|4" for atlas:1 and survey:4.
func (s *site) table() map[string]*v1.TableRow {
	s.Helper()
	q, all := client.TableQuery{IDs: true}, map[string]*v1.TableRow{}
	q.Subject, q.MinIndex = s.prefix+"*", s.admin.SeenIndex()
	must(s.reviewer.Table(s.Context(), q, func(header *v1.TableHeader) error {
		for _, c := range header.Columns {
			if assertion.IsReserved(c.Predicate) {
				s.Errorf("the table has the column %s", c.Predicate)
			}
		}
		return nil
	}, func(row *v1.TableRow) error {
		first, _ := row.Cells[s.source("atlas")+".id"].Value.(string)
		second, _ := row.Cells[s.source("survey")+".id"].Value.(string)
		all[first+"|"+second] = row
		return nil
	}))(s)
	return all
}

// keys are those of the table's rows.
func (s *site) keys() map[string]string {
	s.Helper()
	keys := map[string]string{}
	for ids, row := range s.table() {
		keys[ids] = row.Subject
	}
	return keys
}

func (s *site) tryAnswer(a, b string, same bool) (*rows.Changes, error) {
	return rows.Decide(s.Context(), s.reviewer, []rows.Answer{{A: s.record(a), B: s.record(b), Same: same}}, rows.Author{})
}

func (s *site) answer(a, b string, same bool) *rows.Changes {
	s.Helper()
	return must(s.tryAnswer(a, b, same))(s)
}

func (s *site) part(record string) {
	s.Helper()
	must(rows.Part(s.Context(), s.reviewer, s.record(record), rows.Author{}))(s)
}

func (s *site) waiting() []rows.Pair {
	s.Helper()
	return must(rows.Waiting(s.Context(), s.reviewer))(s).Pairs
}

func (s *site) settle(subject, height string) {
	s.Helper()
	must(s.reviewer.Settle(s.Context(), &assertion.Settlement{Subject: subject, Predicate: "height", Value: new(assertion.Text(height)), Reason: "measured"}))(s)
}

func (s *site) erase(subject string) {
	s.Helper()
	must(s.admin.Erase(s.Context(), v1.EraseRequest{Subjects: []string{subject}, Reason: "asked for"}))(s)
}
