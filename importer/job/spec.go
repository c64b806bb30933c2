package job

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/importer/yamlfile"
)

// spec is a job file as it is written.
type spec struct {
	Name          string                          `yaml:"name"`
	SubjectPrefix string                          `yaml:"subject_prefix"`
	Sources       map[string]sourceSpec           `yaml:"sources"`
	Predicates    map[string]map[string]yaml.Node `yaml:"predicates"`
	Aliases       []aliasSpec                     `yaml:"aliases"`
	Match         *rows.Spec                      `yaml:"match"`
	Outputs       []map[string]yaml.Node          `yaml:"outputs"`
	text          yamlfile.Text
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
	File    string            `yaml:"file"`
	Origin  Origin            `yaml:",inline"`
	Class   string            `yaml:"class"`
	Mapping *mappingSpec      `yaml:"mapping"`
	Copies  mapping.OneOrMore `yaml:"copies"`
}

// aliasSpec gives other names of an entity. With a File, Alias and Canonical are its columns.
// With a Predicate, it only makes values of that predicate equal.
type aliasSpec struct {
	Alias     mapping.OneOrMore `yaml:"alias"`
	Canonical string            `yaml:"canonical"`
	Predicate string            `yaml:"predicate"`
	File      string            `yaml:"file"`
	Mapping   *mappingSpec      `yaml:"mapping"`
}

// mappingSpec is the path of a mapping file, or else the mapping itself.
type mappingSpec struct {
	path   string
	inline mapping.Mapping
}

// UnmarshalYAML has the older of the two signatures, because only that one refuses unknown keys.
func (m *mappingSpec) UnmarshalYAML(decode func(any) error) (err error) {
	if decode(&m.path) != nil {
		m.inline, err = mapping.DecodeMapping(decode)
	}
	return err
}

func readSpec(path string) (s *spec, err error) {
	s = new(spec)
	if s.text, err = yamlfile.Read(path); err != nil {
		return nil, err
	}
	if err := s.text.Decode(s, shapes); err != nil {
		return nil, err
	}
	if len(s.Sources)+len(s.Predicates)+len(s.Aliases)+len(s.Outputs) == 0 && s.Name == "" { // a name alone is enough to prune
		return nil, errors.New(`it describes nothing: give "sources", "predicates" or "aliases"`)
	}
	s.positions, err = positionsIn(s.text)
	return s, err
}

// shapes say what the parts of a job look like, by the names that the YAML decoder has for them.
var shapes = map[string]string{
	"map[string]job.sourceSpec":       `each source stands under its name, as in "survey: {file: survey.csv, mapping: survey.yaml}"`,
	"map[string]map[string]yaml.Node": `each predicate stands under its name, as in "depth: {type: number}"`,
	"map[string]yaml.Node":            `keys belong here, as in "{type: number}" for a predicate or "{table: wells.csv}" for an output`,
	"[]job.aliasSpec":                 `aliases are a list, as in "- {alias: NYC, canonical: New York}"`,
	"[]map[string]yaml.Node":          `outputs are a list, as in "- {table: wells.csv}"`,
}

var importFlag = regexp.MustCompile(` --([a-z][a-z-]+)`)

// advice rewrites what the importer says of the flags that "stemectl load" lacks. Quoted texts are the user's.
var advice = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|--object-type (\S+)=(\w+)|\B--[a-z][a-z-]+`)

// InJobTerms names the keys of a mapping where the importer's remarks on a file name flags.
func InJobTerms(remarks ...string) []string {
	worded := make([]string, len(remarks))
	for i, remark := range remarks {
		worded[i] = advice.ReplaceAllStringFunc(remark, func(found string) string {
			switch parts := advice.FindStringSubmatch(found); {
			case found[0] == '"':
				return found
			case parts[1] != "":
				return fmt.Sprintf(`"columns: {%s: {object_type: %s}}" in the mapping`, parts[1], parts[2])
			}
			return "the mapping's " + strings.ReplaceAll(found[2:], "-", "_")
		})
	}
	return worded
}

// inJobTerms says where a flag of "stemectl import" goes, if the error asks for one.
func inJobTerms(err error) error {
	m := importFlag.FindStringSubmatch(" " + err.Error())
	if m == nil || errors.As(err, new(*table.Ambiguity)) { // which names the keys itself
		return err
	}
	return fmt.Errorf("%w (in a job, --%s is the mapping's key %s)", err, m[1], strings.ReplaceAll(m[1], "-", "_"))
}

// errComma refuses a text with a comma under a key that takes a list.
func errComma(key string, text *yaml.Node) error {
	var items []string
	for item := range strings.SplitSeq(text.Value, ",") {
		items = append(items, table.YAMLWord(strings.TrimSpace(item)))
	}
	return fmt.Errorf("line %d: %s has a comma outside a list: write %[2]s: [%[3]s] for several values, or %[2]s: [%[4]s] for one",
		text.Line, key, strings.Join(items, ", "), table.YAMLWord(text.Value))
}
