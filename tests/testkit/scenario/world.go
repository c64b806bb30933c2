package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// Start is the time of the first write. Each write takes ten seconds, and responses show times as
// their distance from Start, as in T+10.
const Start = 1_800_000_000

// World is an index that is filled from text, and that remembers the names behind its hashes.
type World struct {
	Log *indextest.Log
	// Claims are all that were written, in order.
	Claims []*assertion.Assertion

	t      testing.TB
	names  map[[32]byte]string
	labels map[string]*assertion.Assertion
	search *search.Index
	// tail is shared by the search index and the Engines, as on a node.
	tail tail.Reader

	// mu guards what the search index sees of the log.
	mu      sync.Mutex
	paused  bool
	written chan struct{} // closed by the next write
}

// New returns an empty World.
func New(t testing.TB) *World {
	t.Helper()
	return &World{Log: indextest.New(t, Start), t: t, names: map[[32]byte]string{}, labels: map[string]*assertion.Assertion{}, written: make(chan struct{})}
}

// NewEngine returns an Engine that reads the World's views through wrap, which may be nil.
func (w *World) NewEngine(wrap func(query.View) query.View) *query.Engine {
	engine := query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		v, err := w.Log.Read(ctx, c)
		if err != nil || wrap == nil {
			return v, err
		}
		return wrap(v), nil
	}, nil, nil)
	engine.UseSearch(w.search)
	engine.Tail = &w.tail
	return engine
}

func (w *World) must(err error) {
	if err != nil {
		w.t.Helper()
		w.t.Fatal(err)
	}
}

var (
	loop    = regexp.MustCompile(`^for (\d+)\.\.(\d+): (.*)`)
	counter = regexp.MustCompile(`\{i(?:%(\d+))?\}`)
)

// Write stores one record for each line of a text, all in one log entry:
//
//	SOURCE: SUBJECT PREDICATE VALUE [by=SIGNER] [class=CLASS] [confidence=N] [at=SECONDS] [until=SECONDS]
//	    [denies] [list] [flagged] [held] [vector=JSON] [as=LABEL] [from=LABEL]
//	retract LABEL
//	alias NAME CANONICAL
//	describe PREDICATE JSON [authority=KEY]
//	settle SUBJECT PREDICATE VALUE
//	source SOURCE [title=TEXT] [uri=TEXT]
//	retract-source SOURCE, reinstate-source SOURCE
//	edition SOURCE [by=SIGNER] [file=NAME] [lists=LABEL]
//	for FIRST..LAST: any of these, in which {i} is the number and {i%N} a remainder of it
//
// A value is a number, true or false, a →reference, or else a text. Double quotes make a text of the
// others, and single quotes join words. A source signs its own claims unless they name a signer.
func (w *World) Write(text string) {
	w.t.Helper()
	var entries []assertion.Entry
	for line := range strings.Lines(strings.TrimSpace(text)) {
		first, last := 0, 0
		line = strings.TrimSpace(line)
		if m := loop.FindStringSubmatch(line); m != nil {
			first, _ = strconv.Atoi(m[1])
			last, _ = strconv.Atoi(m[2])
			line = m[3]
		}
		for i := first; i <= last; i++ {
			entries = append(entries, w.record(fields(counter.ReplaceAllStringFunc(line, func(name string) string {
				divisor, _ := strconv.Atoi(counter.FindStringSubmatch(name)[1])
				return strconv.Itoa(i % cmp.Or(divisor, i+1))
			})))...)
		}
	}
	w.Put(entries...)
}

// Put stores records in one log entry, and fails the test if the index refuses one.
func (w *World) Put(entries ...assertion.Entry) {
	w.t.Helper()
	w.mu.Lock()
	written, err := w.Log.Write(w.t.Context(), cluster.Caller{}, entries...)
	w.Log.Clock += 10
	close(w.written)
	w.written = make(chan struct{})
	w.mu.Unlock()
	w.must(err)
	for i, result := range written.Results {
		if !result.Outcome.Stored() {
			w.t.Fatalf("the outcome of %+v is %v", entries[i], result.Outcome)
		}
	}
	w.awaitSearch()
}

func (w *World) record(words []string) []assertion.Entry {
	positional := map[string]int{"alias": 3, "describe": 3, "settle": 4}[words[0]]
	positional = cmp.Or(positional, 2)
	if strings.HasSuffix(words[0], ":") {
		positional = 4
	}
	if len(words) < positional {
		w.t.Fatalf("%q lacks a word", words)
	}
	args := parseArguments(w.t, words[positional:])
	defer args.checkUsed()
	var entry assertion.Entry
	switch words[0] {
	case "retract":
		old := w.labelled(words[1])
		entry = &assertion.Supersession{Superseded: old.ContentHash(), Type: assertion.Retracts, AgentID: old.Signatures[0].AgentID, Timestamp: w.Log.Clock}
	case "alias":
		entry = &assertion.Alias{Name: words[1], Canonical: words[2]}
	case "describe":
		description := &assertion.Schema{Name: words[1], Values: assertion.ValuesOne}
		decoder := json.NewDecoder(strings.NewReader(words[2]))
		decoder.DisallowUnknownFields()
		w.must(decoder.Decode(description))
		entry = &assertion.Admitted{Entry: description, Admission: assertion.Admission{Authority: args.Text("authority")}}
	case "settle":
		entry = &assertion.Settlement{Subject: words[1], Predicate: words[2], Value: new(valueOf(words[3])), Reason: "decided"}
	case "source":
		entry = &assertion.Source{Hash: w.source(words[1]), Title: args.Text("title"), URI: args.Text("uri"), SourceClass: assertion.Expert}
	case "retract-source", "reinstate-source":
		entry = &assertion.SourceStatus{Source: w.source(words[1]), Retracted: words[0] == "retract-source", Reason: "checked"}
	case "edition":
		return w.edition(words[1], args)
	default:
		entry = w.claim(words, args)
	}
	return []assertion.Entry{entry}
}

func (w *World) claim(words []string, args arguments) assertion.Entry {
	source, ok := strings.CutSuffix(words[0], ":")
	if !ok {
		w.t.Fatalf("%q is not a record", words)
	}
	a := &assertion.Assertion{
		Subject: words[1], Predicate: words[2], Object: valueOf(words[3]), Confidence: args.Number("confidence", 0.8),
		SourceClass: w.class(cmp.Or(args.Text("class"), "Expert")), SourceHash: w.source(source), Timestamp: *cmp.Or(args.Time("at"), &w.Log.Clock),
	}
	metadata := map[string]any{"source": source}
	if args.Flag("denies") {
		metadata[assertion.MetaDenies] = true
	}
	if args.Flag("list") {
		metadata[assertion.MetaList] = "1"
	}
	if until := args.Time("until"); until != nil {
		metadata[assertion.MetaValidUntil] = time.Unix(int64(*until), 0).UTC().Format(time.RFC3339)
	}
	var err error
	a.SourceMetadata, err = json.Marshal(metadata)
	w.must(err)
	w.must(json.Unmarshal([]byte(cmp.Or(args.Text("vector"), "null")), &a.Vector))
	for _, label := range args.Texts("from") {
		a.DerivedFrom = append(a.DerivedFrom, w.labelled(label).ContentHash())
	}
	// The index does not verify signatures, and making them would take most of a test's time.
	a.Signatures = []assertion.Signature{{Version: 2, AgentID: w.agent(cmp.Or(args.Text("by"), source)), Timestamp: a.Timestamp}}
	w.names[a.ContentHash()], w.labels[args.Text("as")] = fmt.Sprintf("%s:%s", source, a.Object), a
	w.Claims = append(w.Claims, a)
	admission := assertion.Admission{Quarantine: args.Flag("held")}
	if args.Flag("flagged") || admission.Quarantine {
		admission.Findings = []assertion.Finding{{Code: "low_quality"}}
	}
	return &assertion.Admitted{Entry: a, Admission: admission}
}

// edition returns the steps of an import that has added some claims and ends with an edition.
func (w *World) edition(source string, args arguments) []assertion.Entry {
	edition := assertion.ImportStep{
		Import: w.source("import of " + source), Source: w.source(source), Action: assertion.ImportEdition,
		AgentID: w.agent(cmp.Or(args.Text("by"), source)), Timestamp: w.Log.Clock, File: args.Text("file"),
	}
	added := edition
	added.Action, edition.Last = assertion.ImportAdded, true
	for _, label := range args.Texts("lists") {
		added.Hashes = append(added.Hashes, w.labelled(label).ContentHash())
	}
	return []assertion.Entry{&added, &edition}
}

func valueOf(word string) assertion.ObjectValue {
	if number, err := strconv.ParseFloat(word, 64); err == nil {
		return assertion.Number(number)
	}
	if name, ok := strings.CutPrefix(word, "→"); ok {
		return assertion.Reference(name)
	}
	if word == "true" || word == "false" {
		return assertion.Boolean(word == "true")
	}
	return assertion.Text(strings.Trim(word, `"`))
}

func (w *World) labelled(label string) *assertion.Assertion {
	if w.labels[label] == nil {
		w.t.Fatalf("no claim has the label %q", label)
	}
	return w.labels[label]
}

func (w *World) class(name string) assertion.SourceClass {
	class, err := assertion.ParseSourceClass(name)
	w.must(err)
	return class
}

func (w *World) source(name string) assertion.Hash {
	hash := blake3.Sum256([]byte(name))
	w.names[hash] = name
	return hash
}

func (w *World) agent(name string) assertion.AgentID {
	agent := claimtest.Agent(name)
	w.names[agent] = name
	return agent
}
