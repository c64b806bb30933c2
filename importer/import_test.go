package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// memory is a Sender that remembers what it was sent.
type memory struct {
	mu       sync.Mutex
	claims   map[assertion.Hash]*assertion.Assertion
	requests int
	failAt   int // request that fails, from 1
}

func (m *memory) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests++
	if m.requests == m.failAt {
		return nil, errors.New("the cluster is gone")
	}
	out := &v1.BatchResponse{}
	for i, a := range claims {
		if err := a.Verify(assertion.VerifyOptions{}); err != nil {
			return nil, err
		}
		h := a.ContentHash()
		r := v1.BatchResult{Line: i + 1, Hash: &h, Status: v1.StatusCreated}
		switch {
		case m.claims[h] != nil:
			r.Status = v1.StatusExists
		case a.Subject == "refused":
			r.Status, r.Code = v1.StatusRefused, "not_owner"
		default:
			m.claims[h] = a
		}
		out.Results = append(out.Results, r)
	}
	return out, nil
}

const flights = "\ufefftuple_id,src,flight,dep,arr\n" +
	"1,aa,AA-1,7:10 a.m.,\n" +
	"2,ua,AA-1,\"7:10am Dec 1\",Not Available\n" +
	"3,aa,AA-2,8:00 p.m.,9:00 p.m.\n"

func flightsMapping() mapping.Mapping {
	return mapping.Mapping{
		SubjectColumn: "flight", SourceColumn: "src", ValueColumns: []string{"dep", "arr"}, SourceClass: "Observational",
		Confidence: 0.5, Timestamp: "2011-12-01T00:00:00Z", NullPattern: "(?i)not available",
		Normalize: []string{`(\d{1,2}):(\d\d)\s*([ap])=$1:$2$3`},
	}
}

// planOf reads an input that needs no temporary files.
func planOf(m mapping.Mapping, input string) (*mapping.Plan, error) {
	mapper, err := mapping.NewMapper(m)
	if err != nil {
		return nil, err
	}
	in := io.NewSectionReader(strings.NewReader(input), 0, int64(len(input)))
	file, err := table.Unpack(context.Background(), in, "input", "", table.Resources{})
	if err != nil {
		return nil, err
	}
	return mapping.NewPlan(context.Background(), file, mapper)
}

func byLine(refused map[int]string) func(mapping.Refusal) error {
	return func(r mapping.Refusal) error {
		refused[r.Line] += r.String()
		return nil
	}
}

func run1(t rapid.TB, m mapping.Mapping, input string, to Sender, o Options) (Summary, error) {
	t.Helper()
	plan, err := planOf(m, input)
	if err != nil {
		return Summary{}, err
	}
	dir, err := os.MkdirTemp("", "keys-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	keys, err := client.OpenKeyring(dir)
	if err != nil {
		t.Fatal(err)
	}
	if o.BatchSize == 0 {
		o.BatchSize = 2
	}
	return Run(context.Background(), plan, keys, to, o)
}

func TestWideTable(t *testing.T) {
	to := &memory{claims: map[assertion.Hash]*assertion.Assertion{}}
	s, err := run1(t, flightsMapping(), flights, to, Options{Workers: 3})
	if err != nil {
		t.Fatal(err)
	}
	if s != (Summary{Rows: 3, Nulls: 2, Claims: 4, Created: 4}) {
		t.Errorf("summary %+v", s)
	}
	said := map[string]bool{}
	for _, a := range to.claims {
		said[fmt.Sprintf("%s %s %s %s %d", a.Subject, a.Predicate, a.Object, a.SourceClass, a.Timestamp)] = true
	}
	for _, want := range []string{"AA-1 dep 7:10a Observational 1322697600", "AA-2 dep 8:00p Observational 1322697600", "AA-2 arr 9:00p Observational 1322697600"} {
		if !said[want] {
			t.Errorf("no claim %q among %v", want, said)
		}
	}
}

func TestLongTableAndTypes(t *testing.T) {
	to := &memory{claims: map[assertion.Hash]*assertion.Assertion{}}
	m := mapping.Mapping{
		SubjectColumn: "drug", PredicateColumn: "what", ObjectColumn: "value", SourceColumn: "who", SourceClassColumn: "class",
		ConfidenceColumn: "sure", TimestampColumn: "when", DateFormat: table.UnixSeconds, ObjectType: "auto",
	}
	input := `{"drug":"A","what":"rate","value":1.5,"who":"x","class":"Expert","sure":0.25,"when":1700000000}
{"drug":"A","what":"safe","value":true,"who":"x","class":"PeerReviewed","sure":1,"when":"2024-01-01T00:00:00Z"}

{"drug":"A","what":"note","value":null,"who":"x","class":"Expert","sure":1,"when":1}
not json
{"drug":"A","what":"note","value":"hm","who":"x","class":"Nobody","sure":1,"when":1}
{"drug":"refused","what":"note","value":"hm","who":"x","class":"Expert","sure":1,"when":1}
`
	refused := map[int]string{}
	s, err := run1(t, m, input, to, Options{Refused: byLine(refused)})
	if err != nil {
		t.Fatal(err)
	}
	if s != (Summary{Rows: 6, Nulls: 1, Claims: 2, Created: 2, Refused: 3}) {
		t.Errorf("summary %+v", s)
	}
	for line, want := range map[int]string{5: "not a JSON object", 6: "no source class", 7: "not_owner"} {
		if !strings.Contains(refused[line], want) {
			t.Errorf("line %d: %q, want %q", line, refused[line], want)
		}
	}
}

func TestAnInterruptedImportResumes(t *testing.T) {
	var input strings.Builder
	input.WriteString("src,flight,dep\n")
	for i := range 100 {
		fmt.Fprintf(&input, "s%d,F-%d,%d\n", i%5, i, i)
	}
	m := mapping.Mapping{SubjectColumn: "flight", SourceColumn: "src", ValueColumns: []string{"dep"}, Confidence: 1, Timestamp: "1"}
	to := &memory{claims: map[assertion.Hash]*assertion.Assertion{}, failAt: 4}
	state := filepath.Join(t.TempDir(), "state")
	o := Options{BatchSize: 10, Workers: 1, StatePath: state}
	if _, err := run1(t, m, input.String(), to, o); err == nil || !strings.Contains(err.Error(), "the cluster is gone") {
		t.Fatalf("got %v", err)
	}
	s, err := run1(t, m, input.String(), to, o)
	if err != nil || s.Skipped != 30 || s.Created != 70 || len(to.claims) != 100 {
		t.Errorf("resumed: %+v, %v, %d claims stored", s, err, len(to.claims))
	}
	// More rows may follow, other ones may not come before.
	grown := input.String() + "s0,F-new,7\n"
	if s, err := run1(t, m, grown, to, o); err != nil || s.Skipped != 100 || s.Created != 1 {
		t.Errorf("with a new row: %+v, %v", s, err)
	}
	for name, other := range map[string]string{
		"changed": strings.Replace(grown, "F-7,7", "F-7,8", 1), "shorter": input.String(), "renamed": strings.Replace(grown, "dep", "dep,x", 1),
	} {
		if s, err := run1(t, m, other, to, o); err == nil || !strings.Contains(err.Error(), "another input") {
			t.Errorf("%s input: %+v, %v", name, s, err)
		}
	}
	m.Confidence = 0.5
	if _, err := run1(t, m, grown, to, o); err == nil || !strings.Contains(err.Error(), "another mapping") {
		t.Errorf("a state of another mapping: %v", err)
	}
}

// TestBatchesInFlightLeaveNoGap: batches that end out of order move the state
// only over rows that are all answered.
func TestBatchesInFlightLeaveNoGap(t *testing.T) {
	root, tries := t.TempDir(), 0
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 60).Draw(t, "rows")
		var input strings.Builder
		input.WriteString("src,flight,dep\n")
		for i := range n {
			fmt.Fprintf(&input, "s,F-%d,%d\n", i, i)
		}
		tries++
		dir := filepath.Join(root, strconv.Itoa(tries))
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		m := mapping.Mapping{SubjectColumn: "flight", SourceColumn: "src", ValueColumns: []string{"dep"}, Confidence: 1, Timestamp: "1"}
		o := Options{BatchSize: rapid.IntRange(1, 7).Draw(t, "batch"), Workers: rapid.IntRange(1, 4).Draw(t, "workers"), StatePath: filepath.Join(dir, "state")}
		to := &memory{claims: map[assertion.Hash]*assertion.Assertion{}, failAt: rapid.IntRange(1, 20).Draw(t, "fail")}
		var err error
		for range 2 {
			_, err = run1(t, m, input.String(), to, o)
		}
		if err != nil || len(to.claims) != n {
			t.Fatalf("%d of %d claims stored, %v", len(to.claims), n, err)
		}
	})
}

func TestRowsThatAreWrong(t *testing.T) {
	wide := mapping.Mapping{SubjectColumn: "s", Source: "me", ValueColumns: []string{"a", "b"}, Confidence: 1, Timestamp: "1"}
	number := wide
	number.ObjectType = "number"
	for _, tc := range []struct {
		name, input string
		mapping     mapping.Mapping
		refused     map[int]string
		fails       string
		claims      int
	}{
		{"too few fields", "s,a,b\nx,1,2\ny,1\nz,1,2\n", wide, nil, "", 5},
		{"too many fields", "s\ta\tb\nx\t1\t2\t3\n", wide, map[int]string{2: "4 cells, but 3 columns"}, "", 0},
		{"line of a field with line ends", "s,a,b\n\"x\n1\",1,2\ny,1\n", wide, map[int]string{2: "a control character"}, "", 1},
		{"a quote that does not close", "s,a,b\nx,\"1,2\ny,1,2\n", wide, map[int]string{2: "not closed"}, "", 2},
		{"no such column", "s,a\nx,1\n", wide, nil, `no column "b": the columns are s, a`, 0},
		{"a column twice", "s,a,b,a\nx,1,2,3\n", wide, nil, `2 columns "a"`, 0},
		{"another column twice", "s,a,b,n,n\nx,1,2,3,4\n", wide, nil, "", 2},
		{"empty", "", wide, nil, "the input is empty", 0},
		{"no row", "s,a,b\n", wide, nil, "", 0},
		{"not finite", "s,a,b\nx,NaN,1\n", number, map[int]string{2: "not a number"}, "", 1},
		{"no number", "s,a,b\nx,one,1\n", number, map[int]string{2: `column a: "one" is not a number`}, "", 1},
		{"sparse", `{"s":"x","a":"1"}` + "\n" + `{"s":"y","b":"1"}`, wide, nil, "", 2},
		{"a column that no row has", `{"s":"x","a":"1"}`, wide, nil, `no column "b"`, 0},
		{"something follows", `{"s":"x","a":"1","b":"2"} {}`, wide, nil, "something follows", 0},
		{"null", `{"s":"x","a":"1","b":"2"}` + "\nnull", wide, map[int]string{2: "not a JSON object"}, "", 2},
		{"an object", `{"s":"x","a":{"n":1},"b":"2"}` + "\n" + `{"s":"x","a":"1","b":"2"}`, wide, map[int]string{1: "an object"}, "", 2},
	} {
		t.Run(tc.name, func(t *testing.T) {
			to := &memory{claims: map[assertion.Hash]*assertion.Assertion{}}
			refused := map[int]string{}
			s, err := run1(t, tc.mapping, tc.input, to, Options{Workers: 3, Refused: byLine(refused)})
			if tc.fails == "" && err != nil || tc.fails != "" && (err == nil || !strings.Contains(err.Error(), tc.fails)) {
				t.Errorf("got the error %v, want %q", err, tc.fails)
			}
			if len(refused) != len(tc.refused) || s.Refused != len(tc.refused) || len(to.claims) != tc.claims {
				t.Errorf("refused %v (%d), want %v; %d claims, want %d", refused, s.Refused, tc.refused, len(to.claims), tc.claims)
			}
			for line, want := range tc.refused {
				if !strings.Contains(refused[line], want) {
					t.Errorf("line %d: %q, want %q", line, refused[line], want)
				}
			}
		})
	}
}
