package writerules

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
)

// site is what all cells share.
type site struct {
	db      *client.Client
	url     string
	program string
	// environment is that of stemectl and Python.
	environment []string
	python      *python
}

func startNode(t *testing.T) *clustertest.Cluster {
	t.Helper()
	return clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"search-enabled": "false", "log-level": "error"}})
}

func startSite(t *testing.T) *site {
	t.Helper()
	node := startNode(t)
	s := &site{db: node.Client(), url: node.URLs()[0], program: clustertest.Binary(t, "stemectl")}
	s.environment = []string{
		"PATH=" + filepath.Dir(s.program) + string(filepath.ListSeparator) + os.Getenv("PATH"),
		"HOME=" + t.TempDir(),
		"TZ=America/Lima", // so that a time which is read as local shows
	}

	if *inPython {
		s.python = startPython(t, s.environment)
	}
	return s
}

// trial is the run of one cell. Its names are those of no other.
type trial struct {
	*testing.T
	*site
	way  way
	want cell
	dir  string

	subject, neighbour, predicate, source string
	// other is the database that an export or a backup comes from.
	other *clustertest.Cluster
}

func (s *site) newTrial(t *testing.T, w way, want cell) *trial {
	t.Helper()
	// Names that resembled each other would be taken for misspellings.
	name := func(kind string) string { return fmt.Sprintf("%s_%.6x", kind, sha256.Sum256([]byte(kind+t.Name()))) }
	return &trial{T: t, site: s, way: w, want: want, dir: t.TempDir(),
		subject: name("person"), neighbour: name("neighbour"), predicate: name("fact"), source: name("source")}
}

// judge makes a write, and compares what happens with the cell. ruleHolds looks at the node afterwards.
func (t *trial) judge(write func() error, ruleHolds func() bool) {
	before := t.snapshot()
	err := write()
	after := t.snapshot()

	switch t.want.outcome {
	case isRight:
		if err != nil || !ruleHolds() {
			t.Errorf("want the right result, got %s\nerror: %v", after, err)
		}
	case isRefused:
		if err == nil || !regexp.MustCompile(t.want.reason).MatchString(err.Error()) {
			t.Errorf("want a refusal with %q, got %s\nerror: %v", t.want.reason, after, err)
		} else if after != before {
			t.Errorf("the write is refused, but has changed\n%s to\n%s\nerror: %v", before, after, err)
		}
	case isExempt:
		if err != nil || ruleHolds() {
			t.Errorf("the rule should not hold, because %s; got %s\nerror: %v", t.want.reason, after, err)
		}
	default:
		t.Error("the cell is empty")
	}
}

func (t *trial) stating(s statement) func() error {
	return func() error { return t.way.state(t, s) }
}

func (t *trial) describing(change schemaChange) func() error {
	return func() error { return t.way.describe(t, change) }
}

// stateHere writes as the way does, or with the same key if the way only copies from another database.
func (t *trial) stateHere(s statement) {
	if t.way.copies {
		t.set(t.db, s)
	} else {
		t.must(t.way.state(t, s))
	}
}

func (t *trial) set(db *client.Client, s statement) { t.must(setIn(db, t, s)) }

func (t *trial) setSchema(db *client.Client, named fields) {
	_, err := db.ChangePredicate(t.Context(), t.predicate, named)
	t.must(err)
}

func (t *trial) partner() *clustertest.Cluster {
	if t.other == nil {
		t.other = startNode(t.T)
	}
	return t.other
}

func (t *trial) keyring(s statement) string { return filepath.Join(t.dir, s.signer) }

// key is the one that an import with the signer's keyring would take.
func (t *trial) key(s statement) (key ed25519.PrivateKey, file string) {
	keyring, err := client.OpenKeyring(t.keyring(s))
	t.must(err)
	key, err = keyring.Key(t.source)
	t.must(err)
	return key, keyring.Path(t.source)
}

// snapshot is all that the node has on the question.
func (t *trial) snapshot() string {
	var claims []string
	for _, claim := range t.claims() {
		claims = append(claims, fmt.Sprintf("%s %s at %d, superseded: %v", claim.Hash.Short(), t.json(claim.Object), claim.Timestamp, claim.Superseded))
	}
	return fmt.Sprintf("the answer %q, the schema %v and the claims %v", t.answer(), t.schema(), claims)
}

// claims includes those that do not count.
func (t *trial) claims() []v1.Assertion {
	found, err := t.db.Query(t.Context(), client.Query{Subject: t.subject, Predicate: t.predicate,
		IncludeSuperseded: true, IncludeRetracted: true, IncludeQuarantined: true})
	t.must(err)
	return found.Assertions
}

func (t *trial) count() int { return len(t.claims()) }

func (t *trial) schema() (now fields) {
	known, err := t.db.Predicate(t.Context(), t.predicate, client.Consistency{})
	t.must(err)
	t.must(json.Unmarshal([]byte(t.json(known.Description)), &now))
	return now
}

// answerOf returns the values that count for a subject, sorted, whether they have won or not.
func (t *trial) answerOf(subject string) (values []string) {
	answer, err := t.db.Answer(t.Context(), client.Query{Subject: subject, Predicate: t.predicate})
	t.must(err)

	for _, v := range slices.Concat(answer.Shown, answer.Against, answer.Compatible) {
		values = append(values, v.Text)
	}
	slices.Sort(values)
	return values
}

func (t *trial) answer() []string { return t.answerOf(t.subject) }

func (t *trial) answers(want ...string) bool { return slices.Equal(t.answer(), want) }

// answerAsOf sends a time as it is written, which the Go SDK cannot do.
func (t *trial) answerAsOf(when string) string {
	response, err := http.Get(t.url + "/v1/answer?" + url.Values{"subject": {t.subject}, "predicate": {t.predicate}, "as_of": {when}}.Encode())
	t.must(err)
	defer response.Body.Close()

	var answer struct{ Text string }
	t.must(json.NewDecoder(response.Body).Decode(&answer))
	return answer.Text
}

func (t *trial) file(name, content string) string {
	path := filepath.Join(t.dir, name)
	t.must(os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (t *trial) json(value any) string {
	text, err := json.Marshal(value)
	t.must(err)
	return string(text)
}

func (t *trial) must(err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
