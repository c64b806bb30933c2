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
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/memoryfile"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const results = 5

// layout is a way to store observations.
type layout struct {
	name string
	// entity names the subject of an observation, which has a type unless kind is empty.
	entity func(n int, o observation) string
	kind   string
}

var layouts = []layout{
	{"one subject for each sentence", func(n int, _ observation) string { return fmt.Sprintf("note%d", n) }, ""},
	{"person, observation", func(_ int, o observation) string { return o.person }, "person"},
}

// searcher returns, for each question of a conversation, the texts that it finds first.
type searcher func(context.Context, layout, conversation) ([][]string, error)

// Command declares the flags of `bench recall`.
func Command(flags *flag.FlagSet) harness.Run {
	var setup harness.Setup
	setup.AddFlags(flags)
	return func(ctx context.Context) error {
		if flags.NArg() != 1 {
			return cli.UsageError("give the folder that holds locomo10.json, as in make bench-recall LOCOMO=../LoCoMo/data")
		}
		return run(ctx, setup, flags.Arg(0))
	}
}

func run(ctx context.Context, setup harness.Setup, folder string) (err error) {
	conversations, err := readConversations(folder)
	if err != nil {
		return err
	}
	cluster, err := setup.Start(ctx, 1, map[string]string{"defense": "off"})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()
	db, err := client.New(cluster.URLs())
	if err != nil {
		return err
	}
	if _, err := db.DescribePredicate(ctx, &assertion.Predicate{Name: "observation", Values: assertion.ValuesMany}); err != nil {
		return err
	}
	ours := &node{db: db}
	var rows [][]string
	defer func() {
		harness.PrintTable(os.Stdout, []string{"layout", "questions", "StemeDB", "FTS5", "FTS5 without stop words"}, rows)
	}()
	for _, l := range layouts {
		var found []int
		var asked int
		for _, search := range []searcher{ours.search, fts5(nil), fts5(stopWords)} {
			var hits int
			if hits, asked, err = score(ctx, search, l, conversations); err != nil {
				return err
			}
			found = append(found, hits)
		}
		percent := func(i int) string { return fmt.Sprintf("%.1f %%", 100*float64(found[i])/float64(asked)) }
		rows = append(rows, []string{l.name, fmt.Sprint(asked), percent(0), percent(1), percent(2)})
		if found[0] <= max(found[1], found[2]) {
			return errors.New("FTS5 finds the evidence at least as often")
		}
	}
	return nil
}

func score(ctx context.Context, search searcher, l layout, conversations []conversation) (hits, asked int, err error) {
	for _, c := range conversations {
		found, err := search(ctx, l, c)
		if err != nil {
			return 0, 0, err
		}
		for i, q := range c.questions {
			if slices.ContainsFunc(c.observations, func(o observation) bool { return o.answers(q) && slices.Contains(found[i], o.text) }) {
				hits++
			}
		}
		asked += len(c.questions)
	}
	return hits, asked, nil
}

// node stores each conversation in a scope of its own, and searches as Memory.recall does.
type node struct {
	db     *client.Client
	scopes int
}

func (n *node) search(ctx context.Context, l layout, c conversation) ([][]string, error) {
	n.scopes++
	scope := fmt.Sprintf("scope%c/", 'a'+n.scopes)
	if err := n.store(ctx, scope, l, c); err != nil {
		return nil, err
	}
	found := make([][]string, len(c.questions))
	for i, q := range c.questions {
		got, err := n.db.Search(client.InScope(ctx, scope), client.Search{Text: q.text, ByValue: true, Limit: results})
		if err != nil {
			return nil, err
		}
		if len(got.Warnings) > 0 {
			return nil, fmt.Errorf("%q: %q", q.text, got.Warnings)
		}
		for _, hit := range got.Hits {
			if len(hit.Answer.Shown) == 1 { // a whole list would hold any evidence
				found[i] = append(found[i], hit.Answer.Text)
			}
		}
	}
	return found, nil
}

// store makes the claims that stemectl mcp import would make.
func (n *node) store(ctx context.Context, scope string, l layout, c conversation) error {
	var file bytes.Buffer
	for i, o := range c.observations {
		entity := map[string]any{"type": "entity", "name": scope + l.entity(i, o), "entityType": l.kind, "observations": []string{o.text}}
		if err := json.NewEncoder(&file).Encode(entity); err != nil {
			return err
		}
	}
	claims, err := memoryfile.Claims(file.Bytes(), "LoCoMo", uint64(time.Now().Unix()))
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
	stored, err := n.db.AssertBatch(ctx, claims)
	if err != nil {
		return err
	}
	return harness.CheckBatch(stored, len(claims))
}
