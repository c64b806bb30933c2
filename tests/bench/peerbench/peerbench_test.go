package peerbench

import (
	"context"
	"errors"
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func parseFlags(args []string) (*config, error) {
	flags := flag.NewFlagSet("peers", flag.ContinueOnError)
	read := declare(flags)
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	return read()
}

// shows reports whether a report has a text, however its columns are padded.
func shows(out *strings.Builder, want string) bool {
	return strings.Contains(strings.Join(strings.Fields(out.String()), " "), want)
}

func TestGoalsAreJudgedByRatiosOfMedians(t *testing.T) {
	r := report{systems: []system{{name: nameEtcd, title: "etcd 3"}, {name: nameBaseline, title: "0.4"}, {name: nameStemeDB, title: "StemeDB"}}}
	for c, values := range map[cell][]float64{
		{nameEtcd, rateOf(writesBy1)}:           {1000, 9000, 900},
		{nameStemeDB, rateOf(writesBy1)}:        {10, 1200, 1300},
		{nameBaseline, rateOf(writesBy1)}:       {1000, 1200, 1300},
		{nameBaseline, rateOf(batchesOf100)}:    {1000},
		{nameStemeDB, rateOf(batchesOf100)}:     {990},
		{nameStemeDB, rateOf(batchesOf10)}:      {5000},
		{nameBaseline, airportsWhole}:           {40},
		{nameStemeDB, airportsWhole}:            {42},
		{nameBaseline, airportsPrivate}:         {40},
		{nameStemeDB, airportsPrivate}:          {20},
		{nameStemeDB, airportsStored}:           {20},
		{nameStemeDB, airportsReload}:           {2},
		{nameStemeDB, ofCopies(1, copiesNode)}:  {400},
		{nameStemeDB, ofCopies(10, copiesNode)}: {800},
		{nameStemeDB, p99Alone}:                 {3},
		{nameStemeDB, p99WithWrites}:            {6},
	} {
		for _, value := range values {
			r.add(c.system, c.metric, value)
		}
	}
	var out strings.Builder
	r.print(&out)
	for _, want := range []string{
		"| writes, 1 client (per second) | 1,000 (900 to 9,000) | 1,200 (1,000 to 1,300) | 1,200 (10.0 to 1,300) | 1.20 | 1.00 |",
		"| at least 1 × 0.4 | 1.000 × | 0.01 to 1.00 | met |",
		"| at least 1 × 0.4 | 0.990 × | 0.99 to 0.99 | **missed** |",
		"| at most 1 × 0.4 | 1.050 × | 1.05 to 1.05 | **missed** |",
		"| " + airportsPrivate.label + " | at most 1 × 0.4 | 0.500 × | 0.50 to 0.50 | met |",
		"| less than 0.1 × StemeDB, the first load (s) | 0.100 × | 0.10 to 0.10 | **missed** |",
		"| at most 2 × StemeDB, 1 × the rows: peak memory of the node (MiB) | 2.000 × | 2.00 to 2.00 | met |",
		"| records in batches of 10 (per second) | – | – | 5,000 | – | – |",
		"| the airports on one node | 0.4 | StemeDB | ratio to 0.4 |",
		"| StemeDB | 2.0 |",
	} {
		if !shows(&out, want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
	if got := r.verdicts(); len(got) != 6 {
		t.Errorf("goals that were not measured have a verdict: %v", got)
	}
}

func TestALossAgainstTheBaselineMissesItsGoal(t *testing.T) {
	for _, c := range []struct {
		metric metric
		own    float64 // where the baseline has 100
		want   string
	}{
		{costOf(batchesOf100), 100, "met"},
		{costOf(batchesOf100), 101, "**missed**"},
		{busiestOf(batchesOf100), 101, "**missed**"},
		{concurrentReads, 100, "met"},
		{concurrentReads, 101, "**missed**"},
		{airportsListedBoth, 100, "met"},
		{airportsListedBoth, 101, "**missed**"},
	} {
		r := report{systems: []system{{name: nameBaseline}, {name: nameStemeDB}}}
		r.add(nameBaseline, c.metric, 100)
		r.add(nameStemeDB, c.metric, c.own)
		if got := r.verdicts(); len(got) != 1 || !slices.Contains(got[0], c.want) {
			t.Errorf("%s is %g: %q, want %s", c.metric.label, c.own, got, c.want)
		}
	}
}

func TestProductionIsJudgedByABareNodeWithTLS(t *testing.T) {
	for cost, want := range map[float64]string{1600: "met", 1601: "**missed**"} {
		r := report{systems: []system{{name: nameTLS}, {name: nameStemeDB}}}
		r.add(nameTLS, busiestOf(shortAnswers), 1000)
		r.add(nameStemeDB, busiestOf(shortAnswers), cost)
		if got := r.verdicts(); len(got) != 1 || !slices.Contains(got[0], want) {
			t.Errorf("with %g µs: %q, want %s", cost, got, want)
		}
	}
}

func TestConcurrentNeedsNoAirports(t *testing.T) {
	c, err := parseFlags([]string{"-only=concurrent"})
	if err != nil || len(c.jobs) != 1 || len(c.workloads) != 0 || !slices.Equal(c.systems, []string{nameBaseline, nameStemeDB}) {
		t.Errorf("%+v, %v", c, err)
	}
}

func TestNodesRunAsInProductionUnlessTheyAreBare(t *testing.T) {
	for flags, want := range map[string][]deployment{
		"-etcd path -rqlite path":       {production, bare, production, bareWithTLS, production},
		"-etcd path -rqlite path -bare": {bare, bare, bare, bare},
	} {
		c, err := parseFlags(strings.Fields(flags))
		if err != nil {
			t.Fatal(err)
		}

		var got []deployment
		for _, name := range c.systems {
			got = append(got, c.deploymentOf(name))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v have the deployments %v, want %v", flags, c.systems, got, want)
		}
	}
}

func TestOnlyOneOfTwoSystemsHasTheOtherLogStore(t *testing.T) {
	c, err := parseFlags([]string{"-systems=stemedb,stemedb-wal", "-set=search=false", "-binary=sh"})
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, name := range c.systems {
		s, err := c.system(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, s.settings["search"]+" "+s.settings["log-store"])
	}
	if want := []string{"false wal", "false "}; !slices.Equal(got, want) {
		t.Errorf("%v have the settings %q, want %q", c.systems, got, want)
	}
}

func TestAWatchThatEndsIsNoticed(t *testing.T) {
	var w watches
	defer w.close()

	broken := make(chan error)
	err := w.open(t.Context(), func(ctx context.Context, i int) (func() error, error) {
		if i == otherWatches-1 {
			return func() error { return <-broken }, nil
		}
		return func() error { <-ctx.Done(); return nil }, nil
	})
	if err := errors.Join(err, w.check()); err != nil {
		t.Error(err)
	}

	broken <- io.ErrUnexpectedEOF
	w.readers.Wait()
	if err := w.check(); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("after a watch has broken: %v", err)
	}
}

func TestFlagsSelectSystemsAndWorkloads(t *testing.T) {
	c, err := parseFlags(strings.Fields("-etcd path -systems stemedb,etcd -only failover,batches,writes-1"))
	if err != nil {
		t.Fatal(err)
	}
	got := slices.Clone(c.systems)
	for _, w := range c.workloads {
		got = append(got, w.name)
	}
	if want := strings.Fields("etcd stemedb writes-1 batches-10 batches-100 failover"); !slices.Equal(got, want) {
		t.Errorf("selected %v, want %v", got, want)
	}
	for _, bad := range []string{
		"-systems rqlite", "-only write", "-rounds 0", "-updates 0", "-duration 1ms",
		"-nodes 2", "-nodes 1 -only failover", "-only airports", "-only tenfold", "-python path -systems duckdb", "-bare -systems stemedb-tls",
	} {
		if _, err := parseFlags(strings.Fields(bad)); err == nil {
			t.Errorf("%s was accepted", bad)
		}
	}
}

func TestAFailureWithStatus200IsNoAcknowledgement(t *testing.T) {
	claim, err := loadtest.SignedClaims(32)
	if err != nil {
		t.Fatal(err)
	}
	records, err := (&dataset{claim: claim}).slice(0, 2)
	if err != nil {
		t.Fatal(err)
	}
	for answer, r := range map[string]request{
		`{"hash":"` + records[1].hash.String() + `","status":"quarantined"}`: stemedb{}.write(records),
		`{"results":[{"error":"no such table"}]}`:                            rqlite{}.write(records),
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, answer) }))
		err := endpoint{client: server.Client(), url: server.URL}.send(t.Context(), r)
		server.Close()
		if err == nil || !strings.Contains(err.Error(), answer) {
			t.Errorf("%s: got %v", answer, err)
		}
	}
}

func TestOnlyARefusalForOverloadIsRepeated(t *testing.T) {
	codes := make(chan string, 3)
	for _, code := range []string{v1.CodeOverloaded, v1.CodeOverloaded, v1.CodeNoLeader} {
		codes <- code
	}
	close(codes)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		io.WriteString(w, `{"code":"`+<-codes+`"}`)
	}))
	defer server.Close()

	err := endpoint{client: server.Client(), url: server.URL}.send(t.Context(), request{path: "/"})
	if err == nil || !strings.Contains(err.Error(), v1.CodeNoLeader) {
		t.Errorf("got %v, want the third answer", err)
	}
}

func TestBatchesHaveTheFormThatTheNodeOffers(t *testing.T) {
	claim, err := loadtest.SignedClaims(32)
	if err != nil {
		t.Fatal(err)
	}
	records, err := (&dataset{claim: claim}).slice(0, 2)
	if err != nil {
		t.Fatal(err)
	}
	for offer, want := range map[string]string{"": v1.MediaNDJSON, v1.MediaNDJSON + ", " + v1.MediaClaims: v1.MediaClaims} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(v1.HeaderAcceptPost, offer)
			io.WriteString(w, records[1].hash.String())
		}))
		s, err := negotiate(t.Context(), endpoint{client: server.Client(), url: server.URL}, records)
		server.Close()
		if got := s.write(records).mediaType; err != nil || got != want {
			t.Errorf("after the offer %q, a batch is %s (%v), want %s", offer, got, err, want)
		}
	}
}

func TestEveryWorkloadRunsAgainstStemeDB(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NeedProc(t)
	c, err := parseFlags([]string{"-systems=stemedb-tls,stemedb", "-rounds=1", "-duration=10ms", "-value=32", "-history=1", "-updates=20", "-dir=" + t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := run(t.Context(), c, &out, t.Output()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{batchesOf100, applicationUpdates, applicationAnswers, shortUpdates, shortAnswers, pacedAnswers, questionsReadOnce.label, withThreeSources.label, ofDefaultClass.label, "at most 1.6 × bare StemeDB with TLS", p99WithWrites.label, failoverGap.label, busiestOf(batchesOf100).label, tableBurst, "Skipped airports: no folder"} {
		if !shows(&out, want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
}

func TestTheVersionIsThatOfTheServer(t *testing.T) {
	for output, want := range map[string]string{
		"etcd Version: 3.7.5\nGo Version: go1.26.8":         "3.7.5",
		"rqlited v10.2.1 linux amd64 go1.26.8 sqlite3.53.3": "v10.2.1",
		"rqlited 10 linux amd64 go1.26.8 sqlite3.53.3":      "10",
	} {
		if got := versionNumber.FindString(output); got != want {
			t.Errorf("%q: %q, want %q", output, got, want)
		}
	}
}

// staleEtcd has an old value under every key.
type staleEtcd struct{ EtcdClient }

func (staleEtcd) Get(context.Context, string) ([]byte, error) { return []byte("old"), nil }

func TestAReadFromEtcdChecksTheValue(t *testing.T) {
	for value, good := range map[string]bool{"old": true, "new": false} {
		err := endpoint{etcd: staleEtcd{}}.send(t.Context(), etcd{}.read(record{value: value}))
		if (err == nil) != good {
			t.Errorf("expecting %q: %v", value, err)
		}
	}
}

func TestTheApplicationUpdatesItsQuestionsInTurn(t *testing.T) {
	records, err := newUpdates(32).slice(0, applicationQuestions+1)
	if err != nil {
		t.Fatal(err)
	}

	first, next := records[0], records[applicationQuestions]
	if first.key == records[1].key || first.key != next.key || first.value == next.value || first.claim.Timestamp >= next.claim.Timestamp {
		t.Errorf("%s is followed by %s", first.encoded, next.encoded)
	}
}
