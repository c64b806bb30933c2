package job

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// Origin is where the table of a source comes from, if that is no file. Its texts are as the job has them,
// with ${NAME} in the place of a secret.
type Origin struct {
	URL     string            `yaml:"url"`
	Headers map[string]string `yaml:"headers"`
	Command Command           `yaml:"command"`
	// Timeout bounds the whole download or run; 0 leaves that to Fetch.
	Timeout time.Duration `yaml:"timeout"`
}

// Command is a line for a shell, or else a program with its arguments.
type Command struct {
	Line  string
	Words []string
}

// UnmarshalYAML reads either form.
func (c *Command) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		return n.Decode(&c.Line)
	}
	return n.Decode(&c.Words)
}

// Given reports whether there is a command.
func (c Command) Given() bool { return strings.TrimSpace(c.Line) != "" || len(c.Words) > 0 }

// Fetch gets all of a table or fails. Commands run in dir. member is as in table.Options.
type Fetch func(ctx context.Context, from Origin, dir, member string, r table.Resources) (*mapping.Input, error)

// IsURL reports whether what stands in the place of a path is a URL.
func IsURL(path string) bool {
	scheme, _, found := strings.Cut(strings.ToLower(path), "://")
	return found && (scheme == "http" || scheme == "https")
}

// locate gives a source its path or its origin. given, if set, replaces what the job says.
func (j *Job) locate(s *Source, spec sourceSpec, given string) error {
	from := spec.Origin
	if IsURL(spec.File) && from.URL == "" {
		from.URL, spec.File = spec.File, ""
	}
	switch commanded := from.Command.Given(); {
	case spec.File != "" && (from.URL != "" || commanded), from.URL != "" && commanded:
		return errors.New(`give only one of "file", "url" and "command"`)
	case from.Headers != nil && from.URL == "":
		return errors.New(`"headers" needs a "url"`)
	case from.Timeout < 0 || from.Timeout > 0 && spec.File != "":
		return errors.New(`"timeout" takes a time such as 10m, and needs a "url" or a "command"`)
	case spec.File != "":
		s.path = j.path(spec.File)
	case from.URL != "" || commanded:
		s.Origin = &from
	case given == "":
		return errors.New(`give "file" and "mapping", or "url" or "command" in the place of "file"`)
	}
	for _, word := range append(strings.Fields(from.Command.Line), from.Command.Words...) {
		path := j.resolve(strings.Trim(word, `"'<;|`))
		if info, err := os.Stat(path); err == nil && !info.IsDir() {
			j.inputs = append(j.inputs, path)
		}
	}
	if IsURL(given) { // the job's headers are for the job's server
		s.path, s.Origin = "", &Origin{URL: given, Timeout: from.Timeout}
	} else if given != "" {
		s.path, s.Origin, j.inputs = given, nil, append(j.inputs, given)
	}
	return nil
}

func (j *Job) openSource(ctx context.Context, s *Source) (*mapping.Input, error) {
	r := table.Resources{TempDir: j.options.TempDir}
	if j.options.Reading != nil {
		r.Progress = func(done string) { j.options.Reading(s.Name, done) }
	}
	switch {
	case s.Origin == nil:
		return mapping.OpenPath(ctx, s.path, s.mapping.File.Member, r)
	case j.options.Fetch == nil:
		return nil, errors.New("only stemectl fetches a URL or runs a command")
	}
	return j.options.Fetch(ctx, *s.Origin, j.options.Dir, s.mapping.File.Member, r)
}

// Home is the path of a source's file. For a source without one, it is where that could lie.
func (j *Job) Home(s *Source) string {
	if s.Origin == nil {
		return s.Input.Path
	}
	return filepath.Join(j.options.Dir, strings.NewReplacer("/", "-", `\`, "-", ":", "-").Replace(s.Name)+".table")
}
