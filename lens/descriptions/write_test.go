package descriptions_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// schema reads one from words such as "weight type=number prefer=a,b".
func schema(t *testing.T, text string) *assertion.Schema {
	words := strings.Fields(text)
	fields := map[string]any{"name": words[0]}
	for _, word := range words[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "aliases", "prefer", "allow":
			fields[key] = strings.Fields(strings.ReplaceAll(value, ",", " "))
		case "removed", "changes", "loose_text", "ordered":
			fields[key] = true
		default:
			fields[key] = value
		}
	}

	raw, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	p, err := assertion.DecodeSchemaJSON(raw)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func reading(f *querytest.Fixture) func(string) (*v1.Predicate, error) {
	return func(name string) (known *v1.Predicate, err error) {
		err = f.Engine.With(f.Context(), f.Options, func(r query.Reader) (err error) {
			known, err = r.Descriptions(name)
			return err
		})
		return known, err
	}
}

// rulesOf writes the standing rules that apply to a name.
func rulesOf(f *querytest.Fixture, name string) string {
	known, err := reading(f)(name)
	if err != nil {
		f.Fatal(err)
	}
	if known.Description == nil {
		return ""
	}
	return strings.TrimSpace(strings.Join(known.Description.Prefer, ",") + " " + known.Description.Lens)
}

func TestWhatAWriteCopiesAndDrops(t *testing.T) {
	for _, c := range []struct{ name, stored, written, rules, warnings string }{
		{"a renaming", "old prefer=a,b lens=recency", "new aliases=old", "a,b recency", `rules: prefer "a" then "b" and lens "recency"`},
		{"an alias of another predicate", "old aliases=x prefer=a", "new aliases=x", "a", `rules: prefer "a"|"old" loses the alias "x"`},
		{"an alias gets its own schema", "new aliases=old prefer=a", "old", "a", `rules: prefer "a"|"new" loses the alias "old"`},
		{"several names", "a; b prefer=first; c prefer=second", "new aliases=c,b,a", "first", `the name "b"`},
		{"it states a rule", "old prefer=a", "new aliases=old lens=recency", "recency", ""},
		{"it clears a rule", "old prefer=a", "new aliases=old prefer=", "", ""},
		{"it has a rule", "new prefer=b; old prefer=a", "new aliases=old", "b", ""},
		{"it has cleared its rule before", "new prefer=; old prefer=a", "new aliases=old", "a", `prefer "a"`},
		{"it has the name already", "old prefer=a; new aliases=old", "new aliases=old type=code", "", ""},
		{"a repeated schema moves no name", "old; new aliases=old type=code prefer=a", "old", "a", ""},
		{"a removal", "old type=code aliases=x prefer=a", "old removed", "", ""},
		{"only a rule is given", "w type=number unit=kg aliases=x,y", "w prefer=a aliases=y", "a", `"w" is no longer read together with "x"`},
		{"an inherited alias stays", "old aliases=x; new aliases=old", "new aliases=old type=code", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := querytest.Empty(t)
			for text := range strings.SplitSeq(c.stored, ";") {
				f.Write(schema(t, text))
			}

			asked := schema(t, c.written)
			write, err := descriptions.Prepare(asked, reading(f))
			if err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(asked, schema(t, c.written)) {
				t.Errorf("the caller's description has become %+v", asked)
			}

			f.Write(write.Description)
			if got := rulesOf(f, asked.Name); got != c.rules {
				t.Errorf("the rules are %q, want %q", got, c.rules)
			}

			want := strings.FieldsFunc(c.warnings, func(r rune) bool { return r == '|' })
			if len(write.Warnings) != len(want) {
				t.Fatalf("the warnings are %+v, want %q", write.Warnings, want)
			}
			for i, warning := range write.Warnings {
				if !strings.Contains(warning.Message, want[i]) {
					t.Errorf("warning %d is %q, want %q", i, warning.Message, want[i])
				}
			}
		})
	}
}

// Whatever overlaps there are, a name keeps its rules when a predicate without any takes it over.
func TestARenamedPredicateKeepsItsRules(t *testing.T) {
	copied := 0
	kindtest.EachSeed(t, 8, func(t *testing.T, seed uint64) {
		f := querytest.Empty(t)
		h := historytest.New(f, seed, kindtest.Profile{Predicates: []string{"a", "b", "c"}, Weights: map[string]int{"schema": 200, "renaming": 50}})
		for round := range 6 {
			h.Steps(5)
			old := kindtest.Pick(h.Random, h.Profile.Predicates...)
			before := rulesOf(f, old)

			renamed := schema(t, fmt.Sprintf("new%d aliases=%s", round, old))
			f.Write(f.WithBasis(renamed))
			if after := rulesOf(f, old); after != before || rulesOf(f, renamed.Name) != before {
				t.Fatalf("the rules of %s were %q, and are %q", old, before, after)
			}
			if before != "" {
				copied++
			}
		}
	})
	if copied == 0 {
		t.Error("no name had rules")
	}
}
