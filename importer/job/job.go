package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// Options say where the files of a job are.
type Options struct {
	// Dir is where the job's relative paths start; empty for the folder of the job file.
	Dir string
	// Files replace the files of sources, by their names. They are not relative to Dir.
	Files map[string]string
	// Keyring is the folder of the signing keys. It also remembers the times of files, and tells jobs of one name apart.
	Keyring string
	TempDir string
	// Node, if set, has the descriptions and the last editions by which the files are read. Adopt is as in importer.Options.
	Node  *client.Client
	Adopt bool
	// Checked, if set, is called once the job file is known to be sound, before any source is fetched or read. It gives Node.
	Checked func(*Job) (*client.Client, error)
	// Fetch gets the sources that are no files. Without it, a job that has one is refused.
	Fetch Fetch
	// Reading, if set, hears how much of a source has been fetched or read. It is called from several goroutines.
	Reading func(source, done string)
	// Prune removes the sources and descriptions that the job has made earlier and no longer mentions.
	Prune bool
	// Rematch matches the unchanged records anew, and TakeOver is as in compare.Options.
	Rematch, TakeOver bool
	// Recall leaves a file unread if the keyring remembers it. A dry run should not set it, since it explains each file before comparing it.
	Recall bool
	// AllowRemovals accepts that over half of the job's aliases go, and what rows.Options.Renumbered accepts.
	AllowRemovals bool
	// Matching, if set, is called before records are matched, and its result afterwards.
	Matching func() (done func())
	// Publishing, if set, hears how many records of a large load the cluster has published, and of how many.
	Publishing func(stored, records uint64)
	// Admit, if set, is called once all sources are compared. Its error stops the load before
	// anything is stored.
	Admit func() error
}

// maxReaders bounds the files that are read at once, and with them the memory.
const maxReaders = 4

// Job is a job file whose files have all been read. It must be closed.
type Job struct {
	Outputs []Output

	options Options
	// name is the one that the job file gives, or else its absolute path.
	name string
	// prefix is put before each subject that lacks it.
	prefix string
	// shown is how the settings of its sources name the job.
	shown   settings.Job
	sources []*Source // each after those that it copies
	// fields are those that the job names for each predicate, and predicates the whole schemas that result.
	fields     map[string]descriptions.Fields
	predicates []*assertion.Schema
	aliases    aliasTable
	// valueAliases are those that hold for only one predicate, by its name.
	valueAliases map[string]aliasTable
	// hasAliasFile says that some of them come from a table, which may be cut short.
	hasAliasFile bool
	// matching is nil unless the job matches records.
	matching *rows.Matching
	// inputs are the paths of all that the job reads.
	inputs []string
}

// Source is one source of a job, ready to be imported.
type Source struct {
	Name string
	// Position is its number in the job file, counted from 1.
	Position uint64
	// Origin is nil for a file or a folder.
	Origin *Origin
	Input  *mapping.Input
	Plan   *mapping.Plan

	mapping mapping.Mapping
	path    string
	copies  []*Source
	copied  bool
	// predicates are those of its claims, once it has been compared.
	predicates map[string]bool
}

// Open reads a job file and everything that it names. The job file is checked first, so that a
// slip in it shows before the large files are read.
func Open(ctx context.Context, path string, o Options) (*Job, error) {
	o.Dir = cmp.Or(o.Dir, filepath.Dir(path))
	j := &Job{options: o, inputs: []string{path}}
	if err := j.read(ctx, path); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), j.Close())
	}
	return j, nil
}

// Commanded names the sources that run a command.
func (j *Job) Commanded() (names []string) {
	for _, s := range j.sources {
		if s.Origin != nil && s.Origin.Command.Given() {
			names = append(names, s.Name)
		}
	}
	return names
}

// Close closes the files of the job.
func (j *Job) Close() (err error) {
	for _, s := range j.sources {
		if s.Input != nil {
			err = errors.Join(err, s.Input.Close())
		}
	}
	return err
}

func (j *Job) read(ctx context.Context, path string) error {
	spec, err := readSpec(path)
	if err != nil {
		return err
	}
	j.shown = settings.Job{Name: spec.Name, File: filepath.Base(path)}
	j.name = "name " + spec.Name
	if spec.Name == "" {
		if j.name, err = filepath.Abs(path); err != nil {
			return err
		}
	}
	if j.fields, err = readPredicates(spec.Predicates); err != nil {
		return spec.text.Explain(err)
	}
	if err := j.readPrefix(spec); err != nil {
		return err
	}
	if err := j.readMatch(spec); err != nil {
		return err
	}
	if err := j.declareSources(ctx, spec.Sources); err != nil {
		return spec.text.Explain(err)
	}
	for _, s := range j.sources {
		s.Position = spec.positions[s.Name]
		if j.matching == nil { // which names the records itself
			s.mapping = s.mapping.WithSubjectPrefix(j.prefix)
		}
	}
	if err := j.readAliases(ctx, spec.Aliases); err != nil {
		return err
	}
	if err := j.readOutputs(spec.Outputs); err != nil {
		return spec.text.Explain(err)
	}
	if j.options.Checked != nil {
		if j.options.Node, err = j.options.Checked(j); err != nil {
			return err
		}
	}
	if err := j.patchPredicates(ctx, j.options.Node); err != nil {
		return err
	}
	return j.planSources(ctx)
}

// planSources reads several files at a time, and reports the first source in the job's order that has a fault.
func (j *Job) planSources(ctx context.Context) error {
	var readers sync.WaitGroup
	slots := make(chan struct{}, min(runtime.GOMAXPROCS(0), maxReaders))
	faults := make([]error, len(j.sources))
	var failed atomic.Bool
	for i, s := range j.sources {
		slots <- struct{}{} // waiting here starts the sources in order, and none after a fault
		if failed.Load() {
			break
		}
		readers.Go(func() {
			defer func() { <-slots }()
			var err error
			if s.Input, err = j.openSource(ctx, s); err == nil {
				s.Input.Basis = &basis.ClusterLookup{Node: j.options.Node, Adopt: j.options.Adopt, Descriptions: j.predicates}
				s.Plan, err = j.plan(ctx, s)
			}
			if err != nil {
				faults[i] = fmt.Errorf("source %s: %w", table.Name(s.Name), inJobTerms(err))
				failed.Store(true)
			}
		})
	}
	readers.Wait()
	return cmp.Or(faults...)
}

// plan reads the file of a source, or recalls how it was read.
func (j *Job) plan(ctx context.Context, s *Source) (*mapping.Plan, error) {
	if !j.options.Recall {
		return s.Input.Plan(ctx, s.mapping, j.options.Keyring)
	}
	return importer.PlanEdition(ctx, s.Input, s.mapping, j.options.Keyring)
}

func (j *Job) declareSources(ctx context.Context, specs map[string]sourceSpec) error {
	names := slices.Sorted(maps.Keys(specs))
	for _, name := range slices.Sorted(maps.Keys(j.options.Files)) {
		if !slices.Contains(names, name) {
			return fmt.Errorf("--file names the source %s, but the job has %s", table.Quote(name), cmp.Or(table.List(names), "none"))
		}
	}
	declared, spellings := map[string]*Source{}, map[string]string{}
	var declare func(name string, copiers []string) error
	declare = func(name string, copiers []string) error {
		if slices.Contains(copiers, name) {
			return fmt.Errorf("%s copies itself, by way of %s: an original cannot be a copy of its copy", table.Name(name), table.List(copiers))
		}
		if declared[name] != nil {
			return nil
		}
		s, err := j.declareSource(ctx, name, specs[name])
		if err != nil {
			return fmt.Errorf("source %s: %w", table.Name(name), err)
		}
		same := spelling.SameSource(s.Name)
		if other, taken := spellings[same]; taken {
			return fmt.Errorf("%s and %s are spellings of one source: put its files in one folder, or rename one", table.Quote(other), table.Quote(name))
		}
		spellings[same] = name
		for _, original := range specs[name].Copies {
			if !slices.Contains(names, original) {
				return fmt.Errorf("%s copies %s, but the job's sources are %s", table.Name(name), table.Quote(original), table.List(names))
			}
			if err := declare(original, append(copiers, name)); err != nil {
				return err
			}
			s.copies, declared[original].copied = append(s.copies, declared[original]), true
		}
		declared[name], j.sources = s, append(j.sources, s)
		return nil
	}
	for _, name := range names {
		if err := declare(name, nil); err != nil {
			return err
		}
	}
	return nil
}

func (j *Job) declareSource(ctx context.Context, name string, spec sourceSpec) (*Source, error) {
	switch {
	case table.CleanName(name) == "":
		return nil, errors.New("it needs a name")
	case spec.Mapping == nil:
		return nil, errors.New(`give "file" and "mapping"`)
	}
	m, err := j.mapping(ctx, spec.Mapping)
	if err != nil {
		return nil, err
	}
	m.Source = table.CleanName(name)
	if spec.Class != "" {
		m.SourceClass, m.SourceClassColumn = spec.Class, ""
	}
	if j.matching != nil {
		if err := j.matching.Name(&m); err != nil {
			return nil, err
		}
	}
	trial := m
	trial.Timestamp = cmp.Or(m.Timestamp, "2000-01-01") // the file will give one
	if _, err := mapping.NewMapper(trial); err != nil {
		return nil, inJobTerms(err)
	}
	s := &Source{Name: m.Source, mapping: m}
	return s, j.locate(s, spec, j.options.Files[name])
}

func (j *Job) mapping(ctx context.Context, spec *mappingSpec) (m mapping.Mapping, err error) {
	switch {
	case spec == nil:
		m.Confidence = 1
	case spec.path != "":
		m, err = mapping.LoadMapping(ctx, j.path(spec.path))
	default:
		m = spec.inline
		err = m.ReadLookupFiles(ctx, j.options.Dir)
	}
	j.inputs = append(j.inputs, m.LookupPaths...)
	return m, err
}

// path resolves the path of something that the job reads, and notes it so that no output replaces it.
func (j *Job) path(written string) string {
	j.inputs = append(j.inputs, j.resolve(written))
	return j.resolve(written)
}

func (j *Job) resolve(written string) string {
	if filepath.IsAbs(written) {
		return written
	}
	return filepath.Join(j.options.Dir, written)
}

func (j *Job) open(ctx context.Context, path string, m mapping.Mapping) (*mapping.Input, error) {
	return mapping.OpenPath(ctx, path, m.File.Member, table.Resources{TempDir: j.options.TempDir})
}
