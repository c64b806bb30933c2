package job_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/api/httpapi"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// store stands in for a node behind the real API. It has only the methods that a load needs.
type store struct {
	httpapi.Store
	mu  sync.Mutex
	log *indextest.Log
	// slow leaves the work of a publication until a request has waited for it in vain.
	slow bool
}

// Write also finishes the work that the entries leave, as a leader would a moment later.
func (s *store) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log.Clock = s.LogTime()
	written, err := s.log.Write(ctx, caller, entries...)
	if err == nil && !s.slow {
		_, err = s.log.Slice(index.SliceSteps)
	}
	return written, err
}

func (s *store) WaitApplied(_ context.Context, logIndex uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if logIndex <= s.log.Entries {
		return nil
	}
	_, err := s.log.Slice(index.SliceSteps)
	return errors.Join(err, cluster.ErrMinIndex)
}

func (s *store) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Read(ctx, c)
}

func (s *store) ReadAccess(ctx context.Context) (httpapi.View, error) {
	return s.Read(ctx, cluster.Consistency{})
}

func (s *store) ExpirySetting() expiry.State { return s.log.ExpirySetting() }

func (s *store) entries() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Entries
}

func (*store) LogTime() uint64                                                 { return uint64(time.Now().Unix()) }
func (*store) Behind() error                                                   { return nil }
func (*store) DatabaseID() string                                              { return "test" }
func (*store) ClusterID() string                                               { return "test" }
func (*store) RecordAct(context.Context, cluster.Caller, assertion.AuditEvent) {}

// site is a folder for a job and its files, with a node of its own in this process.
type site struct {
	*testing.T
	dir     string
	options job.Options
	store   *store
	server  http.Handler
	// admin reads and prepares the node. loader loads the job, and is an administrator too unless a test says otherwise.
	admin, loader *client.Client
	// fails, unless it is nil, chooses requests of the loader that the node answers with an error.
	fails func(*http.Request) bool
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{T: t, dir: t.TempDir(), store: &store{log: indextest.NewStory(t).Log}}
	s.options = job.Options{Keyring: s.path("keys"), TempDir: s.dir}
	s.serve(httpapi.AuthConfig{Enabled: true})
	s.admin = s.client(s.server, assertion.RoleAdmin, "")
	s.loadAs(assertion.RoleAdmin, "")
	return s
}

// serve makes the API that answers the loader.
func (s *site) serve(authentication httpapi.AuthConfig) {
	s.Helper()
	server, err := httpapi.New(httpapi.Config{Auth: authentication, Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(), Metrics: http.NotFoundHandler()})
	s.must(err)
	server.Attach("node", s.store)
	s.server = server
}

func (s *site) client(handler http.Handler, role assertion.Role, prefix string) *client.Client {
	s.Helper()
	id, err := auth.NewID()
	s.must(err)
	secret, err := auth.NewSecret(id)
	s.must(err)
	s.done(s.store.Write(s.Context(), cluster.Caller{}, &assertion.APIKey{ID: id, Revision: 1, Role: role, SubjectPrefix: prefix, Secret: auth.HashSecret(secret)}))
	c, err := client.New([]string{"http://localhost"}, client.WithHTTPClient(inprocess.Client(handler, nil)), client.WithAPIKey(secret), client.WithAttempts(1))
	s.must(err)
	return c
}

const injected = "an injected failure"

// loadAs gives the loader a new API key.
func (s *site) loadAs(role assertion.Role, prefix string) {
	s.Helper()
	s.loader = s.client(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.fails == nil || !s.fails(r) {
			s.server.ServeHTTP(w, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header().Set("Content-Type", v1.MediaProblem)
		w.WriteHeader(http.StatusInternalServerError)
		_, _ = fmt.Fprintf(w, `{"status":500,"code":%q,"detail":%q}`, v1.CodeInternal, injected)
	}), role, prefix)
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// done is must for a call whose result does not matter.
func (s *site) done(_ any, err error) {
	s.Helper()
	s.must(err)
}

func (s *site) equal(what string, got, want any) {
	s.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		s.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func (s *site) refused(err error, want string) {
	s.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		s.Errorf("got %v\nwant %s", err, want)
	}
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) write(name, text string) {
	s.Helper()
	s.must(os.WriteFile(s.path(name), []byte(text), 0o600))
}

// source writes a table of wells from rows such as "W-1,41", and returns its entry under "sources".
// more adds keys to that entry.
func (s *site) source(name, rows, more string) string {
	s.Helper()
	s.write(name+".csv", "well,depth\n"+strings.ReplaceAll(rows, " ", "\n")+"\n")
	return fmt.Sprintf("  %s: {file: %[1]s.csv, mapping: {subject_column: well, value_columns: [depth]}, %s}\n", name, more)
}

// tryOpen writes the job file and opens it. The job is closed at the end of the test.
func (s *site) tryOpen(text string) (*job.Job, error) {
	s.Helper()
	s.write("job.yaml", text)
	o := s.options
	o.Node = s.loader
	j, err := job.Open(s.Context(), s.path("job.yaml"), o)
	if err == nil {
		s.Cleanup(func() { _ = j.Close() })
	}
	return j, err
}

func (s *site) open(text string) *job.Job {
	s.Helper()
	j, err := s.tryOpen(text)
	s.must(err)
	return j
}

// run loads a job that is open, with the consent to remove any number of claims.
func (s *site) run(j *job.Job, dryRun bool) (*job.Report, error) {
	s.Helper()
	return j.Load(s.Context(), s.loader, func(source *job.Source, dryRun bool, step job.Step) (importer.Summary, error) {
		if !dryRun {
			source.Plan.RememberTime()
		}
		return step(importer.Options{BatchSize: 100, Workers: 1, Edition: &compare.Options{Consents: []compare.Consent{compare.AllowRemovals}}})
	}, dryRun)
}

func (s *site) tryLoad(text string) (*job.Report, error) {
	s.Helper()
	return s.run(s.open(text), false)
}

func (s *site) load(text string) *job.Report {
	s.Helper()
	report, err := s.tryLoad(text)
	s.must(err)
	return report
}

// writingNothing runs a job, and checks that the log does not grow.
func (s *site) writingNothing(text string, dryRun bool) (*job.Report, error) {
	s.Helper()
	before := s.store.entries()
	report, err := s.run(s.open(text), dryRun)
	if after := s.store.entries(); after != before {
		s.Errorf("the log has grown from %d to %d entries", before, after)
	}
	return report, err
}

func (s *site) dryRun(text string) *job.Report {
	s.Helper()
	report, err := s.writingNothing(text, true)
	s.must(err)
	return report
}

// loadAgain loads a job that should find the node as it describes it.
func (s *site) loadAgain(text string) *job.Report {
	s.Helper()
	report, err := s.writingNothing(text, false)
	s.must(err)
	if report.Changed || report.Import != nil {
		s.Errorf("loading again reports a change: %+v", report)
	}
	return report
}

func (s *site) claims() (all []*v1.Assertion) {
	s.Helper()
	for claim, err := range s.admin.All(s.Context(), client.Query{}) {
		s.must(err)
		all = append(all, claim)
	}
	return all
}

// values are those of the claims that count, sorted, as in "W-1=41".
func (s *site) values() (values []string) {
	s.Helper()
	for _, claim := range s.claims() {
		values = append(values, claim.Subject+"="+claim.Object.String())
	}
	slices.Sort(values)
	return values
}

// aliases are the stored ones, sorted, as in "NYC>New York".
func (s *site) aliases() []string {
	s.Helper()
	stored, err := s.admin.Aliases(s.Context(), client.Query{})
	s.must(err)
	var all []assertion.Alias
	for _, a := range stored.Aliases {
		all = append(all, a.Alias)
	}
	return slices.Sorted(slices.Values(arrows(all)))
}

func arrows(aliases []assertion.Alias) (short []string) {
	for _, a := range aliases {
		short = append(short, a.Name+">"+a.Canonical)
	}
	return short
}

func (s *site) setAlias(name, canonical string) {
	s.Helper()
	s.done(s.admin.SetAlias(s.Context(), &assertion.Alias{Name: name, Canonical: canonical}))
}

func (s *site) describe(p assertion.Schema) {
	s.Helper()
	p.Values = assertion.ValuesOne
	s.done(s.admin.ReplacePredicate(s.Context(), &p))
}

func (s *site) description(name string) *assertion.Schema {
	s.Helper()
	p, err := s.admin.Predicate(s.Context(), name, client.Consistency{})
	s.must(err)
	return p.Description
}
