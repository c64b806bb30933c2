package editions

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
)

// handOver gives the source to a new signing key, which succeeds the present one.
func (p *publisher) handOver() {
	old, succession := p.key(), new(assertion.Succession)
	p.keyring = p.TempDir()
	succession.Sign(old, p.key())
	must(p.node.Succeed(p.Context(), succession))
}

// Two sources share a predicate, but no subjects. One publishes three files, and the other only the last of them.
func TestEarlierEditionsLeaveNoTraceInAnswers(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	const subjects = 8
	for seed := range uint64(10) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random, predicate := rand.New(rand.NewPCG(seed, 8)), fmt.Sprint("use", seed)
			veteran, novice := newPublisher(t, node, fmt.Sprint("veteran", seed)), newPublisher(t, node, fmt.Sprint("novice", seed))
			describe := func(values string) {
				must(node.DescribePredicate(t.Context(), &assertion.Schema{Name: predicate, Values: values}))
			}
			var rows [subjects][]string
			file := func(p *publisher) cells {
				file := cells{}
				for i, values := range rows {
					subject := fmt.Sprint(p.source, "/", i)
					if len(values) > 0 {
						file[subject+" "+predicate] = strings.Join(values, "\n"+subject+","+predicate+",")
					}
				}
				return file
			}
			for step := range 3 {
				if values := []string{"", assertion.ValuesOne, assertion.ValuesMany}[random.IntN(3)]; values != "" {
					describe(values)
				}
				if step > 0 && random.IntN(2) == 0 {
					veteran.handOver()
				}
				for i := range rows {
					rows[i] = nil
					for range random.IntN(4) {
						rows[i] = append(rows[i], []string{"a", "b", "c", "a;b", "b;c"}[random.IntN(5)])
					}
				}
				veteran.edition(file(veteran), "")
			}
			novice.edition(file(novice), "")
			if again := veteran.edition(file(veteran), ""); again.Import != nil {
				t.Errorf("the same file again stored %+v", again)
			}
			for _, values := range []string{assertion.ValuesOne, assertion.ValuesMany} {
				describe(values)
				for i := range rows {
					answer := func(p *publisher) []any {
						question := fmt.Sprint(p.source, "/", i, " ", predicate)
						a := must(node.Answer(t.Context(), client.Query{Subject: fmt.Sprint(p.source, "/", i), Predicate: predicate})).Answer
						return []any{says(t, node, []string{question}, nil)[question], a.Verdict, len(a.Against), len(a.Previously)}
					}
					if diff := cmp.Diff(answer(novice), answer(veteran)); diff != "" {
						t.Errorf("the rows %q with the values %s (-alone +after other editions):\n%s", rows[i], values, diff)
					}
				}
			}
		})
	}
}

func TestEditionsKeepTheirHistory(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	must(node.DescribePredicate(t.Context(), &assertion.Schema{Name: "price", Values: assertion.ValuesOne, Changes: true}))
	p := newPublisher(t, node, "list")
	p.edition(cells{"tea price": "100", "tea colour": "green"}, "2024-01-01")
	p.edition(cells{"tea price": "120", "tea colour": "black"}, "2024-02-01")
	a := must(node.Answer(t.Context(), client.Query{Subject: "tea", Predicate: "price"})).Answer
	if a.Text != "120" || a.Verdict != v1.VerdictSingleSource || len(a.Previously) != 1 || a.Previously[0].Text != "100" {
		t.Errorf("the price is %+v, want 120 and previously 100", a)
	}
	const january15 = 1_705_276_800
	if got := says(t, node, []string{"tea colour"}, new(uint64(january15))); got["tea colour"] != "green" {
		t.Errorf("between the editions, the source says %v", got)
	}
}

func TestATakeoverReplacesTheClaimsOfEveryKeyOfASuccession(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	owner, heir := newPublisher(t, node, "survey"), newPublisher(t, node, "survey")
	owner.edition(cells{"elm state": "open", "elm age": "old"}, "2024-01-01")
	owner.handOver()
	owner.edition(cells{"elm state": "closed", "elm age": "old"}, "2024-02-01")
	must(heir.run(cells{"elm state": "closed"}, "2024-03-01", &compare.Options{TakeOver: true}))
	heir.expect("after the takeover", []string{"elm state", "elm age"}, cells{"elm state": "closed"})
}
