package index_test

import (
	"maps"
	"reflect"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// A reader keeps the claims of all questions, and the editions of their sources, as package prepared does.
func TestKeptClaimsEqualThoseReadAfresh(t *testing.T) {
	var questions []assertion.Question
	for _, subject := range kindtest.Subjects {
		for _, predicate := range kindtest.Predicates {
			questions = append(questions, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	type prepared struct {
		claim   *assertion.Claim
		edition *assertion.Recorded[*assertion.ImportStep]
	}
	add := func(to map[assertion.Position]prepared, view *index.View, claims []*assertion.Claim) {
		for _, c := range claims {
			editions, err := view.Editions(c.SourceHash, ^uint64(0))
			if err != nil {
				t.Fatal(err)
			}
			to[c.Commit.Position] = prepared{c, editions.On(c.Subject)}
		}
	}
	for seed := range uint64(8) {
		story, kept, followed, reread := indextest.NewStory(t), map[assertion.Position]prepared{}, 0, 0
		if seed%2 == 1 {
			story.DB.ShortenChangeLog(2)
		}
		mark := story.Present().Mark()
		for i, e := range kindtest.Shuffled(seed / 2) {
			story.Tell(e.Entry)
			if seed > 0 && i%3 != 0 {
				continue
			}
			story.Recount(5)
			view, afresh := story.Present(), map[assertion.Position]prepared{}
			claims, _, _, err := view.Claims(assertion.Filter{}, 100, 100)
			stale, fresh, known, unread := view.ClaimsChanged(questions, mark)
			if err != nil || unread != nil {
				t.Fatal(err, unread)
			}
			add(afresh, view, claims)
			mark = view.Mark()
			if !known {
				kept, reread = afresh, reread+1
				continue
			}
			for _, at := range stale {
				delete(kept, at)
			}
			add(kept, view, fresh)
			followed++
			if !maps.EqualFunc(kept, afresh, func(a, b prepared) bool { return reflect.DeepEqual(a, b) }) {
				t.Fatalf("seed %d: after %s, the %d kept claims differ from the %d that are read afresh", seed, e.Name, len(kept), len(afresh))
			}
		}
		if followed == 0 || reread == 0 {
			t.Errorf("seed %d: the claims were followed %d times and read again %d times", seed, followed, reread)
		}
	}
}
