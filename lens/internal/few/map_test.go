package few

import (
	"math/rand/v2"
	"testing"
)

func TestAMapAgreesWithGos(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for keys := 1; keys <= 3*Inline; keys++ {
		var m Map[int, int]
		want := map[int]int{}
		for step := 1; step < 200; step++ {
			key := random.IntN(keys)
			held, has := want[key]
			if got, ok := m.Get(key); got != held || ok != has || m.At(key) != held {
				t.Fatalf("%d keys, step %d: %d has %d, %v; want %d, %v", keys, step, key, got, ok, held, has)
			}
			if random.IntN(2) == 0 {
				m.Set(key, step)
				want[key] = step
				continue
			}
			if !has {
				want[key] = step
			}
			if got, known := m.Add(key, step); got != want[key] || known != has {
				t.Fatalf("%d keys, step %d: adding %d gives %d, %v; want %d, %v", keys, step, key, got, known, want[key], has)
			}
		}
	}
}

func TestAFewEntriesTakeNoAllocation(t *testing.T) {
	allocations := testing.AllocsPerRun(10, func() {
		var m Map[int, bool]
		for key := range Inline {
			m.Set(key, true)
		}
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}
