package job

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// The kinds of outputs.
const (
	TableOutput    = "table"
	DisputesOutput = "disputes"
)

// Output is a file that a job names for the time after its load. The caller writes it.
type Output struct {
	Kind, Path string
	// Options are its other keys, which only the caller can check.
	Options map[string][]string
}

func (j *Job) readOutputs(specs []map[string]yaml.Node) error {
	for i, spec := range specs {
		o, err := j.readOutput(spec)
		if err != nil {
			return fmt.Errorf("entry %d of outputs: %w", i+1, err)
		}
		j.Outputs = append(j.Outputs, o)
	}
	return nil
}

func (j *Job) readOutput(spec map[string]yaml.Node) (o Output, _ error) {
	o.Options = map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(spec)) {
		node := spec[key]
		values, err := decodeAs[mapping.OneOrMore](&node)
		switch {
		case err != nil || len(values) == 0:
			return o, fmt.Errorf("line %d: %.60q takes a value or a list of values", node.Line, key)
		case key != TableOutput && key != DisputesOutput:
			o.Options[key] = values
		case o.Kind != "" || len(values) > 1:
			return o, errors.New("give each file an entry of its own")
		case values[0] != "" && values[0] != "-":
			o.Kind, o.Path = key, j.resolve(values[0])
		}
	}
	if o.Kind == "" {
		return o, errors.New(`name a file, as in "- {table: wells.csv}" or "- {disputes: disputes.csv}"`)
	}
	for _, input := range j.inputs {
		if Within(o.Path, input) {
			return o, fmt.Errorf("%s would replace or add to %s, which the job reads: choose another path", o.Path, input)
		}
	}
	if slices.ContainsFunc(j.Outputs, func(other Output) bool { return Within(o.Path, other.Path) || Within(other.Path, o.Path) }) {
		return o, fmt.Errorf("%s is an earlier output too: choose another path", o.Path)
	}
	return o, nil
}

// Predicate returns the description that a predicate will have once the job is loaded, and whether it is
// then described or has claims. It may be called from Options.Admit on.
func (j *Job) Predicate(ctx context.Context, name string) (_ *assertion.Schema, known bool, _ error) {
	if (&assertion.Schema{Name: name, Values: assertion.ValuesOne}).Validate() != nil {
		return nil, false, nil //nolint:nilerr // no predicate can have such a name, so it is unknown
	}
	d, err := (&basis.ClusterLookup{Node: j.options.Node, Descriptions: j.predicates}).Description(ctx, name)
	if d != nil || err != nil {
		return d, true, err
	}
	for _, s := range j.sources {
		if s.predicates[name] {
			return nil, true, nil
		}
	}
	stored, err := j.options.Node.Predicate(ctx, name, client.Consistency{})
	return nil, err == nil && stored.Claims > 0, err
}

// Within reports whether path is other or lies below it, also by way of links. Neither needs to exist.
func Within(path, other string) bool {
	path, other = realPath(path), realPath(other)
	otherInfo, _ := os.Stat(other)
	for below := ""; path != below; path, below = filepath.Dir(path), path {
		if info, err := os.Stat(path); path == other || err == nil && os.SameFile(info, otherInfo) {
			return true
		}
	}
	return false
}

// realPath follows the links in the part of a path that exists.
func realPath(path string) string {
	if target, err := atomicfile.Resolve(path); err == nil { // a link may lead to a file that is yet to be written
		path = target.Path
	}
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if dir := filepath.Dir(path); dir != path {
		return filepath.Join(realPath(dir), filepath.Base(path))
	}
	return path
}
