package httpapi_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// request is what a generated client sends to an operation: the required parameters and
// the body by their examples, all defaults and, if all is set, every other example.
func (c *contract) request(method, path string, all bool) (target, body string) {
	c.t.Helper()
	target, query := path, url.Values{}
	params, _ := c.at("paths", path, method, "parameters").([]any)
	for i, param := range params {
		p := param.(map[string]any)
		name, value := p["name"].(string), p["schema"].(map[string]any)["default"]
		if p["example"] != nil && (all || p["required"] == true) {
			value = p["example"]
		}
		if value == nil {
			continue
		}
		if err := c.schema("paths", path, method, "parameters", fmt.Sprint(i), "schema").Validate(value); err != nil {
			c.t.Errorf("%s %s, %s: %v", method, path, name, err)
		}
		if list, ok := value.([]any); ok {
			value = list[0]
		}
		if p["in"] == "path" {
			target = strings.ReplaceAll(target, "{"+name+"}", url.PathEscape(fmt.Sprint(value)))
		} else {
			query.Set(name, fmt.Sprint(value))
		}
	}
	if example := c.at("paths", path, method, "requestBody", "content", v1.MediaJSON, "example"); example != nil {
		body = text(c.t, example)
	}
	return target + "?" + query.Encode(), body
}

func TestDefaultsAndExamplesAreAccepted(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	f := newFixture(t)
	searchable(f)
	c := newContract(t, f)
	// No example can name what the cluster makes up, such as the id of a key.
	mayBeAbsent := regexp.MustCompile(`^/v1/texts/extract$|decisions/undo|\{id\}|quarantine/|circuit_breakers`)
	paths := c.at("paths").(map[string]any)
	for _, method := range []string{"post", "get", "patch", "delete"} { // writes before reads
		for _, path := range slices.Sorted(maps.Keys(paths)) {
			if c.at("paths", path, method) == nil || path == "/v1/cluster/join" || path == "/v1/cluster/restore" {
				continue
			}
			verb := strings.ToUpper(method)
			if path == "/v1/watch" {
				verb = http.MethodHead // a GET would not end
			}
			for _, all := range []bool{false, true} {
				target, body := c.request(method, path, all || path == "/v1/find" || path == "/v1/diff") // which need one of two parameters
				w := f.do(verb, target, body, jsonType, "X-Agent-Id: "+strings.Repeat("ab", 32))
				if w.Code >= 300 && (w.Code != http.StatusNotFound || !mayBeAbsent.MatchString(path)) {
					t.Errorf("%s %s: %s", verb, target, w.Body)
				}
			}
		}
	}
}

func TestTheDocumentNamesOnlyLoopback(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	document := newFixture(t).get("/openapi.json").Body.String()
	for _, found := range regexp.MustCompile(`\d+(\.\d+){3}|https?://[^/:"]+`).FindAllString(document, -1) {
		host := found[strings.LastIndexByte(found, '/')+1:]
		if addr, _ := netip.ParseAddr(host); !addr.IsLoopback() && host != "localhost" {
			t.Errorf("the document names %s", found)
		}
	}
}

func TestUnknownFieldsAreRefusedAsDeclared(t *testing.T) {
	f := newFixture(t)
	c := servedContract(t, f, func(any) {})
	for _, r := range f.server.Routes() {
		where := []string{"paths", r.Path, strings.ToLower(r.Method), "requestBody", "content", v1.MediaJSON}
		example, ok := c.at(append(where, "example")...).(map[string]any)
		if !ok || r.Path == "/v1/cluster/join" {
			continue
		}
		example["surprise"] = true
		if c.schema(append(where, "schema")...).Validate(example) == nil {
			t.Errorf("%v: the schema allows unknown fields", r)
		}
		target, body := c.request(strings.ToLower(r.Method), r.Path, false)
		w := f.do(r.Method, target, body, jsonType)
		c.holds(r.Method, r.Path, w)
		if p := refused(t, w, http.StatusBadRequest, "unknown_field"); p.Field != "surprise" {
			t.Errorf("%v: the fault is in %q", r, p.Field)
		}
	}
}
