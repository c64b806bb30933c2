package picture

import (
	"fmt"
	"math"
	"testing"

	"pgregory.net/rapid"
)

func TestAnAxisHoldsItsNumbers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := rapid.Float64().Draw(t, "a")
		b := rapid.OneOf(rapid.Float64(), rapid.Just(a), rapid.Just(math.Nextafter(a, 0))).Draw(t, "b")
		scale, ok := NewAxis(min(a, b), max(a, b))
		if size := max(math.Abs(a), math.Abs(b)); !ok && (size < 1e-280 || size > 1e280) {
			return
		}
		if ticks := scale.Ticks(func(n float64) string { return fmt.Sprint(n) }); len(ticks) < 2 || len(ticks) > axisSteps+3 || ticks[0].Label == ticks[1].Label {
			t.Fatalf("ticks %v", ticks)
		}
		for _, n := range []float64{a, b} {
			if x := scale.X(n); !(x >= 0 && x <= 100) {
				t.Fatalf("%g is at %g %%", n, x)
			}
		}
	})
}

func TestBoxesOfAnyGraphDoNotOverlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := &Graph{Boxes: []*Box{{}, {}, {}, {}, {}}}
		anyBox := rapid.SampledFrom(g.Boxes)
		for range rapid.IntRange(0, 8).Draw(t, "edges") {
			g.Edges = append(g.Edges, Edge{From: anyBox.Draw(t, "from"), To: anyBox.Draw(t, "to")})
		}
		g.LayOut()
		for i, a := range g.Boxes {
			if a.X < 0 || a.Y < 0 || a.X+boxWidth > g.Width || a.Y+boxHeight > g.Height {
				t.Fatalf("%+v is outside %d × %d", a, g.Width, g.Height)
			}
			for _, b := range g.Boxes[:i] {
				if a.Y == b.Y && max(a.X-b.X, b.X-a.X) < boxWidth {
					t.Fatalf("%+v covers %+v", a, b)
				}
			}
		}
	})
}
