package job

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// maxJobBytes bounds a job file. Larger tables of aliases belong in files of their own.
const maxJobBytes = 16 << 20

// spec is a job file as it is written.
type spec struct {
	Name       string                          `yaml:"name"`
	Sources    map[string]sourceSpec           `yaml:"sources"`
	Predicates map[string]map[string]yaml.Node `yaml:"predicates"`
	Aliases    []aliasSpec                     `yaml:"aliases"`
	// positions are those of the sources, by their clean names.
	positions map[string]uint64
}

// positionsIn numbers the sources in the order in which a job file has them.
func positionsIn(file []byte) (map[string]uint64, error) {
	var job struct {
		Sources map[string]yaml.Node `yaml:"sources"`
	}
	err := yaml.Unmarshal(file, &job)
	positions := map[string]uint64{}
	for i, name := range slices.SortedFunc(maps.Keys(job.Sources), func(a, b string) int {
		return cmp.Or(cmp.Compare(job.Sources[a].Line, job.Sources[b].Line), cmp.Compare(job.Sources[a].Column, job.Sources[b].Column))
	}) {
		positions[table.CleanName(name)] = uint64(i + 1)
	}
	return positions, err
}

type sourceSpec struct {
	File    string             `yaml:"file"`
	Class   string             `yaml:"class"`
	Mapping *mappingSpec       `yaml:"mapping"`
	Copies  importer.OneOrMore `yaml:"copies"`
}

// aliasSpec gives other names of an entity. With a File, Alias and Canonical are its columns.
type aliasSpec struct {
	Alias     importer.OneOrMore `yaml:"alias"`
	Canonical string             `yaml:"canonical"`
	File      string             `yaml:"file"`
	Mapping   *mappingSpec       `yaml:"mapping"`
}

// mappingSpec is the path of a mapping file, or else the mapping itself.
type mappingSpec struct {
	path   string
	inline importer.Mapping
}

// UnmarshalYAML has the older of the two signatures, because only that one refuses unknown keys.
func (m *mappingSpec) UnmarshalYAML(decode func(any) error) (err error) {
	if decode(&m.path) != nil {
		m.inline, err = importer.DecodeMapping(decode)
	}
	return err
}

func readSpec(path string) (*spec, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	limited := &io.LimitedReader{R: f, N: maxJobBytes + 1}
	var file bytes.Buffer
	d := yaml.NewDecoder(io.TeeReader(limited, &file))
	d.KnownFields(true)
	s := new(spec)
	err = d.Decode(s)
	more := err == nil && !errors.Is(d.Decode(new(yaml.Node)), io.EOF)
	switch {
	case limited.N == 0:
		return nil, fmt.Errorf("it is larger than %d MiB: keep tables of aliases in files of their own", maxJobBytes>>20)
	case err != nil && !errors.Is(err, io.EOF):
		return nil, inPlainWords(err)
	case more:
		return nil, errors.New(`it has more than one YAML document: remove the line "---"`)
	case len(s.Sources)+len(s.Predicates)+len(s.Aliases) == 0 && s.Name == "": // a name alone is enough to prune
		return nil, errors.New(`it describes nothing: give "sources", "predicates" or "aliases"`)
	}
	s.positions, err = positionsIn(file.Bytes())
	return s, err
}

var (
	unknownKey = regexp.MustCompile(`field (.*) not found in type (\S+)$`)
	wrongShape = regexp.MustCompile(`cannot unmarshal .* into (\S+)$`)

	// shapes say what the parts of a job look like, by the names that the YAML decoder has for them.
	shapes = map[string]string{
		"job.spec":                        "a job has the keys name, sources, predicates and aliases",
		"map[string]job.sourceSpec":       `each source stands under its name, as in "survey: {file: survey.csv, mapping: survey.yaml}"`,
		"job.sourceSpec":                  "a source has the keys file, mapping, class and copies",
		"map[string]map[string]yaml.Node": `each predicate stands under its name, as in "depth: {type: number}"`,
		"map[string]yaml.Node":            `a description has keys, as in "{type: number}"`,
		"[]job.aliasSpec":                 `aliases are a list, as in "- {alias: NYC, canonical: New York}"`,
		"job.aliasSpec":                   "an alias has the keys alias and canonical, and a table of them also file and mapping",
		"importer.Mapping":                `a mapping is the path of a mapping file, or has the keys of one`,
	}
)

// inPlainWords replaces the Go types in the decoder's errors with what belongs there.
func inPlainWords(err error) error {
	faults, ok := errors.AsType[*yaml.TypeError](err)
	if !ok {
		return err
	}
	lines := make([]string, len(faults.Errors))
	for i, fault := range faults.Errors {
		if m := unknownKey.FindStringSubmatch(fault); m != nil {
			fault = strings.TrimSuffix(fault, m[0]) + strings.TrimSuffix(fmt.Sprintf("unknown key %q: %s", m[1], shapes[m[2]]), ": ")
		} else if m := wrongShape.FindStringSubmatch(fault); m != nil && shapes[m[1]] != "" {
			fault = strings.TrimSuffix(fault, m[0]) + shapes[m[1]]
		}
		lines[i] = fault
	}
	return errors.New(strings.Join(lines, "; "))
}

var importFlag = regexp.MustCompile(` --([a-z][a-z-]+)`)

// inJobTerms says where a flag of "stemectl import" goes, if the error asks for one.
func inJobTerms(err error) error {
	m := importFlag.FindStringSubmatch(" " + err.Error())
	if m == nil {
		return err
	}
	return fmt.Errorf("%w (in a job, --%s is the mapping's key %s)", err, m[1], strings.ReplaceAll(m[1], "-", "_"))
}
