package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func newestEdition(editions assertion.Editions, err error) string {
	return logIndexOf(editions.On(""), err)
}

func ofTeam(team string, step *assertion.ImportStep) *assertion.ImportStep {
	step.Team = team
	return step
}

func TestEachTeamHasItsOwnEditions(t *testing.T) {
	type entries = []assertion.Entry
	edition := func(signer int, team string, id byte) *assertion.ImportStep {
		return ofTeam(team, importStep(signer, id, assertion.ImportEdition, 20))
	}
	x := newImports()
	bobs, bobJoinsA, takeover := edition(bob, "c", 3), stating(bob, "a", "p", "1"), byAdmin(edition(bob, "", 5))
	for name, c := range map[string]struct {
		before entries
		step   assertion.Entry
		want   cluster.Outcome
	}{
		"a team beside an edition without one":    {nil, bobs, cluster.Created},
		"the next one without a team":             {entries{bobs}, x.second, cluster.Created},
		"two teams":                               {entries{bobs}, edition(ann, "a", 4), cluster.Created},
		"another signer in the same team":         {entries{bobs}, edition(ann, "c", 4), cluster.NotOwner},
		"the same once that edition is undone":    {entries{bobs, undoing(bob, bobs)}, edition(ann, "c", 4), cluster.Created},
		"the old signer after a takeover":         {entries{bobs, byAdmin(edition(ann, "c", 4))}, edition(bob, "c", 6), cluster.NotOwner},
		"a team after the takeover of another":    {entries{bobs, edition(ann, "a", 4), byAdmin(edition(bob, "a", 5))}, edition(bob, "c", 6), cluster.Created},
		"undoing what a team's edition rests on":  {entries{edition(ann, "a", 4)}, undoing(ann, x.added), cluster.Outdated},
		"undoing behind another team, of one key": {entries{bobs, edition(bob, "d", 4)}, undoing(bob, bobs), cluster.Created},
		"a team keeps what it has taken over":     {entries{bobJoinsA, takeover, edition(bob, "a", 6)}, ofTeam("a", importStep(bob, 7, assertion.ImportGone, 10, x.a)), cluster.Created},
	} {
		if got := x.ledger(t, c.before...).put(withAuthority(c.step)); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}

	s := x.ledger(t, bobs, edition(ann, "a", 4), edition(bob, "c", 5)) // in the entries 8 to 10
	read := func(v *View) (found []recordedStep, err error) {
		editions, err := v.Editions(assertion.Hash{7}, shelfTime)
		for _, e := range editions {
			found = append(found, *e)
		}
		return found, err
	}
	expect(t, logIndexes(read(s.viewAt(0))), "[10 9 6]")
	expect(t, logIndexes(read(s.viewAt(9))), "[9 8 6]")
	s.inBatch(func(b *Batch, _ assertion.Commit) error {
		n, err := b.recomputeActiveEditions(assertion.Hash{7})
		expect(t, printed(n), "4")
		return err
	})
	expect(t, printed(s.put(edition(ann, "c", 6), "")), printed(cluster.NotOwner))
}

func TestATeamsImportBearsOnItsOwnSubjectsOnly(t *testing.T) {
	s := newLedger(t)
	first, second := ofTeam("a/", importStep(ann, 1, assertion.ImportEdition, 20)), ofTeam("a/", importStep(ann, 2, assertion.ImportEdition, 10))
	other := ofTeam("b/", importStep(bob, 3, assertion.ImportEdition, 10))
	s.store(stating(ann, "a/1", "p", "1"), stating(ann, "b/1", "p", "1"), first)
	bears := func() (text string) {
		for _, subject := range []string{"b/1", "a/1", "b/1"} { // whichever is remembered first
			text += printed(s.viewAt(0).isImported(first.Source, subject)) + "/" + printed(s.viewAt(0).MayBeRenewed(subject, "p")) + " "
		}
		return text
	}
	expect(t, bears(), "false/false true/true false/false ")
	s.store(other, second)
	expect(t, bears(), "true/true true/true true/true ")
	expect(t, printed(s.viewAt(0).ChangesImported(other, assertion.Position{Index: 4})), "true")
	expect(t, printed(s.viewAt(0).ChangesImported(second, assertion.Position{Index: 5})), "false")
	before := func() string {
		_, previous, err := s.viewAt(0).EditionBefore(second)
		return logIndexOf(previous, err)
	}
	expect(t, before(), "3")
	s.store(importStep(ann, 4, assertion.ImportEdition, 5))
	expect(t, before(), "0")
}

func TestOneSenderCannotUseUpTheChangesOfKeys(t *testing.T) {
	s := newLedger(t)
	greedy, other := assertion.HolderOf("greedy", ""), assertion.HolderOf("other", "")
	s.inBatch(func(b *Batch, _ assertion.Commit) (err error) {
		for i := 1; i < maxKeyChangesOfOne && err == nil; i++ {
			_, err = b.chargeKeyChange(greedy)
		}
		return err
	})
	for i, c := range []struct {
		signer int
		by     assertion.Holder
		want   cluster.Outcome
	}{{ann, greedy, cluster.Created}, {ann, greedy, cluster.Exists}, {bob, greedy, cluster.KeyHistoryFull}, {bob, other, cluster.Created}} {
		s.inBatch(func(b *Batch, at assertion.Commit) error {
			e := &assertion.Revocation{AgentID: agentNumber(c.signer), Timestamp: shelfTime, Signature: assertion.SignatureBytes{1}}
			record, _ := e.MarshalBinary()
			got, _, err := b.Put(e, record, at, assertion.Admission{Member: &assertion.Membership{Holder: c.by}})
			if got != c.want {
				t.Errorf("change %d: %v, want %v", i+1, got, c.want)
			}
			return err
		})
	}
}
