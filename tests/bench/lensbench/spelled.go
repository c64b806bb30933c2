package lensbench

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// facts of one predicate: how one is made, how far another one lies from it, and how
// people write it.
type facts struct {
	predicate assertion.Schema
	make      func(r *rand.Rand) float64
	other     func(r *rand.Rand, fact float64) float64
	spellings []func(fact float64) any
}

func plainNumber(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// round keeps so many decimals, so that a fact has a short spelling in every unit.
func round(f float64, decimals int) float64 {
	scale := math.Pow10(decimals)
	return math.Round(f*scale) / scale
}

func kindsOfFacts() []facts {
	text := func(format string, scale float64) func(float64) any {
		return func(f float64) any { return fmt.Sprintf(format, plainNumber(round(f*scale, 6))) }
	}
	twice := func(r *rand.Rand, f float64) float64 { return round(f*(1.3+r.Float64()), 1) }
	day := func(format string) func(float64) any {
		return func(f float64) any { return time.Unix(int64(f), 0).UTC().Format(format) }
	}
	words := []string{"obesity", "type 2 diabetes", "Crohn's disease", "café-au-lait spots", "naïve B cells", "heart failure"}
	word := func(change func(string) string) func(float64) any {
		return func(f float64) any { return change(words[int(f)]) }
	}
	return []facts{
		{assertion.Schema{Type: assertion.TypeNumber, Unit: "%"}, func(r *rand.Rand) float64 { return round(1+40*r.Float64(), 1) }, twice,
			[]func(float64) any{func(f float64) any { return f }, text("%s %%", 1), text("%s%%", 1), text("%s percent", 1),
				func(f float64) any { return strings.ReplaceAll(plainNumber(f), ".", ",") + " %" }}},
		{assertion.Schema{Type: assertion.TypeNumber, Unit: "mg"}, func(r *rand.Rand) float64 { return round(1+500*r.Float64(), 1) }, twice,
			[]func(float64) any{func(f float64) any { return f }, text("%s mg", 1), text("%s g", 1e-3), text("%s µg", 1e3), text("%s milligrams", 1)}},
		{assertion.Schema{Type: assertion.TypeNumber, Unit: "min"}, func(r *rand.Rand) float64 { return float64(30 * (1 + r.IntN(40))) }, func(r *rand.Rand, f float64) float64 { return f + 60 },
			[]func(float64) any{func(f float64) any { return f }, text("%s min", 1), text("%s h", 1.0/60), text("%s minutes", 1), text("%s hours", 1.0/60)}},
		{assertion.Schema{Type: assertion.TypeDate, DateOrder: assertion.DateOrderDMY}, func(r *rand.Rand) float64 { return float64(86400 * (10_000 + r.IntN(10_000))) },
			func(r *rand.Rand, f float64) float64 { return f + 86400*float64(40+r.IntN(400)) },
			[]func(float64) any{day(time.DateOnly), day("2 January 2006"), day("January 2, 2006"), day("02/01/2006"), day("2006-01")}},
		{assertion.Schema{}, func(r *rand.Rand) float64 { return float64(r.IntN(len(words))) }, func(_ *rand.Rand, f float64) float64 { return float64((int(f) + 1) % len(words)) },
			[]func(float64) any{word(func(s string) string { return s }), word(strings.ToUpper), word(func(s string) string { return " " + s + " " }),
				word(func(s string) string { return strings.ReplaceAll(s, " ", "  ") })}},
	}
}

// Spelled counts how often the verdict on a question is right on a generated set, in which
// several agents write the same facts in other units, spellings and dates. Half of the
// questions are contradictions: two agents or more mean something else.
type Spelled struct {
	Contradictions, Found int
	Agreements, False     int
}

// Spell makes questions and reads them: with the predicates' descriptions by today's
// rules, or by those of receipts of version 1.
func Spell(seed uint64, questions int, today bool) (out Spelled) {
	r := rand.New(rand.NewPCG(seed, 0))
	kinds := kindsOfFacts()
	for i := range questions {
		of := &kinds[i%len(kinds)]
		of.predicate.Values = assertion.ValuesOne
		fact, agents, against := of.make(r), 4+r.IntN(5), 0
		if contradicts := r.IntN(2) == 0; contradicts {
			against = 2 + r.IntN(agents/2-1)
		}
		other := of.other(r, fact)
		var claims []*assertion.Claim
		for agent := range agents {
			f := fact
			if agent < against {
				f = other
			}
			claims = append(claims, spelledClaim(r, i, agent, of.spellings[r.IntN(len(of.spellings))](f)))
		}
		contested := lens.Skeptic(lens.FromClaims("s", "p", claims, stated, lens.Grouping{})).Conflict.Status == lens.Contested
		if today {
			verdict := lens.Skeptic(lens.Weigh("s", "p", claims, stated, lens.Grouping{}, lens.Rules{Description: &of.predicate})).Judgement.Verdict
			contested = verdict == lens.Disputed || verdict == lens.Tied
		}
		switch {
		case against > 0:
			out.Contradictions++
			if contested {
				out.Found++
			}
		default:
			out.Agreements++
			if contested {
				out.False++
			}
		}
	}
	return out
}

// spelledClaim is an agent's claim on a source of its own, up to three years old.
func spelledClaim(r *rand.Rand, question, agent int, value any) *assertion.Claim {
	object, ok := value.(float64)
	a := assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Number(object), Confidence: round(0.6+0.4*r.Float64(), 2),
		SourceClass: assertion.SourceClass(r.IntN(assertion.NumTiers)), SourceHash: blake3.Sum256(fmt.Appendf(nil, "%d of %d", agent, question)),
		Timestamp: stated - uint64(r.IntN(3*365*86400))}
	if !ok {
		a.Object = assertion.Text(fmt.Sprint(value))
	}
	a.Signatures = []assertion.Signature{{AgentID: claimtest.Agent(fmt.Sprint(agent)), Version: assertion.SignatureV2}}
	commit := assertion.Commit{Position: assertion.Position{Index: uint64(agent + 1)}, At: a.Timestamp}
	return &assertion.Claim{Assertion: a, Hash: a.ContentHash(), Commit: commit, SignatureCommits: []assertion.Commit{commit}}
}

// ReportSpelled prints how contradictions are told from other spellings.
func ReportSpelled(w io.Writer, seed uint64, questions int) error {
	fmt.Fprintf(w, "\nspelled: %d generated questions, seed %d: the same facts in other units, spellings and dates\n", questions, seed)
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "rules\tcontradictions found\tagreements called contested\t")
	for _, rules := range []struct {
		name  string
		today bool
	}{{"today, with descriptions", true}, {"of receipts of version 1", false}} {
		s := Spell(seed, questions, rules.today)
		fmt.Fprintf(t, "%s\t%.1f %%\t%.1f %%\t\n", rules.name, 100*float64(s.Found)/float64(s.Contradictions), 100*float64(s.False)/float64(s.Agreements))
	}
	return t.Flush()
}
