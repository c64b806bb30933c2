package search

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const epoch = 1_800_000_000

var author = claimtest.Agent("author")

// store is a real index without a cluster. Entry n of its log is committed at epoch+n.
type store struct {
	t        testing.TB
	db       *index.DB
	applied  atomic.Uint64
	diskFull atomic.Bool
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newStore(t testing.TB, entries ...assertion.Entry) *store {
	t.Helper()
	s := &store{t: t, db: indextest.New(t, epoch).DB}
	for chunk := range slices.Chunk(entries, 1000) {
		s.write(chunk...)
	}
	return s
}

func (s *store) Read(context.Context, cluster.Consistency) (*index.View, error) { return s.db.View() }

func (s *store) WaitApplied(ctx context.Context, logIndex uint64) (err error) {
	for err == nil && s.applied.Load() < logIndex {
		err = sleep(ctx, time.Millisecond)
	}
	return err
}

func (s *store) DiskTrouble() error {
	if s.diskFull.Load() {
		return cluster.ErrDiskSpace
	}
	return nil
}

func (s *store) write(entries ...assertion.Entry) {
	s.t.Helper()
	n := s.applied.Load() + 1
	log := indextest.Log{DB: s.db, Entries: n - 1, Clock: epoch + n}
	_, err := log.Write(s.t.Context(), cluster.Caller{}, entries...)
	check(s.t, err)
	s.applied.Store(n)
}

func sourceOf(name string) assertion.Hash { return assertion.Text(name).Key() }

// claim rests on a source that is named like its value. The store verifies no signature.
func claim(subject, predicate, value string, vector ...float32) *assertion.Assertion {
	return &assertion.Assertion{
		Subject: subject, Predicate: predicate, Object: assertion.Text(value), Vector: vector,
		Confidence: 0.5, SourceClass: assertion.Clinical, SourceHash: sourceOf(value), Timestamp: epoch,
		Signatures: []assertion.Signature{{AgentID: author, Version: assertion.SignatureV2}},
	}
}

func retraction(a *assertion.Assertion) *assertion.Supersession {
	return &assertion.Supersession{Superseded: a.ContentHash(), Type: assertion.Retracts, Reason: "wrong", AgentID: author, Timestamp: epoch}
}

func quarantined(a *assertion.Assertion) assertion.Entry {
	return &assertion.Admitted{Entry: a, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}}
}

// running is an index on a real disk with the store that it follows.
type running struct {
	*Index
	*store
}

func (s *store) start(config Config) running {
	if config.Dir == "" {
		config.Dir = filepath.Join(s.t.TempDir(), "search")
	}
	config.Logger = slog.New(slog.NewTextHandler(s.t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	x := Start(s, config)
	s.t.Cleanup(func() { x.Stop(context.Background()) })
	return running{x, s}
}

// current waits until the index has caught up.
func (r running) current() *Snapshot {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), 3*time.Minute)
	defer cancel()
	s, err := r.Await(ctx, r.applied.Load())
	check(r.t, err)
	check(r.t, ctx.Err())
	r.t.Cleanup(func() { s.Close() })
	return s
}

// saveAndStop leaves a current index on disk.
func (r running) saveAndStop() {
	check(r.t, r.current().engine.Flush(r.t.Context()))
	r.Stop(r.t.Context())
}

type hit struct {
	name    string // subject/predicate
	reasons []Reason
}

// hits confirms the first ten candidates of a snapshot against the store's newest state.
func (s *store) hits(snapshot *Snapshot, q Query) (hits []hit, total int) {
	s.t.Helper()
	view, err := s.db.View()
	check(s.t, err)
	defer view.Close()
	q.Depth = 10
	result, err := snapshot.Search(view, q)
	check(s.t, err)
	for _, c := range result.Candidates[:min(len(result.Candidates), q.Depth)] {
		confirmed, err := result.Confirm(c)
		check(s.t, err)
		if confirmed != nil {
			hits = append(hits, hit{c.Subject + "/" + c.Predicate, confirmed.Reasons})
		}
	}
	return hits, result.Total
}

func (r running) names(q Query) (names []string) {
	r.t.Helper()
	hits, _ := r.hits(r.current(), q)
	for _, h := range hits {
		names = append(names, h.name)
	}
	return names
}

func (r running) mustFind(q Query, want ...string) {
	r.t.Helper()
	if got := r.names(q); !slices.Equal(got, want) {
		r.t.Errorf("%+v finds %q, want %q", q, got, want)
	}
}

// contents reads every document back, with all its terms.
func (r running) contents() map[string][]string {
	s, contents := r.current(), map[string][]string{}
	live := s.all()
	for doc := range roaring.Values(live) {
		id := string(s.id(doc))
		r := s.supplemented(doc)
		r.Read = 0                // says when the document was written, not what is in it
		if s.summary(id) != nil { // nor do these, if it may have supplements
			r.Sum = 0
			slices.SortFunc(r.Vectors, func(a, b storedVector) int { return slices.Compare(a.Claim, b.Claim) })
			r.Vectors = slices.CompactFunc(r.Vectors, func(a, b storedVector) bool { return slices.Equal(a.Claim, b.Claim) })
		}
		contents[id] = append(contents[id], fmt.Sprint(r))
	}
	for _, p := range s.parts {
		for term, having := range p.Terms("", afterText, nil) {
			docs := roaring.New()
			having.AddTo(docs)
			for doc := range roaring.Values(roaring.And(s.toQuestions(roaring.AddOffset(docs, p.base)), live)) {
				if string(term) != flagSupplement {
					contents[string(s.id(doc))] = append(contents[string(s.id(doc))], string(term))
				}
			}
		}
	}
	for id, terms := range contents {
		slices.Sort(terms)
		contents[id] = slices.Compact(terms)
	}
	check(r.t, s.err)
	return contents
}

func (r running) mustEqualFresh() {
	r.t.Helper()
	fresh := r.start(Config{})
	defer fresh.Stop(r.t.Context())
	want := fresh.contents()
	if diff := cmp.Diff(want, r.contents()); diff != "" || len(want) == 0 {
		r.t.Fatalf("the index differs from one built from nothing, of %d documents (-fresh +got):\n%s", len(want), diff)
	}
}
