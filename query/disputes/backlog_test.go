package disputes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func (c *cached) wasOvertaken() bool {
	return strings.Contains(c.log.String(), "more claims are waiting than it has handled")
}

// withHouses has a list that has handled six claims.
func withHouses(t *testing.T) *cached {
	c := newCached(t)
	c.LowerLimits(10)
	c.writeFlats("house", 3)
	c.catchUp()
	return c
}

// twoSources returns the claims of one source on some flats, and then those of another.
func twoSources(flats int) (claims []*assertion.Assertion) {
	for n, source := range []string{"one", "two"} {
		for i := range flats {
			claims = append(claims, querytest.Rent(fmt.Sprint("flat ", i), float64(700+100*n), source, now))
		}
	}
	return claims
}

func TestAFirstLoadResolvesEachQuestionOnce(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		c := withHouses(t)
		c.save()
		for _, claim := range twoSources(30) {
			c.Write(claim)
		}
		c.Write(&assertion.Schema{Name: "rent", Type: assertion.TypeNumber})
		if restarts {
			c = c.reopened()
		}
		c.catchUp()
		if c.resolved["flat 6"] != 1 || !c.wasOvertaken() {
			t.Errorf("with a restart %t, a question was resolved %d times, and the log has %q", restarts, c.resolved["flat 6"], c.log)
		}
		c.checkAgainstNew("after the load")
	}
}

func TestAFirstEditionIsSweptOnlyWhenItIsPublished(t *testing.T) {
	c := withHouses(t)
	id, claims := assertion.Hash{1}, twoSources(30)
	c.put(indextest.Staged(id, indextest.Edition(id, claims[0].SourceHash, now, claims, nil)...)...)
	c.put(indextest.Publishing(id))
	for left := (cluster.Work{Jobs: 1}); left.Jobs > 0; {
		c.catchUp()
		if c.wasOvertaken() {
			t.Fatal("the list starts again while the edition is still hidden")
		}
		var err error
		if left, err = c.Store.Slice(20); err != nil {
			t.Fatal(err)
		}
	}
	c.catchUp()
	if c.resolved["flat 6"] != 1 || !c.wasOvertaken() {
		t.Errorf("a question was resolved %d times, and the log has %q", c.resolved["flat 6"], c.log)
	}
	c.checkAgainstNew("after the edition")
}

func TestAListFollowsLoadsThatAreNoLargerThanWhatItHasHandled(t *testing.T) {
	for name, c := range map[string]struct {
		// loads are numbers of flats, of which each has two claims. They follow on the six claims of the houses.
		loads     []int
		overtaken bool
	}{
		"as many claims as the limit":     {[]int{5}, false},
		"more claims than the limit":      {[]int{6}, true},
		"as many claims as it has seen":   {[]int{5, 8, 16, 32}, false},
		"more claims than it has seen":    {[]int{5, 8, 17}, true},
		"small loads that add up to more": {slices.Repeat([]int{4}, 10), false},
	} {
		f := withHouses(t)
		for i, flats := range c.loads {
			f.writeFlats(fmt.Sprint("load ", i), flats)
			f.catchUp()
		}
		if f.wasOvertaken() != c.overtaken {
			t.Errorf("%s: the log has %q", name, f.log)
		}
		f.checkAgainstNew(name)
	}
}

func TestALoadThatKeepsOvertakingTheListIsLoggedOnce(t *testing.T) {
	c := withHouses(t)
	for i := range 3 {
		c.writeFlats(fmt.Sprint("load ", i), 60)
		clear(c.resolved)
		for len(c.resolved) < 10 {
			c.advance()
		}
	}
	c.catchUp()
	if n := strings.Count(c.log.String(), "starts from the beginning"); n != 1 {
		t.Errorf("it is logged %d times: %q", n, c.log)
	}
	c.checkAgainstNew("after the load")
}

func TestClaimsCountAsHandledBeforeTheListIsLevel(t *testing.T) {
	c := withHouses(t)
	c.Engine.Limits.Backlog = 100
	for i := range 50 { // in entries of their own, so that the list can stop between them
		c.writeFlats(fmt.Sprint("flat ", i), 1)
	}
	for len(c.resolved) < 20 {
		c.advance()
	}
	c.writeFlats("loft", 10)
	c.catchUp()
	if c.wasOvertaken() {
		t.Errorf("the log has %q", c.log)
	}
}

func TestPassagesCountAsHandled(t *testing.T) {
	c := withHouses(t)
	for i := range 30 {
		passage := querytest.Offer("", assertion.PassagePredicate, assertion.Text("The deal is on."), "chat", "")
		passage.Subject = assertion.PassageSubject("", passage.SourceHash, 1+i)
		c.Write(passage)
		c.catchUp()
	}
	c.writeFlats("flat", 10)
	c.catchUp()
	if c.wasOvertaken() {
		t.Errorf("the log has %q", c.log)
	}
}
