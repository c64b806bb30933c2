package assertion_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// In these tests a key is a letter, and a history is a list of changes, of which the first is at
// the log index 10, the next at 20, and so on. A KeyHistory verifies no signatures.

func letter(name rune) assertion.AgentID { return assertion.AgentID{byte(name)} }

func letters(keys []assertion.AgentID) (names string) {
	for _, key := range keys {
		names += string(rune(key[0]))
	}
	return names
}

func logIndex(index uint64) assertion.Position { return assertion.Position{Index: index} }

// rotates is a succession that both keys have signed, and appoints is an administrator's.
func rotates(old, successor rune) *assertion.Succession {
	s := appoints(old, successor, 1)
	s.Signature[0], s.SuccessorSignature[0] = 1, 1
	return s
}

func appoints(old, successor rune, timestamp uint64) *assertion.Succession {
	return &assertion.Succession{AgentID: letter(old), Successor: letter(successor), Timestamp: timestamp}
}

// resigns is a key's own revocation. The others are an administrator's: from now on, behind a log
// index, and with a list from another log.
func resigns(key rune) *assertion.Revocation {
	return &assertion.Revocation{AgentID: letter(key), Timestamp: 5, Signature: assertion.SignatureBytes{1}}
}

func revokes(key rune) *assertion.Revocation {
	return &assertion.Revocation{AgentID: letter(key), Timestamp: 5}
}

func revokesAfter(key rune, index uint64) *assertion.Revocation {
	return &assertion.Revocation{AgentID: letter(key), Timestamp: 5, After: &assertion.LogPoint{Index: index}}
}

func revokesListed(key rune, timestamp uint64, records ...assertion.Hash) *assertion.Revocation {
	v := &assertion.Revocation{AgentID: letter(key), Timestamp: timestamp, After: &assertion.LogPoint{Index: 1}, Voids: []assertion.Voided{}}
	for _, record := range records {
		v.Voids = append(v.Voids, assertion.Voided{Hash: record, AgentID: letter(key)})
	}
	return v
}

type keyChanges []assertion.Entry

func (changes keyChanges) history() (h *assertion.KeyHistory) {
	for i, e := range changes {
		h = h.With(assertion.Recorded[assertion.Entry]{Entry: e, Commit: assertion.Commit{Position: logIndex(uint64(10 * (i + 1)))}})
	}
	return h
}

// standing lists the lines of keys and then their bans, as in "ab cd, b by a after 10".
func standing(h *assertion.KeyHistory) string {
	var lines, bans []string
	for _, name := range "abcd" {
		key := letter(name)
		if !h.Alone(key) && h.Voice(key) == key {
			lines = append(lines, letters(h.Line(key)))
		}
		for _, ban := range h.Bans(key) {
			bans = append(bans, fmt.Sprintf("%c by %c after %d", name, ban.Entry.AgentID[0], ban.After.Index))
		}
	}
	return strings.TrimPrefix(strings.Join(append([]string{strings.Join(lines, " ")}, bans...), ", "), ", ")
}

func TestWhatFollowsFromChangesOfKeys(t *testing.T) {
	for name, c := range map[string]struct {
		changes keyChanges
		want    string
	}{
		"no changes":                        {nil, ""},
		"a line":                            {keyChanges{rotates('a', 'b'), rotates('b', 'c')}, "abc"},
		"a line that grows at its start":    {keyChanges{rotates('b', 'c'), rotates('a', 'b')}, "abc"},
		"two lines":                         {keyChanges{rotates('a', 'b'), rotates('d', 'c')}, "ab dc"},
		"no fork":                           {keyChanges{rotates('a', 'b'), rotates('a', 'c')}, "ab"},
		"no join":                           {keyChanges{rotates('a', 'c'), rotates('b', 'c')}, "ac"},
		"no circle":                         {keyChanges{rotates('a', 'b'), rotates('b', 'c'), rotates('c', 'a')}, "abc"},
		"an administrator overrules a key":  {keyChanges{rotates('a', 'b'), appoints('a', 'c', 1)}, "ac"},
		"the last administrator decides":    {keyChanges{appoints('a', 'b', 2), appoints('a', 'c', 1)}, "ac"},
		"a revocation holds from its place": {keyChanges{rotates('c', 'd'), resigns('a')}, "cd, a by a after 20"},
		"an earlier point":                  {keyChanges{revokesAfter('a', 3)}, "a by a after 3"},
		"a point ahead means now":           {keyChanges{revokesAfter('a', 99)}, "a by a after 10"},
		"only a new point changes a ban":    {keyChanges{revokesAfter('a', 3), revokes('a'), resigns('a')}, "a by a after 3"},
		"a point is corrected":              {keyChanges{revokesAfter('a', 3), revokesAfter('a', 7)}, "a by a after 7"},
		"a point in another log is ignored": {keyChanges{revokesListed('a', 5)}, "a by a after 10"},

		"a succession before the point stands":    {keyChanges{rotates('a', 'b'), revokesAfter('a', 10)}, "ab, a by a after 10"},
		"a thief's successors share the ban":      {keyChanges{rotates('a', 'b'), rotates('b', 'c'), revokesAfter('a', 9)}, "a by a after 9, b by a after 9, c by a after 9"},
		"a ban is inherited once":                 {keyChanges{rotates('a', 'b'), rotates('a', 'b'), revokesAfter('a', 9)}, "a by a after 9, b by a after 9"},
		"a key's own ban comes first":             {keyChanges{rotates('a', 'b'), revokesAfter('a', 9), resigns('b')}, "a by a after 9, b by b after 30, b by a after 9"},
		"a corrected point restores a succession": {keyChanges{rotates('a', 'b'), revokesAfter('a', 9), revokesAfter('a', 15)}, "ab, a by a after 15"},
		"an appointed successor is not banned":    {keyChanges{rotates('a', 'b'), revokesAfter('a', 9), appoints('a', 'b', 1)}, "ab, a by a after 9"},
		"a successor by signature is banned":      {keyChanges{rotates('c', 'b'), rotates('a', 'b'), revokesAfter('a', 9)}, "cb, a by a after 9, b by a after 9"},
		"a successor's ban does not pass back":    {keyChanges{rotates('a', 'b'), revokesAfter('b', 9)}, "b by b after 9"},
		"a list voids a succession":               {keyChanges{rotates('a', 'b'), revokesListed('a', 5, rotates('a', 'b').Hash())}, "a by a after 20, b by a after 20"},
		"a list voids a successor's signature":    {keyChanges{rotates('a', 'b'), revokesListed('b', 5, rotates('a', 'b').Hash())}, "b by b after 20"},
	} {
		if got := standing(c.changes.history()); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestRightsPassOnlyForwardInALine(t *testing.T) {
	changes := keyChanges{rotates('a', 'b'), rotates('b', 'c'), rotates('x', 'y')}
	for _, c := range []struct {
		history                     *assertion.KeyHistory
		key                         rune
		line, inherits, successions string
	}{
		{nil, 'b', "b", "b", ""},
		{changes.history(), 'a', "abc", "a", "ab"},
		{changes.history(), 'b', "abc", "ab", "abbc"},
		{changes.history(), 'c', "abc", "abc", "bc"},
		{changes.history(), 'd', "d", "d", ""},
	} {
		h, key := c.history, letter(c.key)
		var inherits, successions []assertion.AgentID
		for _, from := range "abcdxy" {
			if h.Inherits(key, letter(from)) {
				inherits = append(inherits, letter(from))
			}
		}
		to, from := h.Successions(key)
		for _, s := range []*assertion.Succession{to.Entry, from.Entry} {
			if s != nil {
				successions = append(successions, s.AgentID, s.Successor)
			}
		}
		got := []any{letters(h.Line(key)), h.Voice(key), h.Alone(key), letters(inherits), letters(successions)}
		if want := []any{c.line, letter(rune(c.line[0])), len(c.line) == 1, c.inherits, c.successions}; !slices.Equal(got, want) {
			t.Errorf("%c: got %v, want %v", c.key, got, want)
		}
	}
}

func TestWhichSignaturesAreVoid(t *testing.T) {
	vote := &assertion.Vote{AgentID: letter('a'), Weight: 1, Timestamp: 1}
	record, other, elsewhere := vote.Hash(), assertion.Hash{2}, revokesListed('a', 5, assertion.Hash{2})
	elsewhere.After.Index++
	for name, c := range map[string]struct {
		changes keyChanges
		at      uint64
		void    bool
	}{
		"no changes":                    {nil, 99, false},
		"another key is revoked":        {keyChanges{revokes('b')}, 99, false},
		"at the point":                  {keyChanges{revokesAfter('a', 5)}, 5, false},
		"behind the point":              {keyChanges{revokesAfter('a', 5)}, 6, true},
		"listed":                        {keyChanges{revokesListed('a', 5, record)}, 5, true},
		"not listed":                    {keyChanges{revokesListed('a', 5, other)}, 5, false},
		"behind a list":                 {keyChanges{revokesListed('a', 5, other)}, 11, true},
		"in the first part of a list":   {keyChanges{revokesListed('a', 5, record), revokesListed('a', 5, other)}, 5, true},
		"in the second part of a list":  {keyChanges{revokesListed('a', 5, other), revokesListed('a', 5, record)}, 5, true},
		"a newer list replaces it":      {keyChanges{revokesListed('a', 5, record), revokesListed('a', 6, other)}, 5, false},
		"a list for another point does": {keyChanges{revokesListed('a', 5, record), elsewhere}, 5, false},
		"a point replaces a list":       {keyChanges{revokesListed('a', 5, record), revokesAfter('a', 1)}, 1, false},
		"a list replaces a point":       {keyChanges{revokesAfter('a', 1), revokesListed('a', 5, other)}, 5, false},
		"by an inherited ban":           {keyChanges{rotates('b', 'a'), revokesAfter('b', 4), resigns('a')}, 5, true},
	} {
		h := c.changes.history()
		if ban := h.Voiding(letter('a'), logIndex(c.at), record); (ban != nil) != c.void || h.Voids(vote, logIndex(c.at)) != c.void {
			t.Errorf("%s: the ban is %+v, want void = %t", name, ban, c.void)
		}
		if h.Voids(&assertion.Alias{Name: "a", Canonical: "b"}, logIndex(c.at)) {
			t.Errorf("%s: an entry that nobody signs is void", name)
		}
	}
}

func TestAHistoryAsItWas(t *testing.T) {
	h := keyChanges{rotates('a', 'b'), revokesAfter('a', 9), rotates('c', 'd')}.history()
	const banned = "a by a after 9, b by a after 9"
	for index, want := range map[uint64][2]string{10: {"", "ab"}, 15: {"ab", "ab"}, 20: {"ab", banned}, 30: {banned, "cd, " + banned}} {
		if before, after := h.Around(logIndex(index)); [2]string{standing(before), standing(after)} != want {
			t.Errorf("around %d: %q and %q, want %q", index, standing(before), standing(after), want)
		}
	}
	earlier, _ := h.Around(logIndex(20))
	earlier.With(assertion.Recorded[assertion.Entry]{Entry: resigns('x')})
	if got := standing(assertion.NewKeyHistory(h.Changes())); got != "cd, "+banned {
		t.Errorf("adding to an earlier history has changed the later one to %q", got)
	}
}

// successions is a history in which each change brings a line of its own.
func successions(n int) *assertion.KeyHistory {
	changes := make([]assertion.Recorded[assertion.Entry], n)
	for i := range changes {
		old := assertion.AgentID{1, byte(i), byte(i >> 8)}
		successor := assertion.AgentID{2, byte(i), byte(i >> 8)}
		changes[i].Entry = &assertion.Succession{AgentID: old, Successor: successor}
		changes[i].Commit.Position = logIndex(uint64(i))
	}
	return assertion.NewKeyHistory(changes)
}

func firstChanges(h *assertion.KeyHistory, n int) *assertion.KeyHistory {
	return h.Before(func(c assertion.Commit) bool { return c.Index >= uint64(n) })
}

func TestEarlierHistoriesDoNotDependOnWhatWasAskedBefore(t *testing.T) {
	const changes = 40 // more than are kept
	h := successions(changes)
	random := rand.New(rand.NewPCG(1, 2))

	for range 500 {
		outer, inner := random.IntN(changes+1), random.IntN(changes+1)
		got := firstChanges(firstChanges(h, outer), inner)
		for i, change := range h.Changes() {
			if known := !got.Alone(change.Entry.(*assertion.Succession).Successor); known != (i < min(outer, inner)) {
				t.Fatalf("before %d and then before %d, it is %t that change %d is known", outer, inner, known, i)
			}
		}

		// A history that continues an earlier one differently has a past of its own.
		other := assertion.Recorded[assertion.Entry]{Entry: resigns('x')}
		last := assertion.Recorded[assertion.Entry]{Entry: resigns('y'), Commit: assertion.Commit{Position: logIndex(changes)}}
		if !firstChanges(got.With(other).With(last), changes).Revoked(letter('x')) {
			t.Fatal("a history has the past of another one")
		}
	}
}

func TestCostOfEarlierKeyHistories(t *testing.T) {
	h := successions(1000)
	allocations := testing.AllocsPerRun(100, func() {
		for i := range 10 {
			firstChanges(h, 99*(i+1))
		}
	})

	t.Logf("cost: signing keys at ten past times in turn, after 1,000 successions: %.0f allocations", allocations)
	if allocations > 0 {
		t.Errorf("%.0f allocations: earlier histories are built again", allocations)
	}
}

func TestWhichChangesAddNothing(t *testing.T) {
	one, two := assertion.Hash{1}, assertion.Hash{2}
	again := rotates('a', 'b')
	again.Timestamp++
	for name, c := range map[string]struct {
		changes keyChanges
		next    assertion.Entry
		holds   bool
	}{
		"a first succession":               {nil, rotates('a', 'b'), false},
		"the same keys again":              {keyChanges{rotates('a', 'b')}, again, true},
		"another successor":                {keyChanges{rotates('a', 'b')}, rotates('a', 'c'), false},
		"an overruled succession again":    {keyChanges{rotates('a', 'b'), appoints('a', 'c', 1), resigns('d')}, rotates('a', 'b'), true},
		"a first appointment":              {nil, appoints('a', 'b', 5), false},
		"an appointment confirms the keys": {keyChanges{rotates('a', 'b')}, appoints('a', 'b', 5), false},
		"the same appointment":             {keyChanges{appoints('a', 'b', 5)}, appoints('a', 'b', 6), true},
		"an older appointment":             {keyChanges{appoints('a', 'b', 5)}, appoints('a', 'c', 4), true},
		"another of the same second":       {keyChanges{appoints('a', 'b', 5)}, appoints('a', 'c', 5), false},

		"a first revocation":                 {nil, revokes('a'), false},
		"a key with an inherited ban":        {keyChanges{rotates('a', 'b'), revokesAfter('a', 9)}, revokes('b'), false},
		"a revocation without a point":       {keyChanges{revokesAfter('a', 3)}, resigns('a'), true},
		"the same point":                     {keyChanges{revokesAfter('a', 3)}, revokesAfter('a', 3), true},
		"another point":                      {keyChanges{revokesAfter('a', 3)}, revokesAfter('a', 4), false},
		"a point in the place of a list":     {keyChanges{revokesListed('a', 5)}, revokesAfter('a', 10), false},
		"a part of the list again":           {keyChanges{revokesListed('a', 5, one, two)}, revokesListed('a', 5, two), true},
		"more of the list":                   {keyChanges{revokesListed('a', 5, one)}, revokesListed('a', 5, one, two), false},
		"an older list":                      {keyChanges{revokesListed('a', 5, one)}, revokesListed('a', 4, two), true},
		"a newer list":                       {keyChanges{revokesListed('a', 5, one)}, revokesListed('a', 6), false},
		"a list after a point chosen here":   {keyChanges{revokesAfter('a', 3)}, revokesListed('a', 6, one), true},
		"an empty list after any revocation": {keyChanges{resigns('a')}, revokesListed('a', 6), true},
		"a list after the key's own word":    {keyChanges{resigns('a')}, revokesListed('a', 4, one), false},
		"a list of the same second":          {keyChanges{revokes('a')}, revokesListed('a', 5, one), false},
		"no change of keys":                  {keyChanges{revokes('a')}, &assertion.Vote{}, false},
	} {
		if got := c.changes.history().Holds(c.next); got != c.holds {
			t.Errorf("%s: Holds = %t", name, got)
		}
	}
}

func TestTheDifferenceOfTwoHistories(t *testing.T) {
	one, two := assertion.Hash{1}, assertion.Hash{2}
	for name, c := range map[string]struct {
		a, b keyChanges
		want string
	}{
		"the same":          {keyChanges{rotates('a', 'b'), revokesListed('c', 5, one)}, keyChanges{rotates('a', 'b'), revokesListed('c', 5, one)}, "voices  points  records "},
		"a successor":       {nil, keyChanges{rotates('a', 'b')}, "voices b points  records "},
		"a new first key":   {keyChanges{rotates('b', 'c')}, keyChanges{rotates('b', 'c'), rotates('a', 'b')}, "voices bc points  records "},
		"a revocation":      {nil, keyChanges{revokesAfter('a', 3)}, "voices  points a3 records "},
		"a corrected point": {keyChanges{revokesAfter('a', 7)}, keyChanges{revokesAfter('a', 3)}, "voices  points a3 records "},
		"a void succession": {keyChanges{rotates('a', 'b'), resigns('b')}, keyChanges{rotates('a', 'b'), resigns('b'), revokesAfter('a', 9)}, "voices b points a9b9 records "},
		"a longer list":     {keyChanges{revokesListed('a', 5, one)}, keyChanges{revokesListed('a', 5, one, two)}, "voices  points  records 2"},
	} {
		for _, d := range []assertion.KeyDifference{c.a.history().Difference(c.b.history()), c.b.history().Difference(c.a.history())} {
			byName := func(a, b assertion.AgentID) int { return int(a[0]) - int(b[0]) }
			slices.SortFunc(d.Revoiced, byName)
			got := "voices " + letters(slices.Compact(d.Revoiced)) + " points "
			for _, key := range slices.SortedFunc(maps.Keys(d.Moved), byName) {
				got += fmt.Sprintf("%c%d", key[0], d.Moved[key].Index)
			}
			got += " records "
			for _, record := range d.Listed {
				got += fmt.Sprint(record[0])
			}
			if got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}

// signedBy is a claim whose signers have signed at the log indexes 5, 15, 25 and so on.
func signedBy(names string) *assertion.Claim {
	c := &assertion.Claim{Hash: assertion.Hash{1}, Commit: assertion.Commit{Position: logIndex(5)}}
	for i, name := range names {
		c.Signatures = append(c.Signatures, assertion.Signature{AgentID: letter(name)})
		c.SignatureCommits = append(c.SignatureCommits, assertion.Commit{Position: logIndex(uint64(5 + 10*i))})
	}
	return c
}

func TestWhoSpeaksThroughAClaim(t *testing.T) {
	for name, c := range map[string]struct {
		changes         keyChanges
		transition      bool
		voices, kept    string
		void, otherwise bool
	}{
		"no changes":                        {nil, false, "ab", "ab", false, false},
		"changes of other keys":             {keyChanges{rotates('c', 'd'), resigns('c')}, false, "ab", "ab", false, false},
		"two keys of one line":              {keyChanges{rotates('a', 'b')}, false, "a", "ab", false, true},
		"the first signer is void":          {keyChanges{revokesAfter('a', 1)}, false, "b", "b", false, true},
		"its successor speaks for it":       {keyChanges{revokesAfter('a', 1), appoints('a', 'b', 1)}, false, "a", "b", false, true},
		"a void claim keeps its evidence":   {keyChanges{revokesAfter('a', 1), revokesAfter('b', 1)}, false, "", "ab", true, true},
		"a cosigner saves no transition":    {keyChanges{revokesAfter('a', 1)}, true, "b", "ab", true, true},
		"a cosigner destroys no transition": {keyChanges{revokesAfter('b', 1)}, true, "a", "a", false, true},
	} {
		claim, h := signedBy("ab"), c.changes.history()
		if c.transition {
			claim.ParentHash = &assertion.Hash{2}
		}
		claim.JudgeBy(h)
		var voices []assertion.AgentID
		for i := range claim.Signatures {
			if voice, counts := claim.Voice(i); counts {
				voices = append(voices, voice)
			}
		}
		otherwise := claim.StandsOtherwise(nil, h)
		claim.DropVoidSignatures()
		got := []any{letters(voices), letters(assertion.Signers(&claim.Assertion)), len(claim.SignatureCommits), claim.Void, otherwise}
		if want := []any{c.voices, c.kept, len(c.kept), c.void, c.otherwise}; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	claim := signedBy("b")
	claim.JudgeBy(keyChanges{rotates('a', 'b'), rotates('b', 'c')}.history())
	if !claim.HasVoice(letter('a')) || !claim.HasVoice(letter('c')) || claim.HasVoice(letter('d')) {
		t.Error("a claim does not have the voice of exactly its signer's line")
	}
}

func TestARevocationTakesItsListToAnotherLog(t *testing.T) {
	stolen, corrected, revocation, own, plain := rotates('a', 'b'), revokesAfter('a', 1), revokesAfter('a', 7), resigns('c'), revokes('d')
	list := assertion.NewVoidList(keyChanges{stolen, corrected, revocation, own, plain}.history())
	at := func(index uint64) assertion.Commit { return assertion.Commit{Position: logIndex(index)} }
	before, cosigned := signedBy("a"), signedBy("bx")
	retraction := &assertion.Tombstone{Of: "supersession", Hash: assertion.Hash{3}, Signatures: before.Signatures, Supersedes: &before.Hash, Type: assertion.Retracts}
	for _, e := range []assertion.Event{
		{Commit: at(7), Claim: before},
		{Commit: at(8), Entry: retraction},
		{Commit: at(9), Entry: &assertion.Alias{Name: "a", Canonical: "b"}},
		{Commit: at(11), Entry: &assertion.Cosignature{Hash: assertion.Hash{2}, Assertion: &cosigned.Assertion}},
	} {
		list.Add(&e)
	}
	listed, empty := *revocation, *plain
	listed.Voids = []assertion.Voided{{Hash: assertion.Hash{2}, AgentID: letter('b')}, {Hash: assertion.Hash{3}, AgentID: letter('a')}}
	empty.After, empty.Voids = &assertion.LogPoint{Index: 50}, []assertion.Voided{}
	for index, c := range map[uint64]struct {
		recorded *assertion.Revocation
		want     []*assertion.Revocation
	}{20: {corrected, nil}, 30: {revocation, []*assertion.Revocation{&listed}}, 40: {own, []*assertion.Revocation{own}}, 50: {plain, []*assertion.Revocation{&empty}}} {
		if got := list.Portable(c.recorded, at(index)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("the revocation at %d becomes %+v, want %+v", index, got, c.want)
		}
	}

	for i := range assertion.MaxVoids {
		before.Hash = assertion.Hash{9, byte(i), byte(i >> 8)}
		list.Add(&assertion.Event{Commit: at(12), Claim: before})
	}
	if parts := list.Portable(revocation, at(30)); len(parts) != 2 || len(parts[0].Voids) != assertion.MaxVoids || len(parts[1].Voids) != 2 {
		t.Errorf("a list that is too long by two comes in %d parts", len(parts))
	}
}
