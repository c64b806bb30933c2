package corrections_test

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/corrections"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// shortWalks ends each walk after four claims, so that a few make a history that is too long to read.
type shortWalks struct{ query.View }

func withShortWalks(v query.View) query.View { return shortWalks{v} }

func (v shortWalks) Walk(f assertion.Filter, _ int, visit func(*assertion.Claim) bool) (bool, error) {
	return v.View.Walk(f, 4, visit)
}

func TestACorrectionIsNotMovedBackPastASourceThatWasNotRead(t *testing.T) {
	for name, c := range map[string]struct {
		otherSource, long, refused bool
	}{
		"one source":                       {},
		"another source":                   {otherSource: true, refused: true},
		"another source in a long history": {otherSource: true, long: true, refused: true},
	} {
		d := diary{querytest.Empty(t), t}
		d.Write(&assertion.Schema{Name: "tenant", Values: assertion.ValuesOne, Changes: true})
		oldest, wrong := d.draft("Al", 6, ""), d.draft("Eev", 1, "")
		if c.otherSource {
			oldest.SourceHash = assertion.Hash{9}
		}
		d.store(oldest, d.draft("Bo", 4, ""), d.draft("Cy", 3, ""), wrong, d.draft("Max", 1, ""))
		if c.long {
			d.Wrap = withShortWalks
		}

		d.Options.At = d.Store.Clock
		plan, err := querytest.Try(d.Fixture, corrections.Prepare, v1.CorrectRequest{AgentID: claimtest.Agent("ann"),
			Corrects: []assertion.Hash{wrong.ContentHash()}, Dated: new(false), Claims: []assertion.Assertion{*d.draft("Eve", 0, "")}})
		refused := err != nil && strings.Contains(err.Error(), "cannot take the place")
		movedBack := err == nil && plan.Claims[0].Timestamp == wrong.Timestamp-1
		if refused != c.refused || movedBack == c.refused {
			t.Errorf("%s: got %+v, %v", name, plan, err)
		}
	}
}

func TestACorrectionKeepsItsPlaceEarlyInALongHistory(t *testing.T) {
	d := diary{querytest.Empty(t), t}
	wrong := d.draft("Eev", 5, "")
	d.store(wrong, d.draft("Max", 5, ""), d.draft("Al", 4, ""), d.draft("Bo", 3, ""), d.draft("Cy", 2, ""), d.draft("Di", 1, ""))

	d.Wrap = withShortWalks
	d.correct(wrong, "Eve", v1.CorrectRequest{})

	d.Wrap = nil
	d.expects(5, "Max")
	d.expects(0, "Di")
}
