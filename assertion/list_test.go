package assertion_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestMarkLists(t *testing.T) {
	claim := func(value string, source byte, metadata string) *assertion.Assertion {
		a := &assertion.Assertion{Subject: "bar", Predicate: "allergen", Object: assertion.Text(value), SourceHash: assertion.Hash{source}}
		if metadata != "" {
			a.SourceMetadata = json.RawMessage(metadata)
		}
		return a
	}
	soy, nuts := claim("soy", 1, `{"page":3}`), claim("nuts", 1, "")
	unmarked := []*assertion.Assertion{claim("milk", 1, `{"denies":true}`), claim("soy", 2, ""), claim("egg", 3, ""), claim("egg", 3, "")}
	again := []*assertion.Assertion{claim("nuts", 4, ""), claim("soy", 4, "")}
	if err := assertion.MarkLists(append(append([]*assertion.Assertion{soy, nuts}, unmarked...), again...)...); err != nil {
		t.Fatal(err)
	}
	if soy.List() == "" || nuts.List() != soy.List() || again[0].List() != soy.List() || !strings.Contains(string(soy.SourceMetadata), `"page":3`) {
		t.Errorf("the same values should have one mark, and keep their metadata: %s, %s, %s", soy.SourceMetadata, nuts.SourceMetadata, again[0].SourceMetadata)
	}
	for _, a := range unmarked {
		if a.List() != "" {
			t.Errorf("%s of source %d is marked as a list", a.Object, a.SourceHash[0])
		}
	}
}
