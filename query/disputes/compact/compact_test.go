package compact_test

import (
	"cmp"
	"errors"
	"math"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/files/cachefile"
	"github.com/stemedb/stemedb/query/disputes/compact"
)

type link struct {
	at assertion.Position
	n  uint32
}

func sorted(links []link) []link {
	compare := func(a, b link) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.n, b.n)) }
	return slices.Compact(slices.SortedFunc(slices.Values(links), compare))
}

func listed(l *compact.Links) (links []link) {
	for at, n := range l.From(assertion.Position{}) {
		links = append(links, link{at, n})
	}
	return links
}

func TestLinksAreASortedSet(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for name, position := range map[string]func(i uint64) assertion.Position{
		"rising":       func(i uint64) assertion.Position { return assertion.Position{Index: i / 3, Offset: uint16(i % 3)} },
		"falling":      func(i uint64) assertion.Position { return assertion.Position{Index: 70_000 - i} },
		"across a gap": func(i uint64) assertion.Position { return assertion.Position{Index: i%2*(1<<53-1<<20) + i*7} },
		"one position": func(uint64) assertion.Position { return assertion.Position{Index: 5, Offset: math.MaxUint16} },
		"scattered": func(uint64) assertion.Position {
			return assertion.Position{Index: random.Uint64N(3)<<30 + random.Uint64N(900), Offset: uint16(random.IntN(3))}
		},
	} {
		var links, frozen compact.Links
		var added, whenFrozen []link
		for i := range uint64(6000) {
			l := link{position(i), random.Uint32N(5000)}
			links.Add(l.at, l.n)
			links.Add(l.at, l.n)
			added = append(added, l)
			if i == 3000 {
				frozen, whenFrozen = links.Freeze(), sorted(added)
			}
		}
		want := sorted(added)
		if !slices.Equal(listed(&links), want) || !slices.Equal(listed(&frozen), whenFrozen) {
			t.Fatalf("%s: the links or their frozen copy differ from what was added", name)
		}
		if links.Len() != len(want) || frozen.Len() != len(whenFrozen) {
			t.Errorf("%s: there are %d links and %d frozen ones, want %d and %d", name, links.Len(), frozen.Len(), len(want), len(whenFrozen))
		}
		for i := 0; i < len(want); i += 97 {
			at := want[i].at
			var numbers []uint32
			for _, l := range want {
				if l.at == at {
					numbers = append(numbers, l.n)
				}
			}
			if first, ok := links.First(at); !ok || first != numbers[0] || !slices.Equal(links.All(at), numbers) {
				t.Fatalf("%s: %v has %d and %v, want %v", name, at, first, links.All(at), numbers)
			}
			at.Offset = 7
			if _, ok := links.First(at); ok || links.All(at) != nil {
				t.Fatalf("%s: %v has a link", name, at)
			}
		}

		file := cachefile.File{Path: filepath.Join(t.TempDir(), "links")}
		if err := file.Save(links.Encode); err != nil {
			t.Fatal(err)
		}
		var loaded compact.Links
		if _, err := file.Load(func(d *cachefile.Decoder) { loaded = compact.DecodeLinks(d, 5000) }); err != nil || !slices.Equal(listed(&loaded), want) {
			t.Errorf("%s: the links that were loaded differ: %v", name, err)
		}
		if _, err := file.Load(func(d *cachefile.Decoder) { compact.DecodeLinks(d, 100) }); !errors.Is(err, cachefile.ErrDamaged) {
			t.Errorf("%s: numbers above the limit give %v", name, err)
		}
	}
}

func TestALinkTakesAboutNineBytesInAnyOrder(t *testing.T) {
	const count = 200_000
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	for name, order := range map[string]func(int) int{
		"rising":    func(i int) int { return i },
		"falling":   func(i int) int { return count - i },
		"scattered": func(i int) int { return i * 7919 % count },
	} {
		before := heap()
		var links compact.Links
		for i := range count {
			links.Add(assertion.Position{Index: uint64(order(i))}, 0)
		}
		if each := float64(heap()-before) / count; each > 10.5 {
			t.Errorf("%s: a link takes %.1f bytes", name, each)
		}
		runtime.KeepAlive(links)
	}
}

func TestAFrozenListStaysAsItWas(t *testing.T) {
	var list compact.List[uint32]
	for i := range uint32(2500) {
		if n := list.Append(i); n != i {
			t.Fatalf("item %d has the number %d", i, n)
		}
	}
	frozen := list.Freeze()
	list.Append(0)
	for i := range list.Len() {
		list.Set(i, 2*i)
	}
	for i := range frozen.Len() {
		if frozen.At(i) != i || list.At(i) != 2*i {
			t.Fatalf("item %d is %d in the copy and %d in the list", i, frozen.At(i), list.At(i))
		}
	}
	if frozen.Len() != 2500 || list.Len() != 2501 {
		t.Errorf("the copy has %d items and the list %d", frozen.Len(), list.Len())
	}
}
