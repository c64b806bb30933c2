package yamlfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

type point struct {
	X int `yaml:"x,omitempty"`
}

type inlined struct {
	Depth int `yaml:"depth"`
}

type tree struct {
	Name     string           `yaml:"name"`
	With     string           `yaml:"with"`
	Children []*tree          `yaml:"children"`
	Points   map[string]point `yaml:"points"`
	Since    time.Time        `yaml:"since"`
	Any      any              `yaml:"any"`
	Inlined  inlined          `yaml:",inline"`
	Hidden   string           `yaml:"-"`
	Untagged string
}

func TestErrorsHaveTheLineAndWhatBelongsThere(t *testing.T) {
	const keys = "name, with, children, points, since, any, depth"
	unknown := func(n int) string {
		return strings.TrimSuffix(strings.Repeat(`line 1: unknown key "q": the keys here are x; `, n), "; ")
	}
	points := func(n int) (text string) {
		for i := range n {
			text += fmt.Sprintf("p%d: {q: 1}, ", i)
		}
		return "points: {" + text + "}"
	}
	for content, want := range map[string]string{
		"children:\n- size: 1": `line 2: unknown key "size": the keys here are ` + keys,
		"children:\n- 7":       "line 2: keys with values belong here: " + keys,
		"points: {a: 1}":       "line 1: keys with values belong here: x",
		"points: 1":            "line 1: names with their values belong here, as in {name: …}",
		"{size:1}":             `line 1: unknown key "size:1": the keys here are ` + keys,
		"depth: deep":          "line 1: a whole number belongs here",
		`depth: !!str "7"`:     "line 1: a whole number belongs here",
		"name: a\nname: b":     `line 2: mapping key "name" already defined at line 1: remove or rename one of the two`,
		points(5):              unknown(5),
		points(7):              unknown(5) + "; and 2 more",
		"name: a\n\nany: 'b":   "line 3: found unexpected end of stream: close the quotes that begin there",
		"name: a\n---\n---\n7": `line 3: it has more than one YAML document: remove the line "---"`,
		"name: a\n---\n'b":     "line 3: found unexpected end of stream: close the quotes that begin there",
		"children:\n- with: “-”": `line 2, column 9 (U+201C) is a typographic quote: unless it belongs to a name, replace it with " or ' ` +
			`(line 2: “-” has typographic quotes: replace them with " or ', or put those around it if they belong to the text)`,
		"with: '“-”'":      "<nil>",
		"name: “-”":        "<nil>",
		"any: [with, “-”]": "<nil>",
	} {
		if got := fmt.Sprint(Text(content).Decode(new(tree), nil)); got != want {
			t.Errorf("%q:\n got %s\nwant %s", content, got, want)
		}
	}
}

func TestAShapeReplacesTheListOfKeys(t *testing.T) {
	shapes := map[string]string{"yamlfile.point": "a point such as {x: 1} belongs here"}
	for content, want := range map[string]string{
		"points: {a: 1}":      "line 1: a point such as {x: 1} belongs here",
		"points: {a: {q: 1}}": `line 1: unknown key "q": a point such as {x: 1} belongs here`,
	} {
		if err := Text(content).Decode(new(tree), shapes); fmt.Sprint(err) != want {
			t.Errorf("%q gives %v", content, err)
		}
	}
}

func TestAnErrorOfAValueItselfIsPassedOn(t *testing.T) {
	if _, ok := errors.AsType[*time.ParseError](Text("since: the end of stream").Decode(new(tree), nil)); !ok {
		t.Error("it is not the error of the time")
	}
}

func TestOnlyValuesAreTidied(t *testing.T) {
	var got tree
	if err := Text("any: {'7': '7', a\u00a0: \u00a0true, split: '7', b: !!str 7}").Decode(&got, nil); err != nil {
		t.Fatal(err)
	}
	if want := "map[string]interface {}{\"7\":7, \"a\\u00a0\":true, \"b\":\"7\", \"split\":\"7\"}"; fmt.Sprintf("%#v", got.Any) != want {
		t.Errorf("got %#v, want %s", got.Any, want)
	}
}

func TestExplainPointsAtACharacterThatIsHardToSee(t *testing.T) {
	cause := errors.New("it is wrong")
	for content, want := range map[string]string{
		"name: a":                  "it is wrong",
		"name: a\nété：b":           "line 2, column 4 (U+FF1A) is a full-width colon: replace it with : and a space (it is wrong)",
		"name: a\x1b":              "line 1, column 8 (U+001B) is a control character: remove it, and save the file as UTF-8 (it is wrong)",
		"name: |\n  a\n  \tb: “c”": `line 3, column 7 (U+201C) is a typographic quote: unless it belongs to a name, replace it with " or ' (it is wrong)`,
	} {
		if err := Text(content).Explain(cause); !errors.Is(err, cause) || err.Error() != want {
			t.Errorf("%q gives %v", content, err)
		}
		if err := Text(content).Explain(nil); err != nil {
			t.Errorf("without an error, %q gives %v", content, err)
		}
	}
}

func TestAFileOfSixteenMiBIsReadWhole(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "large.yaml")
	if _, err := Read(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing file gives %v", err)
	}
	if _, err := Read(dir); err == nil {
		t.Error("a folder is read")
	}
	if err := os.WriteFile(path, []byte(strings.Repeat(" ", maxBytes)), 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := Read(path); err != nil || len(text) != maxBytes {
		t.Errorf("got %d bytes and %v", len(text), err)
	}
}
