package httpapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

// A parameter is checked even if it changes nothing.
func TestAFlagIsTrueOrFalse(t *testing.T) {
	f := newFixture(t)
	var document openAPI
	if err := json.Unmarshal(f.get("/openapi.json").Body.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	for path, item := range document.Paths {
		for _, p := range item["get"].Parameters {
			if p.Schema.Type != "boolean" || strings.Contains(path, "{") {
				continue
			}
			if w := f.get(path + "?" + p.Name + "=AAA"); w.Code != http.StatusBadRequest {
				t.Errorf("%s?%s=AAA: %d %.200s", path, p.Name, w.Code, w.Body)
			}
		}
	}
}
