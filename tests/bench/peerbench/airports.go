package peerbench

import (
	"context"
	"fmt"
	"os/exec"
	"time"

	"github.com/stemedb/stemedb/tests/bench/airports"
)

// airportsJob is the name of the workload. It has a node of its own, and so is not among workloads.
const airportsJob = "airports"

var (
	airportsClaims     = metric{tableAirports, "claims"}
	airportsStored     = metric{tableAirports, "until all are stored (s)"}
	airportsSearchable = metric{tableAirports, "until all can be searched (s)"}
	airportsProcessor  = metric{tableAirports, "processor time of the node (µs per claim)"}
	airportsTable      = metric{tableAirports, "the resolved table (s)"}
	airportsWhole      = metric{tableAirports, "from the files to the table (s)"}
)

// loadAirports is the whole turn of a version of StemeDB, on one new node.
func loadAirports(ctx context.Context, t *turn) error {
	c := t.cluster
	stemectl := airports.Stemectl{Program: c.stemectl, URL: c.nodes[0].url, Dir: t.dir}
	before, err := c.waitIdle()
	if err != nil {
		return err
	}
	began := time.Now()
	stored, err := stemectl.Load(ctx, t.config.data)
	if err != nil {
		return err
	}
	node, err := c.status(ctx, c.nodes[0])
	if err != nil {
		return err
	}
	if _, err := c.waitFor(ctx, node.records); err != nil {
		return err
	}
	searchable := time.Since(began).Seconds()
	after, err := c.waitIdle()
	if err != nil {
		return err
	}
	t.note(airportsClaims, float64(node.records))
	t.note(airportsStored, stored)
	if node.hasSearch {
		t.note(airportsSearchable, searchable)
	}
	t.note(airportsProcessor, (after-before)*1e6/float64(node.records))
	table, err := stemectl.Run(ctx, "table")
	if err != nil {
		return err
	}
	t.note(airportsTable, table)
	t.note(airportsWhole, searchable+table)
	return nil
}

// duckDBTurn notes one time twice, because DuckDB makes the table straight from the files.
func duckDBTurn(ctx context.Context, c *config, note func(metric, float64)) error {
	took, err := airports.DuckDB(ctx, c.python, c.data)
	if err != nil {
		return err
	}
	note(airportsTable, took)
	note(airportsWhole, took)
	return nil
}

func duckDBTitle(ctx context.Context, python string) (string, error) {
	output, err := exec.CommandContext(ctx, python, "-c", "import duckdb; print(duckdb.__version__)").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("-python: %s must have the package duckdb: %w: %s", python, err, output)
	}
	return "DuckDB " + string(versionNumber.Find(output)), nil
}

// checkAirports fails if the two versions were not given the same work.
func (r *report) checkAirports() error {
	if ratio, ok := r.ratio(airportsClaims, nameBaseline); ok && ratio != 1 {
		return fmt.Errorf("StemeDB stored %g times the claims of the baseline from the airports, so their times cannot be compared", ratio)
	}
	return nil
}
