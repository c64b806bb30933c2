package editions

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// watchedJob loads a job through a proxy, which notes whose stored claims are read for a comparison.
type watchedJob struct {
	*publisher
	dir, proxy string
	mu         sync.Mutex
	read       []string
	// requests has the method and the path of each request.
	requests []string
}

func newWatchedJob(t *testing.T, sources ...string) *watchedJob {
	cluster := start(t, 1)
	j := &watchedJob{publisher: newPublisher(t, cluster.Client(), sources[0]), dir: t.TempDir()}
	forward := httputil.NewSingleHostReverseProxy(must(url.Parse(cluster.URLs()[0])))
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		j.mu.Lock()
		j.requests = append(j.requests, r.Method+" "+r.URL.Path)
		j.mu.Unlock()
		for _, name := range sources {
			if q := r.URL.Query(); r.URL.Path == "/v1/query" && q.Get("source_hash") == client.SourceHash(name).String() &&
				q.Get("limit") == fmt.Sprint(v1.MaxLimit) && !q.Has("cursor") {
				j.mu.Lock()
				j.read = append(j.read, name)
				j.mu.Unlock()
			}
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	j.proxy = proxy.URL
	return j
}

func (j *watchedJob) write(name, content string) {
	if err := os.WriteFile(filepath.Join(j.dir, name), []byte(content), 0o600); err != nil {
		j.Fatal(err)
	}
}

func (j *watchedJob) stemectl(args ...string) []byte {
	j.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(j.Context(), clustertest.Binary(j.T, "stemectl"), args...)
	cmd.Dir, cmd.Stderr, cmd.Env = j.dir, &stderr, append(localcluster.CleanEnv(), "STEMEDB_URL="+j.proxy, "STEMEDB_KEYRING="+j.keyring)
	out, err := cmd.Output()
	if err != nil {
		j.Fatalf("stemectl %v: %v\n%s", args, err, &stderr)
	}
	return out
}

// load checks whose claims are read and who gets an edition. The next load must then do neither.
func (j *watchedJob) load(when, read, edited string) (first job.Report) {
	j.Helper()
	for i := range 2 {
		var report job.Report
		if err := json.Unmarshal(j.stemectl("load", "job.yaml", "-o", "json"), &report); err != nil {
			j.Fatal(err)
		}
		var made []string
		for _, s := range report.Sources {
			if s.Edition.Editions > 0 {
				made = append(made, s.Name)
			}
			if i > 0 && s.Edition.Unchanged == 0 {
				j.Errorf("%s: the report on %s counts no unchanged value", when, s.Name)
			}
		}
		j.mu.Lock()
		slices.Sort(j.read)
		slices.Sort(made)
		if strings.Join(j.read, " ") != read || strings.Join(made, " ") != edited {
			j.Errorf("%s, load %d: %q were read and %q got an edition, want %q and %q", when, i+1, j.read, made, read, edited)
		}
		j.read = nil
		j.mu.Unlock()
		read, edited = "", ""
		if i == 0 {
			first = report
		}
	}
	return first
}

func TestASourceIsComparedOnceAndOnlyIfSomethingHasChanged(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	j := newWatchedJob(t, "survey", "atlas", "guide", "coded")
	const columns = "mapping: {subject_column: id, value_columns: [height], object_type: auto}"
	const sources = "sources:\n  survey: {file: survey.csv, " + columns + "}\n  atlas: {file: atlas.csv, " + columns + "}\n" +
		"  guide: {file: guide.csv, copies: atlas, " + columns + "}\n"
	j.write("job.yaml", sources)
	j.write("survey.csv", "id,height\na,1\nb,2\nc,3\n")
	j.write("atlas.csv", "id,height\nd,4\ne,5\n")
	j.write("guide.csv", "id,height\nd,4\nf,5\n")
	j.load("at first", "atlas guide survey", "atlas guide survey")

	j.write("survey.csv", "id,height\na,1\nb,20\nc,3\n")
	report := j.load("a cell has changed", "survey", "survey")
	made := report.Sources[slices.IndexFunc(report.Sources, func(s job.SourceReport) bool { return s.Name == "survey" })].Import.Short()
	if got := strings.Fields(string(j.stemectl("diff", "--import", made))); strings.Join(got[6:], " ") != "b height 2 (single_source) 20 (single_source) 1 1" {
		t.Errorf("the load has changed %q", got)
	}
	j.stemectl("imports", "undo", made)
	j.load("that is undone", "survey", "survey")

	if err := j.supersede(assertion.Supersession{Superseded: j.claim("a height"), Type: assertion.Retracts, Reason: "a slip"}); err != nil {
		t.Fatal(err)
	}
	j.load("a claim is retracted", "survey", "survey")
	byHand := &assertion.Assertion{Subject: "z", Predicate: "height", Object: assertion.Number(9), Confidence: 1, SourceHash: client.SourceHash("survey"), Timestamp: 1_750_000_000}
	byHand.Sign(j.key(), byHand.Timestamp)
	must(j.node.Assert(t.Context(), byHand))
	j.load("a claim is made by hand", "survey", "survey")

	j.write("guide.csv", "id,height\nd,4\nf,5\ne,5\n")
	j.load("the copy has changed", "atlas guide", "guide")
	if from := must(j.node.Query(t.Context(), client.Query{Subject: "e", Source: new(client.SourceHash("guide"))})).Assertions[0].DerivedFrom; len(from) != 1 {
		t.Errorf("the new copy is derived from %v", from)
	}
	j.write("atlas.csv", "id,height\nd,40\ne,5\n")
	j.load("the original has changed", "atlas guide", "atlas guide")
	j.write("job.yaml", sources+"aliases: [{alias: f, canonical: e}]\n")
	j.load("an alias joins a copy to its original", "atlas guide", "guide")
	must(j.node.DescribePredicate(t.Context(), &assertion.Schema{Name: "height", Values: assertion.ValuesMany}))
	j.load("the predicate is described", "atlas guide survey", "")

	// None of these changes the file, or anything that the memo of its comparison has.
	const coded = "name: codes\nsources:\n  coded: {file: coded.csv, mapping: {subject_column: id, value_columns: [code], object_type: auto, last_row: %d,\n" +
		"    fields: {code: {from: n, lookup_file: {path: codes.csv, from: a, to: b}}}}}\n"
	j.write("coded.csv", "id,n\nx,1\ny,2\nz,3\n")
	j.write("codes.csv", "a,b\n1,10\n")
	j.write("job.yaml", fmt.Sprintf(coded, 3))
	j.load("another job", "coded", "coded")
	j.write("job.yaml", fmt.Sprintf(coded, 4))
	j.load("an option of the file has changed", "coded", "coded")
	j.write("codes.csv", "a,b\n1,11\n")
	j.load("the lookup file has changed", "coded", "coded")
	must(j.node.DescribePredicate(t.Context(), &assertion.Schema{Name: "code", Values: assertion.ValuesOne, Type: assertion.TypeText}))
	j.load("the numbers are described as texts", "coded", "coded")
	unchanged := func(recall bool) *mapping.Plan {
		loaded := must(job.Open(t.Context(), filepath.Join(j.dir, "job.yaml"), job.Options{Keyring: j.keyring, Node: j.node, Recall: recall}))
		defer loaded.Close()
		var plan *mapping.Plan
		must(loaded.Load(t.Context(), j.node, func(s *job.Source, _ bool, step job.Step) (importer.Summary, error) {
			plan = s.Plan
			return step(importer.Options{})
		}, true))
		return plan
	}
	if recalled, read := unchanged(true), unchanged(false); !recalled.Unread() || read.Unread() || recalled.Claims != 3 || !slices.Equal(recalled.Understood, read.Understood) {
		t.Errorf("an unchanged file is read (%v), or explained as %q instead of %q", !recalled.Unread(), recalled.Understood, read.Understood)
	}

	// The first edition of a large file is only counted, unless it is copied. Both ways must agree.
	large := []byte("id,height,width\ng,1,\ng,1,2\nh,3,4\nh,5,4\n,6,7\n")
	for i := range v1.MaxBatchClaims / 2 {
		large = fmt.Appendf(large, "row-%d,8,9\n", i)
	}
	j.write("new.csv", string(large))
	var reports []*importer.EditionReport
	var notes []string
	for _, onClaim := range []func(*assertion.Assertion, assertion.Hash){nil, func(*assertion.Assertion, assertion.Hash) {}} {
		in := must(mapping.OpenPath(t.Context(), filepath.Join(j.dir, "new.csv"), "", table.Resources{}))
		defer in.Close()
		plan := must(in.Plan(t.Context(), mapping.Mapping{SubjectColumn: "id", ValueColumns: []string{"height", "width"}, Source: "Survey", Timestamp: "2025-01-01", KeepLast: true}, ""))
		summary := must(importer.Preview(t.Context(), plan, must(client.OpenKeyring(j.keyring)), importer.Options{Node: j.node, Edition: &compare.Options{OnClaim: onClaim},
			Speller: j.node, Warned: func(note string) { notes = append(notes, note) }}))
		reports = append(reports, summary.Edition)
	}
	if strings.Count(strings.Join(notes, "\n"), "differs only in spelling") != len(reports) {
		t.Errorf("each way must say once that the source resembles another: %q", notes)
	}
	if diff := cmp.Diff(reports[1], reports[0]); diff != "" || reports[0].Added != 4+v1.MaxBatchClaims {
		t.Errorf("%d cells are added (-compared +counted):\n%s", reports[0].Added, diff)
	}
}

func TestAnEditionOfThreeRowsMakesAtMostEightRequests(t *testing.T) {
	t.Parallel()
	j := newWatchedJob(t, "wide")
	for source, c := range map[string]struct{ columns, first, next string }{
		"wide": {"--value-columns height,width,colour",
			"id,height,width,colour\na,1,4,red\nb,2,5,red\nc,3,6,blue\n", "id,height,width,colour\na,1,4,red\nb,20,5,\nd,3,6,blue\n"},
		"long": {"--predicate-column what --object-column value",
			"id,what,value\na,depth,1\nb,age,2\nc,weight,3\n", "id,what,value\na,depth,1\nb,age,20\nc,speed,3\n"},
	} {
		for _, step := range []struct {
			name, file     string
			editions, most int
		}{{"first", c.first, 1, 8}, {"next", c.next, 1, 8}, {"unchanged", c.next, 0, 3}} {
			j.write(source+".csv", step.file)
			command := "import " + source + ".csv --edition --source " + source + " --subject-column id --object-type auto -o json " + c.columns
			var summary importer.Summary
			if err := json.Unmarshal(j.stemectl(strings.Fields(command)...), &summary); err != nil {
				t.Fatal(err)
			}
			if e := summary.Edition; e.Editions != step.editions || (e.Answers != nil) != (step.name == "next") {
				t.Errorf("the %s edition of %s reports %+v", step.name, source, e)
			}
			j.mu.Lock()
			if len(j.requests) > step.most {
				t.Errorf("the %s edition of %s makes %d requests, want at most %d:\n%s", step.name, source, len(j.requests), step.most, strings.Join(j.requests, "\n"))
			}
			j.requests = nil
			j.mu.Unlock()
		}
	}
}

func TestAnEditionOfMoreCellsThanAreInMemoryAtOnce(t *testing.T) {
	t.Parallel()
	p, file := newPublisher(t, start(t, 1).Client(), "wide"), cells{}
	for i := range v1.MaxBatchClaims + 2 {
		file[fmt.Sprintf("s%04d colour", i)] = "red"
	}
	edge := []string{"s0998 colour", "s0999 colour", "s1000 colour", "s1001 colour"}
	file[edge[1]] = "red;blue"
	p.edition(file, "2025-01-01")
	file[edge[0]], file[edge[2]] = "green", "red;white"
	delete(file, edge[3])
	r := p.edition(file, "2025-01-02").Edition
	if got := fmt.Sprint(r.Added, r.Changed, r.Removed, r.Unchanged, r.Answers.Count); got != "0 2 1 999 3" {
		t.Errorf("added, changed, removed, unchanged and changed answers are %s", got)
	}
	p.expect("after the second edition", edge, cells{edge[0]: "green", edge[1]: "blue;red", edge[2]: "red;white"})
}
