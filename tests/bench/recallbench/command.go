package recallbench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/memoryfile"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const results = 5

// layout is a way to store observations.
type layout struct {
	name string
	// entity names the subject of an observation, which has a type unless kind is empty. Without
	// it, observations are passages.
	entity func(n int, o observation) string
	kind   string
}

// trial is some conversations in one layout.
type trial struct {
	layout
	conversations []conversation
	// goal is how many questions must have their evidence among the results of a search by meaning.
	goal int
}

// searcher returns, for each question of a conversation, the texts that it finds first.
type searcher func(context.Context, layout, conversation) ([][]string, error)

// Command declares the flags of `bench recall`.
func Command(flags *flag.FlagSet) harness.Run {
	var setup harness.Setup
	setup.AddFlags(flags)
	embeddingURL := flags.String("embedding-url", "", "also search by meaning, with this service")
	return func(ctx context.Context) error {
		if flags.NArg() != 1 {
			return cli.UsageError("give the folder that holds locomo10.json, which make datasets fetches")
		}
		return run(ctx, setup, flags.Arg(0), *embeddingURL)
	}
}

func run(ctx context.Context, setup harness.Setup, folder, embeddingURL string) (err error) {
	observed, chats, err := readConversations(folder)
	if err != nil {
		return err
	}
	header := []string{"first / first five, in %", "questions", "FTS5", "FTS5 without stop words", "words", "words and meaning"}
	searchers := []searcher{fts5(nil), fts5(stopWords)}
	for _, url := range slices.Compact([]string{"", embeddingURL}) {
		cluster, startErr := setup.Start(ctx, 1, map[string]string{"defense": "off", "embedding-url": url})
		if startErr != nil {
			return startErr
		}
		defer func() { err = errors.Join(err, cluster.Close()) }()
		db, err := client.New(cluster.URLs())
		if err != nil {
			return err
		}
		if _, err := db.DescribePredicate(ctx, &assertion.Schema{Name: "observation", Values: assertion.ValuesMany}); err != nil {
			return err
		}
		searchers = append(searchers, (&node{db: db}).search)
	}
	var rows [][]string
	defer func() { harness.PrintTable(os.Stdout, header[:2+len(searchers)], rows) }()
	var missed []error
	for _, t := range []trial{
		{layout{"one subject for each sentence", func(n int, _ observation) string { return fmt.Sprintf("note%d", n) }, ""}, observed, 0},
		{layout{"person, observation", func(_ int, o observation) string { return o.person }, "person"}, observed, 0},
		{layout{name: "chat turns"}, chats, 0},
		{layout{name: "personal questions"}, []conversation{personal()}, 28},
	} {
		var tallies []tally
		row := []string{t.name, ""}
		for _, search := range searchers {
			got, err := t.score(ctx, search)
			if err != nil {
				return err
			}
			percent := 100 / float64(got.asked)
			row[1], tallies = fmt.Sprint(got.asked), append(tallies, got)
			row = append(row, fmt.Sprintf("%.1f / %.1f", percent*float64(got.first), percent*float64(got.among)))
		}
		rows = append(rows, row)
		words, best := tallies[2], tallies[len(tallies)-1]
		if t.entity != nil && words.among <= max(tallies[0].among, tallies[1].among) {
			missed = append(missed, fmt.Errorf("%s: FTS5 finds the evidence at least as often", t.name))
		}
		if embeddingURL != "" && (best.first < words.first || best.among < max(words.among, t.goal)) {
			missed = append(missed, fmt.Errorf("%s: meaning finds the evidence too rarely", t.name))
		}
	}
	return errors.Join(missed...)
}

// tally counts questions: all, those whose evidence comes first, and those that have it among the results.
type tally struct{ asked, first, among int }

func (t trial) score(ctx context.Context, search searcher) (got tally, err error) {
	for _, c := range t.conversations {
		found, err := search(ctx, t.layout, c)
		if err != nil {
			return got, err
		}
		for i, q := range c.questions {
			at := slices.IndexFunc(found[i], func(text string) bool {
				return slices.ContainsFunc(c.observations, func(o observation) bool { return o.text == text && o.answers(q) })
			})
			got.asked++
			if at >= 0 {
				got.among++
			}
			if at == 0 {
				got.first++
			}
		}
	}
	return got, nil
}

// node stores each conversation in a scope of its own, and searches as Memory.recall does.
type node struct {
	db     *client.Client
	scopes int
}

func (n *node) search(ctx context.Context, l layout, c conversation) ([][]string, error) {
	scope := fmt.Sprintf("scope%c%c/", 'a'+n.scopes/26, 'a'+n.scopes%26) // a number would match those in questions
	n.scopes++
	if err := n.store(ctx, scope, l, c); err != nil {
		return nil, err
	}
	found := make([][]string, len(c.questions))
	for i, q := range c.questions {
		got, err := n.ask(client.InScope(ctx, scope), q.text)
		if err != nil {
			return nil, err
		}
		if len(got.Warnings) > 0 {
			return nil, fmt.Errorf("%q: %q", q.text, got.Warnings)
		}
		for _, hit := range got.Hits {
			var text string
			if len(hit.Answer.Shown) == 1 { // a whole list would hold any evidence
				text = hit.Answer.Shown[0].Value.String()
			}
			found[i] = append(found[i], text)
		}
	}
	return found, nil
}

// ask searches once the node has indexed and embedded everything.
func (n *node) ask(ctx context.Context, text string) (*v1.SearchResponse, error) {
	for range timing.NowAndTicks(ctx, time.Second) {
		got, err := n.db.Search(ctx, client.Search{Text: text, Recall: true, Limit: results})
		if err != nil || got.SearchIndex >= got.Index && !strings.Contains(fmt.Sprint(got.Warnings), "wait for their embedding") {
			return got, err
		}
	}
	return nil, ctx.Err()
}

// claims are passages, or what stemectl mcp import would make.
func (l layout) claims(scope string, c conversation) (claims []*assertion.Assertion, err error) {
	now := uint64(time.Now().Unix())
	if l.entity == nil {
		source := client.SourceHash(scope)
		for i, o := range c.observations {
			claims = append(claims, &assertion.Assertion{
				Subject: assertion.PassageSubject(scope, source, i+1), Predicate: assertion.PassagePredicate, Object: assertion.Text(o.text),
				SourceHash: source, SourceClass: assertion.Anecdotal, Confidence: v1.CautiousConfidence, Timestamp: now,
			})
		}
		return claims, nil
	}
	var file bytes.Buffer
	for i, o := range c.observations {
		entity := map[string]any{"type": "entity", "name": scope + l.entity(i, o), "entityType": l.kind, "observations": []string{o.text}}
		if err := json.NewEncoder(&file).Encode(entity); err != nil {
			return nil, err
		}
	}
	return memoryfile.Claims(file.Bytes(), "LoCoMo", now)
}

func (n *node) store(ctx context.Context, scope string, l layout, c conversation) error {
	claims, err := l.claims(scope, c)
	if err != nil {
		return err
	}
	key, err := client.GenerateKey()
	if err != nil {
		return err
	}
	for _, claim := range claims {
		claim.Sign(key, claim.Timestamp)
	}
	for batch := range slices.Chunk(claims, 500) {
		stored, err := n.db.AssertBatch(ctx, batch)
		if err == nil {
			err = harness.CheckBatch(stored, len(batch))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
