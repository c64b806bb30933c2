package defense_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/tests/testkit/content"
)

// BenchmarkInspect measures one claim with each kind of content: as its subject, as a short value,
// and as values of a paragraph and a page. A hundred agents take turns, so their memories fill up.
func BenchmarkInspect(b *testing.B) {
	d, err := defense.New(defense.DefaultConfig())
	if err != nil {
		b.Fatal(err)
	}
	agents, claims := make([]defense.Subject, 100), uint64(0)
	for i := range agents {
		agents[i] = defense.Subject{Agent: agent(fmt.Sprint(i)), Trust: 0.5}
	}
	for _, place := range []struct {
		name  string
		bytes int
	}{{"subject", 64}, {"value", 64}, {"value", 256}, {"value", 2000}} {
		for _, kind := range content.Kinds() {
			b.Run(fmt.Sprintf("%s_%d/%s", place.name, place.bytes, kind.Name), func(b *testing.B) {
				r, texts := rand.New(rand.NewPCG(1, 1)), make([]string, 1009) // a prime, so that no agent repeats itself
				for i := range texts {
					texts[i] = kind.Text(r, place.bytes)
				}
				a := &assertion.Assertion{Subject: "Semaglutide:Obesity", Predicate: "nausea_rate", Object: assertion.Number(44.2), Confidence: 0.7}
				inspect := func(i int) {
					claims++
					if place.name == "subject" {
						a.Subject = texts[i%len(texts)]
					} else {
						a.Object = assertion.Text(texts[i%len(texts)])
					}
					binary.LittleEndian.PutUint64(a.SourceHash[:], claims) // so that none replaces another
					d.Inspect(a, agents[i%len(agents)], 1_780_000_000)
				}
				for i := range texts { // the automata learn
					inspect(i)
				}
				b.ReportAllocs()
				for i := len(texts); b.Loop(); i++ {
					inspect(i)
				}
			})
		}
	}
}

// BenchmarkInspectFullMemory measures a sentence against an agent's full memory,
// by many agents at once.
func BenchmarkInspectFullMemory(b *testing.B) {
	d, err := defense.New(defense.DefaultConfig())
	if err != nil {
		b.Fatal(err)
	}
	for i := range 300 {
		a := assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Text(sentenceOf(i))}
		d.Inspect(&a, defense.Subject{Agent: agent("a"), Trust: 0.5}, 1)
	}
	b.ReportAllocs()
	var n atomic.Uint64
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			i := n.Add(1)
			a := assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Text(sentenceOf(int(i))), Timestamp: i}
			d.Inspect(&a, defense.Subject{Agent: agent("a"), Trust: 0.5}, 1)
		}
	})
}

// BenchmarkInspectManyAgents measures the honest hot path: 10,000 agents in turn
// that each state a few different sentences of about 150 characters within the
// window.
func BenchmarkInspectManyAgents(b *testing.B) {
	d, err := defense.New(defense.DefaultConfig())
	if err != nil {
		b.Fatal(err)
	}
	const agents, each = 10_000, 6
	ids := make([]defense.Subject, agents)
	for i := range ids {
		ids[i] = defense.Subject{Agent: agent(fmt.Sprint(i)), Trust: 0.5}
	}
	claims := make([]assertion.Assertion, 4096)
	for i := range claims {
		claims[i] = assertion.Assertion{Subject: "Semaglutide:Obesity", Predicate: "adverse_events", Timestamp: uint64(i), Confidence: 0.7,
			Object: assertion.Text(fmt.Sprintf("In cohort %d the harbour survey reported %sand a decline of %d %%.", i, sentenceOf(i), i%90))}
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		// An agent returns after 10,000 claims, and states each sixth in a window.
		now := 1_780_000_000 + 3600*uint64(i)/(agents*each)
		d.Inspect(&claims[i%len(claims)], ids[i%agents], now)
	}
}

// sentenceOf returns a sentence of twelve words that differs from those of other
// numbers.
func sentenceOf(i int) string {
	stems := strings.Fields("harbour lantern meadow quarry saddle timber velvet walnut anchor basket copper dragon ember forest garden hollow")
	var b strings.Builder
	for k := range 12 {
		i = i*1103515245 + 12345 + k
		b.WriteString(stems[(uint(i)>>8)%uint(len(stems))])
		b.WriteByte(' ')
	}
	return b.String()
}
