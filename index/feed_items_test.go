package index_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestFeedItemsAreTheEventsOfTheFeed(t *testing.T) {
	story := indextest.NewStory(t, kindtest.Examples()...)
	for i, size := range []int{1, 23, 24, 255, 256, 40_000} { // on both sides of each size of a length in CBOR
		c := claimtest.Claim(i)
		c.Subject, c.Predicate = strings.Repeat("s", min(size, 256)), strings.Repeat("p", min(size, 256))
		c.Object, c.Signatures = assertion.Text(strings.Repeat("v", size)), nil
		c.SourceMetadata = []byte(`{"note":"` + strings.Repeat("m", size/2) + `"}`)
		c.Sign(claimtest.Key(0), c.Timestamp)
		story.Tell(c)
	}
	v := story.Present()
	events, _, err := v.Feed(assertion.Position{}, 1000)
	items, more, unread := v.FeedItems(assertion.Position{}, 1000)
	if err != nil || unread != nil || more || len(items) != len(events) {
		t.Fatalf("%d items for %d events: %v, %v", len(items), len(events), err, unread)
	}
	for i, e := range events {
		item := items[i]
		same := reflect.DeepEqual(item.Event, &e)
		if e.Claim != nil {
			same = item.Event == nil && item.Question == assertion.Question{Subject: e.Claim.Subject, Predicate: e.Claim.Predicate}
		}
		if !same || item.Position != e.Commit.Position {
			t.Errorf("the event at %v, of kind %v, became %+v", e.Commit.Position, e.Kind, item)
		}
	}
}
