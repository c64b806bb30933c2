package yamlfile

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

type part struct {
	Share float64 `yaml:"share"`
	Rows  int     `yaml:"header_row"`
	Exact bool    `yaml:"exact"`
}

type settings struct {
	Name        string            `yaml:"name"`
	Description string            `yaml:"description"`
	Columns     []string          `yaml:"columns"`
	Part        part              `yaml:"part"`
	Wait        time.Duration     `yaml:"wait"`
	Lookup      map[string]string `yaml:"lookup"`
}

func decode(t *testing.T, content string) (s settings, _ error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "settings.yaml")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	text, err := Read(path)
	if err == nil {
		err = text.Decode(&s, nil)
	}
	return s, err
}

func TestWhatHasOneMeaningIsRead(t *testing.T) {
	for content, want := range map[string]settings{
		"": {},
		`part: {share: "0.9", header_row: '3', exact: "true"}`: {Part: part{0.9, 3, true}},
		`part: {exact: "yes"}`:                                 {Part: part{Exact: true}},
		`{name: "1.10", columns: ["007", "TRUE", "null"]}`:     {Name: "1.10", Columns: []string{"007", "TRUE", "null"}},
		"part: {share: 0.9\u00a0}\ncolumns: [a,\u00a0b]":       {Part: part{Share: 0.9}, Columns: []string{"a", "b"}},
		"name: \"\u00a0a\"\ncolumns: [b\u00a0c, \u00a0]":       {Name: "\u00a0a", Columns: []string{"b\u00a0c", "\u00a0"}},
		"\ufeffname: a\r\n\x1a":                                {Name: "a"},
		"\xff\xfen\x00a\x00m\x00e\x00:\x00 \x00a\x00":          {Name: "a"},
		"---\nname:\ta\n---\n":                                 {Name: "a"},
		"name: '“a”'\ndescription: “b”\nlookup: {“c”: ‘d’}":    {Name: "“a”", Description: "“b”", Lookup: map[string]string{"“c”": "‘d’"}},
		"name: „Zeit“\ncolumns: [„]":                           {Name: "„Zeit“", Columns: []string{"„"}},
		"columns: [Côte d’Ivoire, ‘Ewa]":                       {Columns: []string{"Côte d’Ivoire", "‘Ewa"}},
	} {
		if got, err := decode(t, content); err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%q gives %+v (%v), want %+v", content, got, err, want)
		}
	}
}

func TestATabWithinATextIsNotBlamed(t *testing.T) {
	if _, err := decode(t, "name: |\n  a\n  \tb\nsize: 1"); err == nil || !strings.HasPrefix(err.Error(), "line 4: unknown key") {
		t.Error(err)
	}
}

func TestErrorsSayWhatToChange(t *testing.T) {
	for content, want := range map[string]string{
		"part:\n\tshare: 1":                    "line 2, column 1 (U+0009) is a tab: indent with spaces",
		"part:\n  share: 1\n \texact: true":    "line 3, column 2 (U+0009) is a tab",
		"part:\n\u00a0\u00a0share: 1":          "line 2, column 1 (U+00A0) is a no-break or invisible space: replace it",
		"name: a\nwait:\u00a01s":               "line 2, column 6 (U+00A0)",
		"name\u00a0: a":                        "line 1, column 5 (U+00A0)",
		"name: a\n\ufeffwait: 1s":              "line 2, column 1 (U+FEFF)",
		"columns:\n  – a":                      "begin the entries of a list with -",
		"with: “-”":                            "line 1: “-” has typographic quotes: replace them",
		"part: {„share“: 1}":                   "line 1, column 8 (U+201E) is a typographic quote",
		"wait: 1s\nname: caf\xe9":              "line 2 is not UTF-8",
		`name: "\d+"`:                          "in single quotes, as in",
		"```yaml\nname: a\n```":                "fence of a Markdown block",
		"name: *":                              "put a value that begins with",
		"columns: [${A}]":                      "put a value that contains",
		"name: 'a":                             "close the quotes",
		"name: a: b":                           `contains ": " in single quotes`,
		"name: a\nname: b":                     "remove or rename one",
		"part: {share: high}":                  "line 1: a number belongs here",
		`part: {header_row: "010"}`:            "a whole number belongs here",
		"part: {exact: maybe}":                 "true or false belongs here",
		"part: 1":                              "keys with values belong here: share, header_row, exact",
		"wait: 30":                             "such as 90s",
		"columns: a":                           "a list belongs here",
		"name: [a]":                            "a single value belongs here",
		"lookup: [a]":                          "names with their values",
		"part: {Header-Row: 1}":                `unknown key "Header-Row": write header_row`,
		"colums: [a]":                          "write columns",
		"part: {share:1}":                      "write a space after the colon",
		"part: {size: 1}":                      "the keys here are share, header_row, exact",
		"{a: 1, b: 1, c: 1, d: 1, e: 1, f: 1}": "; and 1 more",
		"name: a\n---\nname: b":                "more than one YAML document",
		strings.Repeat(" ", maxBytes+1):        "larger than 16 MiB",
	} {
		if _, err := decode(t, content); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q gives %v, want %q", content, err, want)
		}
	}
}

func TestASeparatorKeepsItsUnusualSpaces(t *testing.T) {
	var got map[string]string
	if err := Text("with: \u00a0/\u00a0").Decode(&got, nil); err != nil || got["with"] != "\u00a0/\u00a0" {
		t.Errorf("got %q (%v)", got, err)
	}
}
