package presentation

import (
	"context"
	"errors"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestAMarkMeansOneVerdict(t *testing.T) {
	meanings := map[string]string{}
	for verdict, mark := range marks {
		if other := meanings[mark]; other != "" {
			t.Errorf("%s means %s and %s", mark, verdict, other)
		}
		meanings[mark] = verdict
	}
	for _, verdict := range v1.WaitingVerdicts() {
		if Mark(verdict) == "" || !Waits(verdict, nil) {
			t.Errorf("%s has no mark, or does not wait", verdict)
		}
	}
	if Waits(v1.VerdictLeading, nil) {
		t.Error("a leading value waits")
	}
}

func TestASourceIsJudgedOnlyOnEnoughQuestions(t *testing.T) {
	few := v1.SourceFigures{Compared: 2, Agreed: 1, Agreement: new(0.5), Reliability: new(0.6)}
	many := v1.SourceFigures{Compared: 500, Agreed: 1, Agreement: new(0.002), Reliability: new(0.996)}
	unlearnt := v1.SourceFigures{Compared: 10, Agreed: 10, Agreement: new(1.0)}
	for want, source := range map[string]v1.SourceSummary{
		"no shared questions; too few to judge":          {FewCompared: true},
		"on 1 of 2; too few to judge":                    {SourceFigures: few, FewCompared: true, ReliabilityOf: v1.ReliabilityOfSigner},
		"<1 % (on 1 of 500); >99 %":                      {SourceFigures: many},
		"<1 % (on 1 of 500); >99 % (that of its signer)": {SourceFigures: many, ReliabilityOf: v1.ReliabilityOfSigner},
		"100 % (on 10 of 10); not known":                 {SourceFigures: unlearnt},
	} {
		got := Agreement(&source, source.SourceFigures).String() + "; " + Reliability(&source, source.SourceFigures).String()
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPairsWithAnObstacleTakeNoPlaceInTheList(t *testing.T) {
	blocked := v1.RecurringPair{Count: 9, Obstacle: "they are numbers"}
	for limit := 1; limit <= 3; limit++ {
		found := &v1.RecurringResponse{Total: 5, Pairs: []v1.RecurringPair{blocked, {Count: 3}, blocked, {Count: 2}}}
		notes := KeepJoinable(found, limit)
		want := []string{"This leaves out 2 pairs, because they are numbers.", "This leaves out 1 rarer pair. Choose one predicate to see more."}
		if found.Total != 2 || len(found.Pairs) != min(limit, 2) || found.Pairs[0].Count != 3 || !slices.Equal(notes, want) {
			t.Errorf("limit %d: %+v, %q", limit, found, notes)
		}
	}
}

// chainNode knows that a leads to b, and b to c.
type chainNode struct {
	firstPage v1.AliasesResponse
	asked     []string
	err       error
}

func (n *chainNode) Aliases(context.Context, client.Query) (*v1.AliasesResponse, error) {
	return &n.firstPage, nil
}

func (n *chainNode) Concept(_ context.Context, name string, _ client.Query) (*v1.ConceptResponse, error) {
	n.asked = append(n.asked, name)
	names := []string{"a", "b", "c"}
	if !slices.Contains(names, name) {
		names = []string{name}
	}
	return &v1.ConceptResponse{Names: names, Canonical: names[len(names)-1]}, n.err
}

func TestHitsGetTheNamesThatTheirAliasesLeadTo(t *testing.T) {
	chain := []v1.Alias{{Alias: assertion.Alias{Name: "a", Canonical: "b"}}, {Alias: assertion.Alias{Name: "b", Canonical: "c"}}}
	for _, c := range []struct {
		firstPage v1.AliasesResponse
		asked     []string
	}{
		{v1.AliasesResponse{Aliases: chain}, []string{"a"}},
		{v1.AliasesResponse{NextCursor: "more"}, []string{"a", "z"}},
	} {
		node := &chainNode{firstPage: c.firstPage}
		drawn := []v1.Drawn{{Answer: v1.Answer{Subject: "a"}}, {Answer: v1.Answer{Subject: "b"}}}
		hits := []v1.SearchHit{{Subject: "b"}, {Subject: "z", Drawn: drawn[:1], Reply: []v1.Reply{{Drawn: drawn[1:]}}}, {Subject: "record", RowKey: "row"}}
		err := RenameHits(t.Context(), node, hits, client.Query{}.Consistency)
		got := []string{hits[0].Subject, hits[1].Subject, hits[2].Subject, drawn[0].Answer.Subject, drawn[1].Answer.Subject}
		if err != nil || !slices.Equal(got, []string{"c", "z", "row", "c", "c"}) || !slices.Equal(node.asked, c.asked) {
			t.Errorf("got %q after asking for %q: %v", got, node.asked, err)
		}
		node.err = errors.New("no leader")
		err = RenameHits(t.Context(), node, hits, client.Query{}.Consistency)
		if !errors.Is(err, node.err) {
			t.Errorf("a failed read gives %v", err)
		}
	}
}
