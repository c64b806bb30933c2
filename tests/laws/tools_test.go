package laws

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// tools store what one source states. None of them is given a confidence.
var tools = []struct {
	name  string
	store func(d *delivery, w *world, s source)
}{
	{"stemectl assert", (*delivery).byAssert},
	{"the Go client", (*delivery).byClient},
	{"HTTP", (*delivery).byHTTP},
	{"MCP", (*delivery).byMCP},
}

// checkTools compares a world that stemectl import has stored with one whose sources have each taken
// another tool. Tools may differ in what they say about time, so the rows get dates, and the sources
// classes that do not fade. A file's rows are one statement, so each subject keeps a single row.
func (r *run) checkTools(original *world) {
	w := original.clone()
	w.dated = true
	for i := range w.sources {
		s := &w.sources[i]
		s.auto = false // the other tools are told each type, so the importer must not choose one
		s.confidence = ""
		if s.class == "Community" || s.class == "Anecdotal" {
			s.class = "Expert"
		}
		s.rows = slices.CompactFunc(s.rows, func(a, b row) bool { return mainName(a.subject) == mainName(b.subject) })
	}
	imported, mixed := r.delivery(), r.delivery()
	imported.load(w)
	mixed.load(w)
	for _, s := range w.sources {
		imported.importFile(w, s)
	}
	var taken []string
	order := shuffled(r.dice, tools)
	for i, s := range shuffled(r.dice, w.sources) {
		tool := order[i%len(order)]
		tool.store(mixed, w, s)
		taken = append(taken, s.name+" by "+tool.name)
	}
	if diff := cmp.Diff(imported.answerSets(), mixed.answerSets()); diff != "" {
		r.Errorf("an accident: the answers differ (-by import +%s):\n%s", strings.Join(taken, ", "), diff)
	}
}

// answerSets has the verdict of each question, and its values in alphabetical order.
func (d *delivery) answerSets() map[question]string {
	sets := map[question]string{}
	for q, a := range d.answers() {
		var values []string
		for _, v := range a.Shown {
			values = append(values, v.Text)
		}
		slices.Sort(values)
		sets[q] = fmt.Sprintf("%q, %s", values, a.Verdict)
	}
	return sets
}

// statement is one value of a cell, with everything that a tool needs to store it.
type statement struct {
	subject, predicate string
	at                 time.Time
	// kind is Text or Number, and value a string or a float64.
	kind  string
	value any
	// metadata marks the values of a list.
	metadata map[string]any
}

func (d *delivery) statements(w *world, s source) (all []statement) {
	for _, r := range s.rows {
		at, err := time.Parse(time.DateOnly, r.date)
		d.check(err)
		for _, p := range w.predicates {
			for _, text := range r.cells[p.name] {
				one := statement{subject: d.prefix + r.subject, predicate: d.prefix + p.name, at: at, kind: "Text", value: text}
				if p.numeric && s.numbers {
					one.kind = "Number"
					one.value, err = strconv.ParseFloat(text, 64)
					d.check(err)
				}
				if len(r.cells[p.name]) > 1 {
					one.metadata = map[string]any{assertion.MetaList: p.name}
				}
				all = append(all, one)
			}
		}
	}
	return all
}

func (d *delivery) json(value any) []byte {
	text, err := json.Marshal(value)
	d.check(err)
	return text
}

func (d *delivery) byAssert(w *world, s source) {
	_, key := d.key(s.name)
	for _, one := range d.statements(w, s) {
		arguments := []string{"assert", "--key", key, "--source", d.prefix + s.name, "--class", s.class, "--timestamp", one.at.Format(time.RFC3339),
			"--subject", one.subject, "--predicate", one.predicate, "--type", strings.ToLower(one.kind), "--value", fmt.Sprint(one.value)}
		if one.metadata != nil {
			arguments = append(arguments, "--metadata", string(d.json(one.metadata)))
		}
		d.stemectl(arguments...)
	}
}

func (d *delivery) byClient(w *world, s source) {
	key, _ := d.key(s.name)
	class, err := assertion.ParseSourceClass(s.class)
	d.check(err)
	var claims []*assertion.Assertion
	for _, one := range d.statements(w, s) {
		object := assertion.Text(fmt.Sprint(one.value))
		if number, ok := one.value.(float64); ok {
			object = assertion.Number(number)
		}
		draft := client.NewClaim(one.subject, one.predicate, object).Source(d.prefix+s.name, class).At(uint64(one.at.Unix()))
		if one.metadata != nil {
			draft.Metadata(one.metadata)
		}
		claim, err := draft.Sign(key)
		d.check(err)
		claims = append(claims, claim)
	}
	_, err = d.api.AssertBatchWithSources(d.Context(), claims, map[assertion.Hash]string{client.SourceHash(d.prefix + s.name): d.prefix + s.name})
	d.check(err)
}

func (d *delivery) post(path string, body any) []byte {
	response, err := http.Post(d.url+path, "application/json", bytes.NewReader(d.json(body)))
	d.check(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	d.check(err)
	if response.StatusCode >= http.StatusBadRequest {
		d.Fatalf("%s: %s %s", path, response.Status, text)
	}
	return text
}

func (d *delivery) byHTTP(w *world, s source) {
	var claims []map[string]any
	for _, one := range d.statements(w, s) {
		claims = append(claims, map[string]any{"subject": one.subject, "predicate": one.predicate, "object": map[string]any{"type": one.kind, "value": one.value},
			"source": d.prefix + s.name, "source_class": s.class, "timestamp": one.at.Unix(), "source_metadata": one.metadata,
			"confidence": 1}) // which HTTP requires
	}
	var prepared struct{ Results []struct{ Sign string } }
	d.check(json.Unmarshal(d.post("/v1/assert/prepare", claims), &prepared))
	key, _ := d.key(s.name)
	for i, claim := range claims {
		message, err := hex.DecodeString(prepared.Results[i].Sign)
		d.check(err)
		claim["signatures"] = []map[string]any{{"agent_id": fmt.Sprintf("%x", key.Public()), "signature": hex.EncodeToString(ed25519.Sign(key, message)),
			"timestamp": claim["timestamp"], "version": 2}}
	}
	d.post("/v1/assert/batch", claims)
}

func (d *delivery) byMCP(w *world, s source) {
	var claims []map[string]any
	for _, one := range d.statements(w, s) { // the values of one question in one call are a list
		claims = append(claims, map[string]any{"subject": one.subject, "predicate": one.predicate, "value": fmt.Sprint(one.value), "type": one.kind,
			"source": d.prefix + s.name, "source_class": s.class, "time": one.at.Format(time.RFC3339)})
	}
	key, _ := d.key(s.name)
	mcptest.InMemory(d.T, mcp.New(mcp.Config{Client: d.api, Key: key})).Call("state " + string(d.json(map[string]any{"claims": claims})))
}
