package importbench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/tests/bench/airports"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// exportImport is a run of `bench import-export`.
type exportImport struct {
	setup                harness.Setup
	data, file, baseline string
	copies               int
}

// ExportCommand declares the flags of `bench import-export`.
func ExportCommand(flags *flag.FlagSet) harness.Run {
	var b exportImport
	b.setup.AddFlags(flags)
	flags.StringVar(&b.data, "data", "", "folder with the airports, which make datasets makes")
	flags.IntVar(&b.copies, "copies", 2, "copies of each airport; each copy adds 268,000 claims")
	flags.StringVar(&b.file, "file", "", "where to keep the export; if that file exists, it is imported as it is")
	flags.StringVar(&b.baseline, "baseline", "", "path of another stemedb to measure first, which has its stemectl beside it")
	return b.run
}

func (b *exportImport) run(ctx context.Context) (err error) {
	dir, err := os.MkdirTemp(b.setup.Dir, "stemedb-import-export-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if b.file == "" {
		b.file = filepath.Join(dir, "airports.ndjson")
	}
	if _, missing := os.Stat(b.file); missing != nil {
		if err := b.writeExport(ctx, dir); err != nil {
			return err
		}
	}
	var baseline float64
	if b.baseline != "" {
		if baseline, err = b.timeImport(ctx, "the baseline's import", harness.Setup{Binary: b.baseline, Dir: b.setup.Dir}); err != nil {
			return err
		}
	}
	seconds, err := b.timeImport(ctx, "the import", b.setup)
	if err == nil && b.baseline != "" {
		fmt.Printf("that is %.2f of the baseline's time\n", seconds/baseline)
	}
	return err
}

// writeExport loads the copies of the airports into a node, and exports them.
func (b *exportImport) writeExport(ctx context.Context, dir string) error {
	if err := airports.Check(b.data); err != nil {
		return cli.UsageError("-data: " + err.Error())
	}
	if err := airports.Multiply(b.data, dir, max(b.copies, 1)); err != nil {
		return err
	}
	return withNode(ctx, b.setup, func(stemectl airports.Stemectl, _ func() (float64, error)) error {
		load, err := stemectl.Load(ctx, dir)
		if err != nil {
			return err
		}
		export, err := stemectl.Run(ctx, "export", b.file)
		if err != nil {
			return err
		}
		verify, err := stemectl.Run(ctx, "import", b.file, "--dry-run")
		if err == nil {
			fmt.Printf("loading the files takes %.1f s, exporting them %.1f s, and verifying the export %.1f s\n", load.Seconds, export.Seconds, verify.Seconds)
		}
		return err
	})
}

// timeImport imports the export into a new node. stemectl fails if any record is refused.
func (b *exportImport) timeImport(ctx context.Context, name string, setup harness.Setup) (seconds float64, _ error) {
	err := withNode(ctx, setup, func(stemectl airports.Stemectl, nodeSeconds func() (float64, error)) error {
		used, err := stemectl.Run(ctx, "import", b.file)
		if err != nil {
			return err
		}
		node, err := nodeSeconds()
		if err != nil {
			return err
		}
		seconds = used.Seconds
		fmt.Printf("%s takes %.1f s, with %.1f s of processor time in stemectl and %.1f s in the node; stemectl uses up to %.0f MB\n",
			name, used.Seconds, used.ProcessorSeconds, node, float64(used.Peak)/1e6)
		return nil
	})
	return seconds, err
}

// withNode starts a new node, and calls use with a stemectl for it and a function that reads the node's processor time.
func withNode(ctx context.Context, setup harness.Setup, use func(airports.Stemectl, func() (float64, error)) error) error {
	program, err := setup.Program(ctx, "stemectl")
	if err != nil {
		return err
	}
	cluster, err := setup.Start(ctx, 1, nil)
	if err != nil {
		return err
	}
	stemectl := airports.Stemectl{Program: program, URL: cluster.URLs()[0], Dir: cluster.Dir()}
	err = use(stemectl, func() (float64, error) { return harness.ProcessorSeconds(cluster.Nodes...) })
	return errors.Join(err, cluster.Close())
}
