package changes_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAWatchContinuesWhereItsClientWasFull(t *testing.T) {
	f := querytest.New(t)
	var watch changes.Watch
	var kinds []string
	for more := true; more; {
		err := f.Engine.With(t.Context(), f.Options, func(r query.Reader) (err error) {
			more, _, err = changes.WatchEvents(r, &watch, func(e v1.Event) (bool, error) {
				kinds = append(kinds, e.Kind)
				return true, nil
			})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if got := strings.Join(kinds, " "); got != "assertion assertion alias" || watch.After.Index != 1 {
		t.Errorf("events %q, and then the position %v", got, watch.After)
	}
}

func TestAWatchFollowsOtherNames(t *testing.T) {
	f := querytest.WithDosage(t)
	f.Write(querytest.Dose("Metformin", 500, assertion.Clinical))
	for _, c := range []struct {
		aliases bool
		scope   string
		events  int
	}{{true, "", 4}, {false, "", 1}, {true, "Sema", 1}} {
		filter := querytest.Ask("Semaglutide", "dose").Filter
		watch, events := changes.Watch{Claims: &filter, Decisions: &filter, Aliases: c.aliases}, 0
		f.Options.Scope = c.scope
		err := f.Engine.With(t.Context(), f.Options, func(r query.Reader) (err error) {
			_, _, err = changes.WatchEvents(r, &watch, func(v1.Event) (bool, error) { events++; return false, nil })
			return err
		})
		if err != nil || events != c.events {
			t.Errorf("%+v: %d events (%v)", c, events, err)
		}
	}
}
