package imports

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/query/find"
)

// output is a file of a job with the command that writes it. The keys of an output are the flags
// of that command, so that a job can do all that it can.
type output struct {
	path    string
	command *cobra.Command
}

// checkOutputs finds the faults of outputs that show without a node. reserved are folders that none may lie in.
func checkOutputs(a *shell.App, load *cobra.Command, named []job.Output, reserved ...string) (outputs []output, _ error) {
	for _, o := range named {
		out := output{o.Path, read.TableCommand(a)}
		if o.Kind == job.DisputesOutput {
			out.command = read.DisputesCommand(a)
		}
		out.command.SetContext(load.Context())
		out.command.SetOut(io.Discard)
		out.command.SetErr(load.ErrOrStderr())
		if err := errors.Join(out.setFlags(o.Options), out.checkPath(reserved)); err != nil {
			return nil, fmt.Errorf("output %s: %w", o.Path, err)
		}
		outputs = append(outputs, out)
	}
	return outputs, nil
}

func (o output) setFlags(options map[string][]string) error {
	flags := map[string]*pflag.Flag{}
	o.command.Flags().VisitAll(func(flag *pflag.Flag) {
		if !shell.TakesHash(flag) && flag.Name != "cursor" { // which do not outlast an edition
			flags[strings.ReplaceAll(flag.Name, "-", "_")] = flag
		}
	})

	for _, key := range slices.Sorted(maps.Keys(options)) {
		flag := flags[key]
		if key == "decay" { // what jobs and the API call --ageing
			flag = flags["ageing"]
		}
		if flag == nil {
			return fmt.Errorf("unknown key %.60q: the keys are the flags of stemectl %s: %s", key, o.command.Name(), strings.Join(slices.Sorted(maps.Keys(flags)), ", "))
		}
		if _, repeats := flag.Value.(pflag.SliceValue); !repeats && len(options[key]) > 1 {
			return fmt.Errorf("%s takes one value, not a list", key)
		}
		for _, value := range options[key] {
			if o.command.Flags().Set(flag.Name, value) != nil {
				return fmt.Errorf("%s cannot be %.60q: give %s", key, value, cli.Expected(flag.Value.Type()))
			}
		}
	}
	return o.command.PreRunE(o.command, []string{o.path})
}

// checkPath makes sure that the file, and any folder that it lacks, can be made.
func (o output) checkPath(reserved []string) error {
	for _, folder := range reserved {
		if folder != "" && job.Within(o.path, folder) {
			return fmt.Errorf("it lies in %s, which belongs to StemeDB: choose another path", folder)
		}
	}

	target, err := atomicfile.Resolve(o.path)
	if err != nil {
		return err
	}
	if target.Stream {
		return nil
	}
	if info, err := os.Stat(target.Path); err == nil && info.IsDir() {
		return errors.New("it is a folder: name a file")
	}

	for dir := filepath.Dir(target.Path); ; dir = filepath.Dir(dir) {
		probe, err := os.CreateTemp(dir, filepath.Base(target.Path)+".partial-*")
		if err == nil {
			return errors.Join(probe.Close(), os.Remove(probe.Name()))
		}
		if !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
			return fmt.Errorf("no file can be made in %s: %w", dir, errors.Unwrap(err))
		}
	}
}

// checkConditions finds the faults of the outputs' conditions, which show once the job's files are compared.
func checkConditions(ctx context.Context, j *job.Job) error {
	lookUp := func(name string) (*assertion.Schema, bool, error) { return j.Predicate(ctx, name) }
	for _, o := range j.Outputs {
		lenient := slices.Contains(o.Options["strict"], "false")
		for _, condition := range o.Options["where"] {
			if err := find.CheckCondition(table.CleanName(condition), lenient, lookUp); err != nil {
				return fmt.Errorf("output %s: %w", o.Path, err)
			}
		}
	}
	return nil
}

// writeOutputs writes each of some outputs, even if another one fails.
func writeOutputs(outputs []output) (err error) {
	for _, o := range outputs {
		err = errors.Join(err, o.write())
	}
	return err
}

// write replaces the file once the new one is complete.
func (o output) write() error {
	if !shell.IsTerminal(o.command.ErrOrStderr()) { // a terminal gets one line, once the file is written
		o.command.PrintErrln("writing", o.path)
	}
	target, err := atomicfile.Resolve(o.path)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(target.Path), 0o777)
	}
	if err == nil {
		err = o.command.RunE(o.command, []string{o.path})
	}
	if err != nil {
		return fmt.Errorf("the load is complete, but the output %s stays as it was: %w", o.path, err)
	}
	return nil
}
