package scalebench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// questionsPerPage is how many questions a round asks for each page of the table.
const questionsPerPage = 10

// read is a kind of request. Its function gets the number of a random claim that the node has.
type read struct {
	name  string
	count int // in a round
	send  func(ctx context.Context, db *client.Client, claim int) error
}

func (b *benchmark) reads() []read {
	pages := b.questions / questionsPerPage
	return []read{
		{"a question", b.questions, b.ask},
		{"the first page of the table", pages, func(ctx context.Context, db *client.Client, _ int) error {
			return readPage(ctx, db, b.corpus.name+"/")
		}},
		{"a page anywhere in the table", pages, func(ctx context.Context, db *client.Client, claim int) error {
			return readPage(ctx, db, b.corpus.prefix(claim/batchSize))
		}},
	}
}

func (b *benchmark) ask(ctx context.Context, db *client.Client, claim int) error {
	subject, predicate := b.corpus.question(claim)
	answer, err := db.Skeptic(ctx, client.Query{Subject: subject, Predicate: predicate})
	if err == nil && answer.Voices != claimsPerQuestion {
		return fmt.Errorf("%s %s has %d voices instead of %d", subject, predicate, answer.Voices, claimsPerQuestion)
	}
	return err
}

// readPage reads the first rows under a prefix, and does not ask for a count of all rows.
func readPage(ctx context.Context, db *client.Client, prefix string) error {
	q := client.TableQuery{NoTotal: true}
	q.Subject, q.Limit = prefix+"*", subjectsPerBatch
	end, err := db.Table(ctx, q, func(*v1.TableHeader) error { return nil }, func(*v1.TableRow) error { return nil })
	if err == nil && end.Rows != subjectsPerBatch {
		return fmt.Errorf("the page under %s has %d rows instead of %d", prefix, end.Rows, subjectsPerBatch)
	}
	return err
}

// measureReads compares the large node with a small one.
func (b *benchmark) measureReads(ctx context.Context) (err error) {
	small, err := b.startNode(ctx, "small", nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, small.close()) }()
	if _, err := b.load(ctx, small, b.smallClaims); err != nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := harness.AwaitBackgroundWork(waiting, b.idleFor, b.large.Node, small.Node); err != nil {
		return err
	}
	for _, r := range b.reads() {
		if err := b.compare(ctx, r, small); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
	return nil
}

// compare lets the two nodes take turns, and judges the ratio of the medians of their rounds. A
// round before those warms up both.
func (b *benchmark) compare(ctx context.Context, r read, small *node) error {
	claims := map[*node]int{b.large: b.claims, small: b.smallClaims}
	medians := map[*node][]float64{}
	order := []*node{b.large, small}
	for round := range 1 + b.rounds {
		for _, n := range order {
			load := loadtest.Load{Workers: 1, Count: uint64(r.count), Do: func(ctx context.Context, _ int, _ uint64) error {
				return r.send(ctx, n.db, rand.IntN(claims[n]))
			}}
			m, err := harness.Measure(ctx, load, 1)
			if err != nil {
				return fmt.Errorf("%s: %w", n.Name, err)
			}
			if round > 0 {
				medians[n] = append(medians[n], m.P50)
			}
		}
		slices.Reverse(order)
	}
	for _, n := range []*node{small, b.large} {
		b.note(fmt.Sprintf("%s with %d claims", r.name, claims[n]), "%s ms (%s)", harness.Median(medians[n], 2), harness.Range(medians[n], 2))
	}
	b.judge(r.name+", large node to small", loadtest.Median(medians[b.large])/loadtest.Median(medians[small]), readGoal)
	return nil
}
