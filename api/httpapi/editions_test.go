package httpapi_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
)

// sameReads checks that two requests get the same response, apart from the times and the work that it names.
func (p *priceLists) sameReads(one, other string) {
	p.t.Helper()
	if diff := cmp.Diff(p.timeless(other), p.timeless(one)); diff != "" {
		p.t.Fatalf("%s differs from %s:\n%s", one, other, diff)
	}
}

func (p *priceLists) timeless(target string) (lines []map[string]any) {
	for decoder := json.NewDecoder(strings.NewReader(p.fetch(target))); decoder.More(); {
		var line map[string]any
		p.must(decoder.Decode(&line))
		for _, field := range []string{"from", "to", "unchanged"} {
			delete(line, field)
		}
		lines = append(lines, line)
	}
	return lines
}

// A read with known_at goes through all claims. Others skip those that editions have withdrawn.
func TestReadsThatSkipWithdrawnClaimsEqualThoseThatDoNot(t *testing.T) {
	for seed, prefix := range []string{"", "sku/", ""} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			p, random := newPriceLists(t, prefix), rand.New(rand.NewPCG(uint64(seed), 2))
			subject := func() string { return fmt.Sprint("sku/", random.IntN(5)) }

			for day := 1; day <= 30; day++ {
				p.store.Clock++
				var rows strings.Builder
				for _, row := range random.Perm(5)[:4] {
					fmt.Fprintf(&rows, "sku/%d,%d\n", row, random.IntN(3))
				}
				loaded := p.load([]string{"shop", "shop", "shop", "market"}[random.IntN(4)], day, rows.String())
				at := p.store.Clock
				p.store.Clock++
				p.sameReads("/v1/diff?changed=true&import="+loaded.Import.String(), fmt.Sprint("/v1/diff?changed=true&from=", at-1, "&to=", at))

				switch random.IntN(8) {
				case 0, 1:
					_, err := importer.Undo(t.Context(), p.node, *loaded.Import, p.keyring, false)
					p.must(err)
				case 2:
					p.record(&assertion.Alias{Name: "sku/4", Canonical: "sku/0", Removed: random.IntN(3) == 0})
				case 3:
					p.record(&assertion.Settlement{Subject: subject(), Predicate: "price", Value: new(assertion.Number(1)), Reason: "checked"})
				}

				p.store.Clock++
				for _, target := range []string{
					"/v1/table?subject=sku/", "/v1/table?subject=sku/&with=sources", fmt.Sprint("/v1/table?subject=sku/&as_of=", dateOf(random.IntN(day+1))),
					"/v1/answer?predicate=price&subject=" + subject(), "/v1/query?source=shop", "/v1/query?subject=" + subject(),
				} {
					p.sameReads(target, fmt.Sprint(target, "&known_at=", p.store.Clock-1))
				}
			}
		})
	}
}
