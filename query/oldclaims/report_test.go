package oldclaims

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func withUpdates(t *testing.T) *querytest.Fixture {
	f := querytest.Empty(t)
	for range 5 {
		for _, subject := range []string{"a/1", "a/2", "b/1", "c/1", "c/2"} {
			f.Write(expirytest.Update(subject, 1, f.Store.Clock))
		}
	}
	f.Options.At = f.Store.Clock
	return f
}

func TestThePreviewCountsWhatThenExpires(t *testing.T) {
	f := withUpdates(t)
	if off := querytest.Run(f, Report, Request{}); off.State != v1.ExpiryOff || off.Old != nil {
		t.Errorf("without a setting, the report is %s", querytest.AsJSON(off))
	}

	preview := querytest.Run(f, Report, Request{Preview: &assertion.Expiry{Seconds: 10, Prefixes: []string{"a/", "c/"}, Horizon: f.Store.Clock - 10}})
	expirytest.Set(t, f.Store, 10, "a/", "c/")
	waiting := querytest.Run(f, Report, Request{})
	expirytest.Sweep(t, f.Store)
	done := querytest.Run(f, Report, Request{})

	if preview.Old.Expiring != 12 || preview.Old.Questions != 4 || querytest.AsJSON(preview.Old) != querytest.AsJSON(waiting.Old) || waiting.LagSeconds == 0 {
		t.Errorf("the preview is %s, and the report after setting it %s", querytest.AsJSON(preview), querytest.AsJSON(waiting))
	}
	if done.Expired != 12 || done.Old.Expiring != 0 || done.LagSeconds != 0 || querytest.AsJSON(done.Old.Held) != querytest.AsJSON(preview.Old.Held) {
		t.Errorf("the report in the end is %s", querytest.AsJSON(done))
	}
}

func TestPagesOfAnySizeCountEachQuestionOnce(t *testing.T) {
	f := withUpdates(t)
	for room := range uint64(27) {
		var questions uint64
		for text, more := "", true; more; {
			c := querytest.Run(f, func(r query.Reader, _ struct{}) (*counter, error) {
				c := &counter{Reader: r, at: cursor{Horizon: f.Store.Clock}, room: room + 1}
				return c, errors.Join(c.at.read(text), c.countBelow([]string{"a/", "b/2", "c/"}))
			}, struct{}{})
			text, _ = c.at.write()
			questions, more = questions+c.questions, c.more
		}
		if questions != 4 {
			t.Errorf("pages of %d claims count %d questions", room+1, questions)
		}
	}

	if _, err := querytest.Try(f, Report, Request{Preview: &assertion.Expiry{Seconds: 10}, Cursor: "x"}); !errors.Is(err, cluster.ErrBadCursor) {
		t.Errorf("a wrong cursor gives %v", err)
	}
}
