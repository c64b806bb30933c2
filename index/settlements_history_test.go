package index

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// deciding reopens the question if value is empty.
func deciding(subject, predicate, value string) *assertion.Settlement {
	decision := &assertion.Settlement{Subject: subject, Predicate: predicate, Reason: "decided"}
	if value != "" {
		decision.Value = new(assertion.Text(value))
	}
	return decision
}

func decided(records []assertion.Recorded[*assertion.Settlement], err error) string {
	var texts []string
	for _, r := range records {
		texts = append(texts, fmt.Sprintf("%s/%s@%d", r.Entry.Subject, r.Entry.Predicate, r.Commit.Index))
		if r.Entry.Value == nil {
			texts[len(texts)-1] += ":open"
		}
	}
	return printed(texts, err)
}

func TestTheHistoryOfDecisions(t *testing.T) {
	s, end := newLedger(t), assertion.EndOfLog()
	expect(t, decided(s.viewAt(0).LastSettlements([]string{"a"}, []string{"p"}, end)), "[]")
	s.store(deciding("a", "p", "1"), deciding("b", "p", "1"), deciding("a", "p", "2"), deciding("ab", "q", "1"))
	s.inBatch(func(b *Batch, c assertion.Commit) error {
		for i, e := range []assertion.Entry{deciding("b", "q", "1"), deciding("a", "q", "1"), &assertion.Alias{Name: "x", Canonical: "y"}, deciding("a", "p", "")} {
			c.Offset = uint16(i)
			putInBatch(t, b, e, c, "")
		}
		return nil
	})
	v, subjects, predicates := s.viewAt(0), []string{"a", "b"}, []string{"p", "q"}
	expect(t, decided(v.LastSettlements(subjects, predicates, end)), "[a/q@5 b/q@5 a/p@5:open b/p@2]")
	expect(t, decided(v.LastSettlements(subjects, predicates, assertion.Position{Index: 3})), "[b/p@2 a/p@1]")
	expect(t, decided(s.viewAt(3).LastSettlements(subjects, predicates, end)), "[a/p@3 b/p@2]")

	expect(t, decided(v.SettlementsOn("a", "p")), "[a/p@1 a/p@3 a/p@5:open]")
	expect(t, decided(v.SettlementsIn(5)), "[b/q@5 a/q@5 a/p@5:open]")
	expect(t, decided(s.viewAt(4).SettlementsIn(5)), "[]")
	expect(t, printed(v.HasSettlements("ab")), "true")
	expect(t, printed(v.HasSettlements("x")), "false")

	for at, want := range []string{"0", "1", "1", "3", "3", "0"} {
		expect(t, logIndexOf(v.SettlementAt("a", "p", shelfTime+uint64(at))), want)
	}
	expect(t, logIndexOf(s.viewAt(2).SettlementAt("a", "p", shelfTime+4)), "1")
	expect(t, logIndexOf(s.viewAt(4).SettlementAt("a", "p", shelfTime+2)), "1")

	walk := func(v *View, prefixes []string, predicate string, before assertion.Position, limit, most int) string {
		var found []assertion.Recorded[*assertion.Settlement]
		err := v.WalkSettlements(prefixes, func(q assertion.Question) bool { return predicate == "" || q.Predicate == predicate }, before, limit,
			func(r assertion.Recorded[*assertion.Settlement]) (bool, error) {
				found = append(found, r)
				return len(found) < most, nil
			})
		return decided(found, err)
	}
	expect(t, walk(v, []string{"a"}, "", end, 9, 9), "[a/p@5:open a/q@5 ab/q@4 a/p@3 a/p@1]")
	expect(t, walk(v, subjects, "p", assertion.Position{Index: 3}, 9, 9), "[b/p@2 a/p@1]")
	expect(t, walk(v, subjects, "", end, 2, 9), "[a/p@5:open a/q@5]")
	expect(t, walk(v, subjects, "q", end, 9, 2), "[a/q@5 b/q@5]")
	expect(t, walk(s.viewAt(2), subjects, "", end, 9, 9), "[b/p@2 a/p@1]")
}

func TestADecisionWithdrawsThoseUnderOtherNames(t *testing.T) {
	s := newLedger(t)
	s.store(&assertion.Alias{Name: "a", Canonical: "b"}, &assertion.Schema{Name: "p", Aliases: []string{"q"}, Values: assertion.ValuesOne},
		deciding("a", "p", "1"), deciding("a", "q", "1"), deciding("b", "p", "1"), deciding("b", "q", "1"), deciding("b", "q", ""))
	settle := func(value string, seen uint64, authority string) (result string) {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			outcome, _, places, err := b.Settle(&assertion.Settlements{Reason: "decided", Decisions: []assertion.ConditionalSettlement{
				{Subject: "a", Predicate: "p", Value: new(assertion.Text(value)), LastDecision: seen},
			}}, c, assertion.Admission{Authority: authority})
			result = printed(outcome, places)
			return err
		})
		return result
	}
	expect(t, settle("2", 6, "ops"), "outdated 1")
	expect(t, settle("2", 7, "ops"), "created 3")
	expect(t, decided(s.viewAt(0).SettlementsIn(9)), "[b/p@9:open a/q@9:open a/p@9]")
	expect(t, settle("2", 7, "ops"), "exists 1")
	expect(t, settle("2", 7, "another"), "outdated 1")
	expect(t, settle("3", 7, "ops"), "outdated 1")
}
