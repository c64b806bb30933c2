package editions

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/tests/clustertest"
)

func start(t *testing.T, nodes int) *clustertest.Cluster {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: nodes})
	cluster.WaitNodeKeys()
	node := cluster.Client()
	cluster.WaitFor("the newest command format", func() bool { _, err := node.RaiseFormat(t.Context()); return err == nil })
	return cluster
}

// publisher imports the files of one source, whose subjects begin with its name.
type publisher struct {
	*testing.T
	node    *client.Client
	source  string
	keyring string
	// sender, if set, carries the claims instead of node.
	sender importer.Sender
	// inspected has the content defence treat the files like anybody's.
	inspected bool
	// unrecorded says that it only sends the claims of a file, as any program can.
	unrecorded bool
}

func newPublisher(t *testing.T, node *client.Client, source string) *publisher {
	return &publisher{T: t, node: node, source: source, keyring: t.TempDir()}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// cells maps "subject predicate" to a value, or to a list with semicolons.
type cells map[string]string

func (p *publisher) run(file cells, date string, snapshot *compare.Options) (importer.Summary, error) {
	text := "id,what,value\n"
	for _, key := range slices.Sorted(maps.Keys(file)) {
		text += strings.ReplaceAll(key, " ", ",") + "," + file[key] + "\n"
	}
	path := filepath.Join(p.TempDir(), "file.csv")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return importer.Summary{}, err
	}
	in := must(mapping.OpenPath(p.Context(), path, "", table.Resources{}))
	defer in.Close()
	plan := must(in.Plan(p.Context(), mapping.Mapping{SubjectColumn: "id", PredicateColumn: "what", ObjectColumn: "value", Source: p.source,
		SourceClass: "Observational", Confidence: 1, Timestamp: date, Split: ";", ObjectType: "text", KeepLast: true,
		Columns: map[string]mapping.ColumnOptions{"count": {ObjectType: "number"}}}, p.keyring))
	plan.RememberTime()
	sender := p.sender
	if sender == nil {
		sender = p.node
	}
	options := importer.Options{BatchSize: 500, Workers: 1, Node: p.node, Edition: snapshot, NoVouch: p.inspected}
	if p.unrecorded {
		options.Node = nil
	}
	return importer.Run(p.Context(), plan, must(client.OpenKeyring(p.keyring)), sender, options)
}

func (p *publisher) edition(file cells, date string) importer.Summary {
	return must(p.run(file, date, &compare.Options{Consents: []compare.Consent{compare.AllowRemovals, compare.AllowEarlier}}))
}

func (p *publisher) undo(s importer.Summary) error {
	_, err := importer.Undo(p.Context(), p.node, *s.Import, must(client.OpenKeyring(p.keyring)), false)
	return err
}

// says returns the answers to some questions in the form of a file.
func says(t *testing.T, node *client.Client, questions []string, asOf *uint64) cells {
	got := cells{}
	for _, key := range questions {
		subject, predicate, _ := strings.Cut(key, " ")
		var values []string
		for _, v := range must(node.Answer(t.Context(), client.Query{Subject: subject, Predicate: predicate, AsOf: asOf})).Answer.Shown {
			values = append(values, v.Text)
		}
		slices.Sort(values)
		if len(values) > 0 {
			got[key] = strings.Join(values, ";")
		}
	}
	return got
}

func (p *publisher) expect(when string, questions []string, want cells) {
	p.Helper()
	if diff := cmp.Diff(want, says(p.T, p.node, questions, nil)); diff != "" {
		p.Errorf("%s, %s (-want +got):\n%s", p.source, when, diff)
	}
}

// history publishes, interrupts and undoes random files, and returns what the source says at the end.
func (p *publisher) history(random *rand.Rand, questions []string) cells {
	type published struct {
		file    cells
		summary importer.Summary
	}
	stack := []published{{file: cells{}}}
	var earlier []cells
	for step := range 7 {
		top := stack[len(stack)-1]
		if len(stack) > 1 && random.IntN(3) == 0 {
			if len(stack) > 2 && !errors.Is(p.undo(stack[len(stack)-2].summary), importer.ErrNotUndone) {
				p.Errorf("%s: an edition was undone before the one after it", p.source)
			}
			if err := p.undo(top.summary); err != nil {
				p.Errorf("%s: %v", p.source, err)
			}
			stack = stack[:len(stack)-1]
			p.expect(fmt.Sprint("after the undo of step ", step), questions, stack[len(stack)-1].file)
			continue
		}
		file := maps.Clone(top.file)
		for _, key := range questions {
			value := []string{"", "a", "b", "a;b", "b;c"}[random.IntN(5)]
			if random.IntN(2) == 0 {
				file[key] = value
				if value == "" {
					delete(file, key)
				}
			}
		}
		if len(earlier) > 0 && random.IntN(3) == 0 {
			file = earlier[random.IntN(len(earlier))]
		}
		summary := p.edition(file, "")
		p.expect(fmt.Sprint("after step ", step), questions, file)
		if again := p.edition(file, ""); again.Import != nil {
			p.Errorf("%s, step %d: the same file again stored %+v", p.source, step, again)
		}
		earlier = append(earlier, file)
		if summary.Import != nil {
			stack = append(stack, published{file, summary})
		}
	}
	return stack[len(stack)-1].file
}

func TestASourceSaysWhatItsLatestFileSays(t *testing.T) {
	t.Parallel()
	cluster := start(t, 3)
	node := cluster.Client()
	must(node.DescribePredicate(t.Context(), &assertion.Schema{Name: "tags", Values: assertion.ValuesMany}))
	must(node.DescribePredicate(t.Context(), &assertion.Schema{Name: "owner", Values: assertion.ValuesOne, Changes: true}))
	var mu sync.Mutex
	var running sync.WaitGroup
	all, final := []string{}, cells{}
	for seed := range uint64(12) {
		p := newPublisher(t, node, fmt.Sprint("source-", seed))
		var questions []string
		for _, key := range []string{"/1 colour", "/1 tags", "/1 owner", "/2 colour", "/2 tags"} {
			questions = append(questions, p.source+key)
		}
		all = append(all, questions...)
		running.Go(func() {
			said := p.history(rand.New(rand.NewPCG(seed, 1)), questions)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(final, said)
		})
	}
	running.Wait()
	cluster.WaitEqual()

	stream, other := must(node.Export(t.Context(), client.ExportQuery{})), start(t, 1).Client()
	defer stream.Close()
	if got := must(exports.Signed(t.Context(), bytes.NewReader(must(io.ReadAll(stream))), other, exports.SignedOptions{BatchSize: 500, Workers: 4})); got.Refused > 0 {
		t.Errorf("the import of the export did %+v", got)
	}
	if diff := cmp.Diff(final, says(t, other, all, nil)); diff != "" {
		t.Errorf("a cluster that imported the export answers differently (-want +got):\n%s", diff)
	}
}

func TestAnUnchangedClaimIsAsRecentAsTheLatestEdition(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	must(node.DescribePredicate(t.Context(), &assertion.Schema{Name: "owner", Values: assertion.ValuesOne, Decay: "150d"}))
	register, news := newPublisher(t, node, "register"), newPublisher(t, node, "news")
	question := client.Query{Subject: "mill", Predicate: "owner"}
	expect := func(when string, q client.Query, verdict string) *v1.AnswerResponse {
		t.Helper()
		got := must(node.Answer(t.Context(), q))
		if got.Answer.Verdict != verdict {
			t.Errorf("%s the answer is %q with the verdict %s, want %s", when, got.Answer.Text, got.Answer.Verdict, verdict)
		}
		listed := must(node.Conflicts(t.Context(), client.Query{Predicate: "owner"})).Questions
		if q.AsOf == nil && (len(listed) != 1 || listed[0].Answer.Verdict != verdict) {
			t.Errorf("%s the disputes are %+v", when, listed)
		}
		return got
	}
	register.edition(cells{"mill owner": "Ada", "mill colour": "red", "barn colour": "grey"}, "2020-01-01")
	news.edition(cells{"mill owner": "Bo"}, "2021-05-01")
	expect("after the later news,", question, v1.VerdictLeading)
	aged := must(node.Resolve(t.Context(), "skeptic", client.Query{Subject: "mill", Predicate: "colour", Decay: "class"}))

	second := register.edition(cells{"mill owner": "Ada", "mill colour": "red"}, "2022-01-01")
	if e := second.Edition; second.Created != 0 || e.Removed != 1 || e.Unchanged != 2 || e.Answers.Count != 2 {
		t.Errorf("the second edition did %+v, with %+v and %+v", second, e, e.Answers)
	}
	if renewed := must(node.Resolve(t.Context(), "skeptic", client.Query{Subject: "mill", Predicate: "colour", Decay: "class"})); renewed.Winner.Support <= aged.Winner.Support {
		t.Errorf("the support is %g after the edition, and was %g before", renewed.Winner.Support, aged.Winner.Support)
	}
	question.Receipt = true
	proof := expect("after the register repeated its owner,", question, v1.VerdictDisputed).Receipt
	if _, err := receipt.Verify(proof); err != nil || len(proof.Evidence.Editions) != 2 {
		t.Errorf("the receipt has %d editions: %v", len(proof.Evidence.Editions), err)
	}
	between := new(uint64(time.Date(2021, 6, 1, 0, 0, 0, 0, time.UTC).Unix()))
	expect("before the second edition's date,", client.Query{Subject: "mill", Predicate: "owner", AsOf: between}, v1.VerdictLeading)
	if got := says(t, node, []string{"barn colour"}, between); got["barn colour"] != "grey" {
		t.Errorf("before the second edition's date, the removed row says %v", got)
	}
	if err := register.undo(second); err != nil {
		t.Fatal(err)
	}
	expect("after the undo,", question, v1.VerdictLeading)
}

// lossy stores its first batch, and then loses the answer.
type lossy struct{ *client.Client }

func (l lossy) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error) {
	must(l.Client.AssertBatchWithSources(ctx, claims, sources))
	return nil, errors.New("the line is down")
}

func TestImportsAreWholeOrExplainThemselves(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	for name, snapshot := range map[string]*compare.Options{"interrupted-edition": {}, "interrupted-import": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPublisher(t, node, name)
			questions := []string{name + " kept", name + " gone", name + " new"}
			first, second := cells{questions[0]: "a", questions[1]: "b"}, cells{questions[0]: "a", questions[2]: "c"}
			p.edition(first, "2024-01-01")
			p.sender = lossy{node}
			if _, err := p.run(second, "2024-02-01", snapshot); err == nil {
				t.Fatal("the import went through")
			}
			both := cells{questions[0]: "a", questions[1]: "b", questions[2]: "c"}
			if snapshot == nil {
				p.expect("after the interruption", questions, both)
			} else {
				p.expect("after the interruption", questions, first)
			}
			p.sender = nil
			completed := must(p.run(second, "2024-02-01", snapshot))
			if snapshot == nil {
				second = both
			}
			p.expect("after running it again", questions, second)
			if err := p.undo(completed); err != nil {
				t.Fatal(err)
			}
			p.expect("after the undo", questions, first)
			must(p.run(cells{questions[0]: "a", questions[2]: "c"}, "2024-02-01", snapshot))
			p.expect("after importing it again", questions, second)
		})
	}
	t.Run("a refused cell keeps its value", func(t *testing.T) {
		t.Parallel()
		p := newPublisher(t, node, "typo")
		p.edition(cells{"typo count": "1", "typo colour": "red", "typo size": "big"}, "2024-01-01")
		if got := p.edition(cells{"typo count": "l", "typo size": "big"}, "2024-02-01"); got.Refused != 1 || got.Edition.Kept != 1 {
			t.Errorf("the edition did %+v, with %+v", got, got.Edition)
		}
		p.expect("afterwards", []string{"typo count", "typo colour"}, cells{"typo count": "1"})
	})
	t.Run("a refused row keeps its value among others", func(t *testing.T) {
		t.Parallel()
		must(node.DescribePredicate(t.Context(), &assertion.Schema{Name: "codes", Values: assertion.ValuesMany}))
		p := newPublisher(t, node, "several")
		p.edition(cells{"several codes": "a\nseveral,codes,b"}, "2024-01-01")
		if got := p.edition(cells{"several codes": "a\nseveral,codes,b,stray"}, "2024-02-01"); got.Refused != 1 || got.Edition.Kept != 1 {
			t.Errorf("the edition did %+v, with %+v", got, got.Edition)
		}
		p.expect("afterwards", []string{"several codes"}, cells{"several codes": "a;b"})
	})
	t.Run("erasing a source erases the name of its file", func(t *testing.T) {
		t.Parallel()
		p, source := newPublisher(t, node, "private"), client.SourceHash("private")
		made := p.edition(cells{"private size": "big"}, "2024-01-01")
		must(node.Erase(t.Context(), v1.EraseRequest{Sources: []assertion.Hash{source}, Reason: "asked for"}))
		if got := must(node.Imports(t.Context(), &source, "", 1)).Imports[0].File; got != assertion.ErasedText {
			t.Errorf("the file is still called %q", got)
		}
		if err := p.undo(made); err != nil {
			t.Error(err)
		}
		p.expect("after the undo", []string{"private size"}, cells{})
	})
	t.Run("a large removal needs consent", func(t *testing.T) {
		t.Parallel()
		p, file := newPublisher(t, node, "large"), cells{}
		for i := range assertion.MaxStepClaims + 100 {
			file[fmt.Sprintf("large/%d size", i)] = "big"
		}
		questions := []string{"large/0 size", "large/1 size", "large/999 size"}
		p.edition(file, "2024-01-01")
		if _, err := p.run(cells{questions[0]: "big"}, "2024-02-01", &compare.Options{}); !errors.Is(err, importer.ErrNoEdition) {
			t.Errorf("without consent: %v", err)
		}
		p.edition(cells{questions[0]: "big"}, "2024-02-01")
		p.expect("with consent", questions, cells{questions[0]: "big"})
		if made := must(node.Imports(t.Context(), new(client.SourceHash("large")), "", 1)); made.Imports[0].Withdrawn != len(file)-1 || made.NextCursor == "" {
			t.Errorf("the list of imports is %+v", made)
		}
	})
	t.Run("a few emptied cells need no consent", func(t *testing.T) {
		t.Parallel()
		p := newPublisher(t, node, "small")
		questions := []string{"small/1 size", "small/2 size", "small/3 size"}
		p.edition(cells{questions[0]: "big", questions[1]: "big", questions[2]: "big"}, "2024-01-01")
		for _, file := range []cells{{questions[0]: "big"}, {questions[0]: "big", questions[1]: "", questions[2]: ""}, {questions[0]: ""}} {
			if _, err := p.run(file, "2024-02-01", &compare.Options{}); !errors.Is(err, importer.ErrNoEdition) {
				t.Errorf("the file %v: %v", file, err)
			}
		}
		must(p.run(cells{questions[0]: "big", questions[2]: ""}, "2024-02-01", &compare.Options{}))
		p.expect("with one row gone and one emptied", questions, cells{questions[0]: "big"})
	})
	t.Run("another key", func(t *testing.T) {
		t.Parallel()
		owner, heir := newPublisher(t, node, "owned"), newPublisher(t, node, "owned")
		questions := []string{"owned size", "owned colour", "owned age"}
		file := cells{questions[0]: "big", questions[1]: "red"}
		first := owner.edition(file, "2024-01-01")
		heir.unrecorded = true
		must(heir.run(cells{questions[2]: "old"}, "2024-01-01", nil))
		heir.unrecorded = false
		owner.edition(file, "2024-01-02")
		owner.expect("with the claim of another key", questions, cells{questions[0]: "big", questions[1]: "red", questions[2]: "old"})
		if _, err := heir.run(file, "2024-01-01", &compare.Options{}); !errors.Is(err, importer.ErrNoEdition) {
			t.Errorf("an edition by another key: %v", err)
		}
		for _, forged := range []assertion.ImportStep{
			{Import: *first.Import, Source: client.SourceHash("owned"), Action: assertion.ImportEdition},
			{Import: *first.Import, Source: client.SourceHash("owned"), Action: assertion.ImportGone,
				Hashes: []assertion.Hash{must(node.Query(t.Context(), client.Query{Subject: "owned", Predicate: "size"})).Assertions[0].Hash}},
		} {
			forged.Sign(must(client.GenerateKey()))
			if _, err := node.RecordImport(t.Context(), []assertion.ImportStep{forged}, false); !errors.Is(err, client.Code(v1.CodeNotOwner)) {
				t.Errorf("the step %s by a stranger: %v", forged.Action, err)
			}
		}
		must(heir.run(file, "2024-01-01", &compare.Options{TakeOver: true, Consents: []compare.Consent{compare.AllowEarlier}})) // the very same claims, which the heir only co-signs
		heir.expect("after the takeover", questions, file)
		heir.edition(cells{questions[0]: "big"}, "2024-03-01")
		heir.expect("after the heir's next edition", questions, cells{questions[0]: "big"})
	})
}
