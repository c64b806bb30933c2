package clustertest

import (
	"crypto/ed25519"
	"os"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// Both builds apply the same log, and then each opens the folder that the other has written.
func TestBuildsOfTwoGoVersionsShareTheirData(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	other := os.Getenv("STEMEDB_TEST_OTHER_BUILD")
	if other == "" {
		t.Skip("STEMEDB_TEST_OTHER_BUILD names no stemedb of this or the previous version that another Go has built")
	}
	t.Parallel()

	c := New(t, Options{})
	first, second := c.Nodes[0], c.Nodes[1]
	first.Binary = other
	c.do(c.Cluster.Start())
	c.WaitReady()
	c.WaitNodeKeys()

	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	state := func(n *Node, subject, text string) error {
		claim := &assertion.Assertion{Subject: subject, Predicate: "note", Object: assertion.Text(text), Confidence: 1,
			SourceHash: client.SourceHash(n.Name), Timestamp: 1}
		claim.Sign(key, 1)
		_, err := c.Client(n).Assert(t.Context(), claim)
		return err
	}

	// Unicode 17 would reorder, compose or fold each of these, or take it for a word.
	texts := []string{"e\u0897\u0323", "\U000105d2\u0307", "\ua7cb\u0264", "\U0001ccd6", "\U0001fae9"}
	erased := []string{"Jane \U0001fae9 Doe", "Rob\ua7cb Roe"}
	for i, n := range []*Node{first, second} {
		c.Write(20*i, 20, n)
		for _, text := range texts {
			c.do(state(n, "about "+text, text))
		}

		c.do(state(n, erased[i], "private"))
		_, err := c.Client(n).Erase(t.Context(), v1.EraseRequest{Subjects: erased[i : i+1], Reason: "ticket 17"})
		c.do(err)
	}
	c.waitPurged()

	check := func() Content {
		for _, n := range []*Node{first, second} {
			for _, text := range texts {
				found, err := c.Client(n).Query(t.Context(), client.Query{Subject: "about " + text, Predicate: "note"})
				if err != nil || len(found.Assertions) != 2 {
					t.Errorf("%s has on %+q: %+v, %v", n.Name, text, found, err)
				}
			}
			for _, name := range erased {
				claims := []v1.CheckedClaim{{Subject: name}, {Subject: "diary", Predicate: "note", Object: new(assertion.Text("I met " + name))}}
				answer, err := c.Client(n).CheckBlocks(t.Context(), v1.BlockCheckRequest{Source: client.SourceHash("diary"), Claims: claims})
				if err != nil || len(answer.Blocked) != len(claims) {
					t.Errorf("%s does not keep %+q and its mentions out of editions: %+v, %v", n.Name, name, answer, err)
				}
			}
		}
		return c.WaitEqual().Content
	}
	before := check()

	c.Stop(first)
	c.Kill(second) // which leaves some of its log to be applied again
	first.Binary, second.Binary = second.Binary, first.Binary
	c.Restart(first)
	c.Restart(second)
	if after := check(); after != before {
		t.Errorf("the nodes held %+v, and hold %+v with each other's programs", before, after)
	}
}
