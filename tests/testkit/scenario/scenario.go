package scenario

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/query"
)

var rewrite = flag.Bool("rewrite", false, "write the responses into the files of scenarios instead of comparing them")

const indent = "  "

// Command answers one call. A command that only writes returns nil, and is not repeated.
type Command func(c *Call) (response any, err error)

// Run runs each file that matches testdata/*.txt as a subtest with an index of its own.
func Run(t *testing.T, commands map[string]Command) {
	paths, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("found no scenarios: %v", err)
	}
	failed := new(failures)
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			f := file{World: New(t), commands: commands, failed: failed}
			f.run(path)
		})
	}
}

// file is a scenario while it runs.
type file struct {
	*World
	commands map[string]Command
	failed   *failures
	// cursor is the one in the last response.
	cursor string
}

func (f *file) run(path string) {
	text, err := os.ReadFile(path)
	f.must(err)
	var rewritten strings.Builder
	lines := strings.SplitAfter(string(text), "\n")
	for i := 0; i < len(lines); i++ {
		rewritten.WriteString(lines[i])
		command, ok := strings.CutPrefix(strings.TrimSpace(lines[i]), "> ")
		if !ok {
			continue
		}
		number, body := i+1, ""
		for ; i+1 < len(lines) && strings.HasPrefix(lines[i+1], indent); i++ {
			body += lines[i+1]
		}
		got := f.execute(command, body)
		rewritten.WriteString(got)
		if got != body && !*rewrite {
			f.t.Errorf("%s:%d: %s\ngot:\n%swant:\n%s", path, number, command, got, body)
		}
	}
	if *rewrite {
		f.must(os.WriteFile(path, []byte(rewritten.String()), 0o600))
	}
}

// execute returns the lines that belong below a command.
func (f *file) execute(command, body string) string {
	words := fields(command)
	switch words[0] {
	case "write":
		f.Write(body)
		return body
	case "start-search":
		f.StartSearch("")
		return ""
	case "pause-search":
		f.PauseSearch()
		return ""
	}
	if f.commands[words[0]] == nil {
		f.t.Fatalf("%q is not a command", words[0])
	}
	response, err := f.call(words, nil)
	if response == nil && err == nil {
		return ""
	}
	printed := f.Print(response, err)
	for before := -1; f.failed.count() > before; {
		before = f.failed.count()
		f.failed.arm()
		if again, err := f.call(words, f.failed); !strings.Contains(fmt.Sprint(err), errDisk.Error()) && f.Print(again, err) != printed {
			f.t.Errorf("%s\nhides a failure at %s, and answers:\n%s", command, f.failed.last(), f.Print(again, err))
		}
	}
	if v := reflect.Indirect(reflect.ValueOf(response)); err == nil && v.Kind() == reflect.Struct {
		if cursor := v.FieldByName("NextCursor"); cursor.IsValid() {
			f.cursor = cursor.String()
		}
	}
	return indent + strings.ReplaceAll(printed, "\n", "\n"+indent) + "\n"
}

func (f *file) call(words []string, failed *failures) (any, error) {
	c := &Call{World: f.World, arguments: parseArguments(f.t, words[1:]), Context: f.t.Context(), lastCursor: f.cursor}
	c.Options = query.Options{At: f.Log.Clock, Scope: c.Text("key")}
	c.Options.Consistency.KnownAt = c.Time("known_at")
	shrink := c.Int("shrink", 1)
	c.Engine = f.NewEngine(func(v query.View) query.View { return view{v, shrink, failed} })
	if f.paused {
		c.Context = impatient{c.Context}
	}
	defer c.checkUsed()
	return f.commands[words[0]](c)
}

// impatient is a context whose end always seems near and never comes. A read with it does not wait
// for the search index, and still has all the time that it needs.
type impatient struct{ context.Context }

func (impatient) Deadline() (time.Time, bool) { return time.Now().Add(10 * time.Millisecond), true }
