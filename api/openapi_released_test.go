package api_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// restatedInDocument lists what the document of 0.2 says and today's does not, each with its reason.
var restatedInDocument = map[string]string{
	"/components/schemas/AssertionInput/properties/source_metadata/description no longer mentions 8":    "8 KiB is given as 8192 bytes",
	"/components/schemas/PreparedAssertion/properties/source_metadata/description no longer mentions 8": "8 KiB is given as 8192 bytes",

	"/paths//v1/diff/get/parameters/from/required is gone": "import can take its place",

	"/paths//v1/search/get/parameters/min_similarity/description no longer mentions 3":   "the default is 0.2 instead of 0.3",
	"/paths//v1/search/post/parameters/min_similarity/description no longer mentions 3":  "the default is 0.2 instead of 0.3",
	"/paths//v1/search/get/parameters/q/schema/maxLength is 1.048576e+06, not 2000":      "a query may be as long as a text",
	"/components/schemas/SearchRequest/properties/q/maxLength is 1.048576e+06, not 2000": "a query may be as long as a text",

	"/paths//v1/lint/get/parameters/kind/schema/pattern is " + kindsPattern("near_subjects|near_sources") +
		", not " + kindsPattern("near_subjects"): "it accepts one more kind",
}

func kindsPattern(near string) string {
	kinds := "(near_predicates|" + near + "|misfit|stale|orphaned)"
	return "^" + kinds + "(," + kinds + ")*$"
}

// The document keeps every constraint, default, example and description of 0.2. TestReleasedRoutes
// checks only what would break a program.
func TestDocumentLosesNothing(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	file, err := os.Open("testdata/released/0.2/openapi.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	var released, today map[string]any
	if err := json.NewDecoder(unpacked).Decode(&released); err != nil {
		t.Fatal(err)
	}
	if err := json.NewDecoder(newFixture(t).get("/openapi.json").Body).Decode(&today); err != nil {
		t.Fatal(err)
	}
	delete(released["info"].(map[string]any), "version")
	schemas := today["components"].(map[string]any)["schemas"].(map[string]any)
	for _, loss := range documentLosses("", released, today, today, schemas) {
		if restatedInDocument[loss] == "" && !defaultLensChanged.MatchString(loss) {
			t.Error(loss)
		}
	}
}

func TestLossesAreFound(t *testing.T) {
	const released = `{"description": "At most 5 of next_cursor.", "maximum": 5, "enum": ["a", "b"], "items": {"pattern": "x"},
		"oneOf": [{"const": 1}], "parameters": [{"name": "p", "example": 1}]}`
	schemas := map[string]any{"X": map[string]any{"pattern": "x"}}
	for _, test := range []struct{ old, new, found string }{
		{`At most 5 of next_cursor.`, `Up to 5 of next_cursor.`, ""},
		{`At most 5 of next_cursor.`, ``, "/description is empty"},
		{` of next_cursor`, ``, "/description no longer mentions next_cursor"},
		{`"maximum": 5`, `"maximum": 6`, "/maximum is 6, not 5"},
		{`"maximum": 5,`, ``, "/maximum is gone"},
		{`"a", "b"`, `"b", "a", "c"`, ""},
		{`"a", "b"`, `"a"`, "/enum lacks b"},
		{`{"pattern": "x"}`, `{"$ref": "#/components/schemas/X"}`, ""},
		{`{"pattern": "x"}`, `{"$ref": "#/components/schemas/Y"}`, "/items/pattern is gone"},
		{`"const": 1`, `"const": 2`, "/oneOf/0/const is 2, not 1"},
		{`{"name": "p", "example": 1}`, `{"name": "q"}, {"name": "p"}`, "/parameters/p/example is gone"},
	} {
		var before, after any
		if json.Unmarshal([]byte(released), &before) != nil || json.Unmarshal([]byte(strings.Replace(released, test.old, test.new, 1)), &after) != nil {
			t.Fatalf("replacing %s makes invalid JSON", test.old)
		}
		if found := strings.Join(documentLosses("", before, after, after, schemas), "; "); found != test.found {
			t.Errorf("%s became %s:\nfound  %s\nwanted %s", test.old, test.new, found, test.found)
		}
	}
}

// factPattern matches the numbers and the names with underscores in a description.
var factPattern = regexp.MustCompile(`\b(\d+(,\d{3})*|[a-z]+(_[a-z]+)+)\b`)

// documentLosses lists what old has and today lacks. A description may be reworded, but its facts must
// remain somewhere in scope, which is today's enclosing schema or operation.
func documentLosses(where string, old, today, scope any, schemas map[string]any) (found []string) {
	if today == nil {
		return []string{where + " is gone"}
	}
	switch old := old.(type) {
	case map[string]any:
		now, _ := today.(map[string]any)
		if strings.HasPrefix(path.Dir(where), "/components/schemas") && strings.Count(where, "/") == 3 || old["operationId"] != nil {
			scope = today
		}
		for name, value := range old {
			counterpart := now[name]
			if ref, ok := now["$ref"].(string); ok && counterpart == nil && old["$ref"] == nil {
				target, _ := schemas[path.Base(ref)].(map[string]any)
				counterpart = target[name]
			}
			found = append(found, documentLosses(where+"/"+name, value, counterpart, scope, schemas)...)
		}
		return found
	case []any:
		now, _ := today.([]any)
		for i, item := range old {
			name, at := fmt.Sprint(i), i
			if object, ok := item.(map[string]any); !ok {
				name, at = fmt.Sprint(item), slices.Index(now, item)
			} else if object["name"] != nil {
				name = fmt.Sprint(object["name"])
				at = slices.IndexFunc(now, func(other any) bool { return other.(map[string]any)["name"] == name })
			}
			if at < 0 || at >= len(now) {
				found = append(found, where+" lacks "+name)
				continue
			}
			found = append(found, documentLosses(where+"/"+name, item, now[at], scope, schemas)...)
		}
		return found
	case string:
		if keyword := path.Base(where); keyword != "description" && keyword != "summary" {
			break
		}
		if today == "" && old != "" {
			return []string{where + " is empty"}
		}
		for _, fact := range factPattern.FindAllString(old, -1) {
			if !mentionsFact(today, fact) && !mentionsFact(scope, fact) {
				found = append(found, where+" no longer mentions "+fact)
			}
		}
		return found
	}
	if !reflect.DeepEqual(old, today) {
		return []string{fmt.Sprintf("%s is %v, not %v", where, today, old)}
	}
	return nil
}

// mentionsFact reports whether a part of a document has a fact, with or without commas in numbers.
func mentionsFact(part any, fact string) bool {
	return slices.ContainsFunc(factPattern.FindAllString(fmt.Sprint(part), -1), func(other string) bool {
		return strings.ReplaceAll(other, ",", "") == strings.ReplaceAll(fact, ",", "")
	})
}
