package index

import (
	"slices"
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
	posts := map[string]*assertion.Assertion{"a/1": stating(ann, "a/1", "p", "1", ofClass(assertion.Anecdotal)), "b/1": stating(bob, "b/1", "p", "1", ofClass(assertion.Anecdotal))}
	s.store(posts["a/1"], posts["b/1"], first)
	bears := func() (text string) {
		for _, subject := range []string{"b/1", "a/1", "b/1"} { // whichever is remembered first
			text += printed(isImportedIn(t, s.viewAt(0), posts[subject])) + "/" + printed(s.viewAt(0).MayBeRenewed(subject, "p")) + " "
		}
		return text
	}
	expect(t, bears(), "false/false true/true false/false ")
	s.store(other, second)
	expect(t, bears(), "true/true true/true true/true ")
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

func TestWhoSpeaksForASource(t *testing.T) {
	const cy = 2
	type entries = []assertion.Entry
	edition := func(signer int, id byte) *assertion.ImportStep {
		return importStep(signer, id, assertion.ImportEdition, 100-uint64(id))
	}
	revoking := func(signer int) assertion.Entry {
		return byAdmin(&assertion.Revocation{AgentID: agentNumber(signer), Timestamp: shelfTime, After: new(assertion.LogPoint)})
	}
	first := edition(ann, 1)
	for name, c := range map[string]struct {
		entries entries
		want    []int
	}{
		"its editions":              {entries{first, revoking(cy)}, []int{ann}},
		"an undone edition":         {entries{first, undoing(ann, first), revoking(cy)}, nil},
		"a revoked signer":          {entries{first, revoking(ann)}, []int{ann}},
		"a stranger after that":     {entries{first, revoking(ann), edition(bob, 2), edition(bob, 3)}, []int{ann}},
		"a take-over after that":    {entries{first, revoking(ann), edition(bob, 2), byAdmin(edition(cy, 3)), edition(cy, 4)}, []int{cy}},
		"a take-over before that":   {entries{first, byAdmin(edition(bob, 2)), revoking(ann)}, []int{bob}},
		"a take-over that is void":  {entries{first, byAdmin(edition(bob, 2)), revoking(bob)}, []int{ann}},
		"both signers are revoked":  {entries{first, byAdmin(edition(bob, 2)), revoking(bob), revoking(ann), edition(cy, 3)}, []int{bob}},
		"each team has its speaker": {entries{first, revoking(ann), ofTeam("a/", edition(bob, 2))}, []int{bob, ann}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLedger(t)
			for _, e := range c.entries {
				e, authority := withAuthority(e)
				s.storeAs(authority, e)
			}
			editions, err := s.viewAt(0).Speakers(first.Source, shelfTime)
			succeed(t, err)
			if !slices.EqualFunc(editions, c.want, func(e *recordedStep, signer int) bool { return e.Entry.AgentID == agentNumber(signer) }) {
				t.Errorf("%d editions speak, but not those of the signers %v", len(editions), c.want)
			}
		})
	}
}
