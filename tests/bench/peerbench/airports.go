package peerbench

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/tests/bench/airports"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// airportsJobs is what -only selects by default. The other jobs take loads of their own, and so are slow.
const airportsJobs = "airports"

// nodesByFlag stands for as many nodes as -nodes says.
const nodesByFlag = -1

// job is work that has a trial of its own.
type job struct {
	workload
	nodes   int
	systems []string
}

func (j job) needsAirports() bool {
	return j.name != concurrentJob && j.name != applicationJob && !selects(questionsJobs, j.name)
}

var jobs = []job{
	{workload{applicationJob, application}, nodesByFlag, []string{nameEtcd, nameBaseline, nameTLS, nameWAL, nameStemeDB}},
	{workload{questionsJobs + "-once", questionsReadOnce.run}, nodesByFlag, []string{nameEtcd, nameBaseline, nameStemeDB}},
	{workload{questionsJobs + "-sources", withThreeSources.run}, nodesByFlag, []string{nameEtcd, nameBaseline, nameStemeDB}},
	{workload{questionsJobs + "-default", ofDefaultClass.run}, nodesByFlag, []string{nameEtcd, nameBaseline, nameStemeDB}},
	{workload{concurrentJob, concurrent}, 0, []string{nameBaseline, nameStemeDB}},
	{workload{"airports-server", onServer}, 1, []string{nameBaseline, nameStemeDB}},
	{workload{"airports-private", byOneCommand}, 0, []string{nameBaseline, nameStemeDB}},
	{workload{"airports-duckdb", inDuckDB}, 0, []string{nameDuckDB}},
	{workload{"searchable", withoutTable}, 1, []string{nameBaseline, nameStemeDB}},
	{workload{"tenfold-1", multiplied(1)}, 1, []string{nameStemeDB}},
	{workload{"tenfold-10", multiplied(10)}, 1, []string{nameStemeDB}},
}

var (
	airportsClaims     = metric{tableAirports, "claims"}
	airportsStored     = metric{tableAirports, "the first load (s)"}
	airportsWhole      = metric{tableAirports, "from the files to the written table (s)"}
	airportsSearchable = metric{tableAirports, "until that table is written and all can be searched (s)"}
	airportsClient     = metric{tableAirports, "processor time of the client until then (s)"}
	airportsNode       = metric{tableAirports, "processor time of the node until then (s)"}
	airportsTable      = metric{tableAirports, "the table again (s)"}
	airportsReload     = metric{tableAirports, "loading the same files again (s)"}
	airportsPrivate    = metric{tableAirports, "from the files to the written table, by one command (s)"}
	airportsOnlySearch = metric{tableAirports, "until all can be searched, without a table (s)"}
	airportsListedNode = metric{tableAirports, "processor time of the node until it can search and lists the disputes (s)"}
	airportsListedBoth = metric{tableAirports, "processor time of the node and the client until then (s)"}
	airportsDisputes   = metric{tableAirports, "disputes"}
)

// What is measured of a load with several copies of each airport.
const (
	copiesSeconds = "the load (s)"
	copiesClient  = "peak memory of the client (MiB)"
	copiesNode    = "peak memory of the node (MiB)"
)

func ofCopies(copies int, label string) metric {
	return metric{tableTenfold, fmt.Sprintf("%d × the rows: %s", copies, label)}
}

func (t *trial) stemectl() airports.Stemectl {
	s := airports.Stemectl{Program: t.cluster.stemectl, Dir: t.dir}
	if len(t.cluster.nodes) > 0 {
		s.URL = t.cluster.nodes[0].url
	}
	return s
}

// onServer does what a user would, without a pause: it loads, writes the table and searches.
func onServer(ctx context.Context, t *trial) error {
	c, stemectl := t.cluster, t.stemectl()
	before, err := c.processorSeconds()
	if err != nil {
		return err
	}
	began := time.Now()
	load, err := stemectl.Load(ctx, t.config.data)
	if err != nil {
		return err
	}
	table, err := stemectl.WriteTable(ctx)
	if err != nil {
		return err
	}
	t.note(airportsStored, load.Seconds)
	t.note(airportsWhole, load.Seconds+table.Seconds)
	claims, err := t.noteSearchable(ctx, airportsSearchable, began)
	if err != nil {
		return err
	}
	after, err := c.processorSeconds()
	if err != nil {
		return err
	}
	t.note(airportsClient, load.ProcessorSeconds+table.ProcessorSeconds)
	t.note(airportsNode, after-before)
	t.note(airportsClaims, float64(claims))
	if err := t.same.claims(claims); err != nil {
		return err
	}
	if err := t.same.rows(stemectl.TableFile()); err != nil {
		return err
	}
	return again(ctx, t, claims)
}

// again repeats the table and the load on a node that has the airports.
func again(ctx context.Context, t *trial, claims int) error {
	if err := t.cluster.waitIdle(); err != nil {
		return err
	}
	table, err := t.stemectl().WriteTable(ctx)
	if err != nil {
		return err
	}
	t.note(airportsTable, table.Seconds)
	if t.cluster.name != nameStemeDB { // no goal needs the baseline's second load
		return nil
	}
	load, err := t.stemectl().Load(ctx, t.config.data)
	if err != nil {
		return err
	}
	t.note(airportsReload, load.Seconds)
	node, err := t.cluster.status(ctx, t.cluster.nodes[0])
	if err == nil && node.records != claims {
		err = fmt.Errorf("loading the same files again has made %d claims of %d", node.records, claims)
	}
	return err
}

// noteSearchable waits until the node can search all that it holds, and returns how many claims that is.
func (t *trial) noteSearchable(ctx context.Context, m metric, began time.Time) (claims int, err error) {
	node, err := t.cluster.status(ctx, t.cluster.nodes[0])
	if err != nil {
		return 0, err
	}
	if err = t.cluster.waitFor(ctx, node.records); err == nil && node.hasSearch {
		t.note(m, time.Since(began).Seconds())
	}
	return node.records, err
}

// withoutTable loads, and then waits for search and for the list of disputes.
func withoutTable(ctx context.Context, t *trial) error {
	before, err := t.cluster.processorSeconds()
	if err != nil {
		return err
	}
	began := time.Now()
	load, err := t.stemectl().Load(ctx, t.config.data)
	if err != nil {
		return err
	}
	claims, err := t.noteSearchable(ctx, airportsOnlySearch, began)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	disputes, err := harness.AwaitDisputes(ctx, t.cluster.processes.Nodes[0])
	if err != nil {
		return err
	}
	after, err := t.cluster.processorSeconds()
	if err != nil {
		return err
	}
	t.note(airportsListedNode, after-before)
	t.note(airportsListedBoth, after-before+load.ProcessorSeconds)
	t.note(airportsDisputes, float64(disputes))
	return t.same.claims(claims)
}

func byOneCommand(ctx context.Context, t *trial) error {
	syscall.Sync() // as before the start of a server
	took, err := t.stemectl().LoadPrivately(ctx, t.config.data)
	if err != nil {
		return err
	}
	t.note(airportsPrivate, took.Seconds)
	return t.same.rows(t.stemectl().TableFile())
}

// inDuckDB notes one time for each way to the table, because DuckDB makes it straight from the files.
func inDuckDB(ctx context.Context, t *trial) error {
	table := t.stemectl().TableFile()
	took, err := airports.DuckDB(ctx, t.config.python, t.config.data, table)
	if err != nil {
		return err
	}
	for _, m := range []metric{airportsWhole, airportsTable, airportsPrivate} {
		t.note(m, took)
	}
	return t.same.rows(table)
}

// multiplied loads so many copies of each airport. The peaks are those until the load has ended.
func multiplied(copies int) func(context.Context, *trial) error {
	return func(ctx context.Context, t *trial) error {
		if err := airports.Multiply(t.config.data, t.dir, copies); err != nil {
			return err
		}
		load, err := t.stemectl().Load(ctx, t.dir)
		if err != nil {
			return err
		}
		memory, err := harness.ResidentOf(t.cluster.processes.Nodes[0].PID())
		if err != nil {
			return err
		}
		node, err := t.cluster.status(ctx, t.cluster.nodes[0])
		if err != nil {
			return err
		}
		t.note(ofCopies(copies, airportsClaims.label), float64(node.records))
		t.note(ofCopies(copies, copiesSeconds), load.Seconds)
		t.note(ofCopies(copies, copiesClient), float64(load.Peak)/(1<<20))
		t.note(ofCopies(copies, copiesNode), float64(memory.Most)/(1<<20))
		return nil
	}
}

func duckDBTitle(ctx context.Context, python string) (string, error) {
	output, err := exec.CommandContext(ctx, python, "-c", "import duckdb; print(duckdb.__version__)").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("-python: %s must have the package duckdb: %w: %s", python, err, output)
	}
	return "DuckDB " + string(versionNumber.Find(output)), nil
}

// sameWork holds every trial to the results of the first, so that their times can be compared.
type sameWork struct {
	stored   int
	subjects []string
}

// claims allows a hundredth more or less, because versions store different numbers for rows that repeat a key.
func (s *sameWork) claims(stored int) error {
	if s.stored == 0 {
		s.stored = stored
	}
	if 100*max(stored-s.stored, s.stored-stored) > s.stored {
		return fmt.Errorf("the airports gave %d claims, but %d in the first turn", stored, s.stored)
	}
	return nil
}

func (s *sameWork) rows(table string) error {
	subjects, err := airports.Subjects(table)
	if s.subjects == nil {
		s.subjects = subjects
	}
	if err == nil && !slices.Equal(subjects, s.subjects) {
		err = fmt.Errorf("the %d rows of %s are not the %d of the first turn", len(subjects), table, len(s.subjects))
	}
	return err
}
