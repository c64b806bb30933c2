package console

import (
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestExcerpt(t *testing.T) {
	for text, want := range map[string]string{
		"ten runes!":   "ten runes!",
		"ääääääääääö":  "ääääääääää…",
		"a\u202eb":     "a[U+202E]b",
		"\x1b\x00\x07": "[U+001B][U+0000]…",
		"\U000e0041":   "[U+E0041]",
		"a\u200cb\n":   "a\u200cb\n",
		"\xff":         "\ufffd",
	} {
		if got := clip(10, text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestFormsReturnToTheConsoleOnly(t *testing.T) {
	for _, address := range []string{"/", "/?q=a+b", "/console/question?subject=a%2F%2Fb"} {
		if got := localAddress(address); got != address {
			t.Errorf("%q became %q", address, got)
		}
	}
	for _, address := range []string{
		"", "//example.org", `/\example.org`, "https://example.org/console/work", "javascript:x", "/v1/keys",
		`/console/../\example.org`, "/console/%2e%2e/v1/keys", "/console/\r\nX: y",
	} {
		if got := localAddress(address); got != "/" {
			t.Errorf("%q became %q", address, got)
		}
	}
}

func TestTypedValuesLoseNothing(t *testing.T) {
	for _, text := range []string{"2.10", "007", "NaN", "+Inf", "9007199254740993", "True"} {
		if got := parseValue(text); got != assertion.Text(text) {
			t.Errorf("%q became the %v %v", text, got.Kind(), got)
		}
	}
	if parseValue("-44.2") != assertion.Number(-44.2) || parseValue("false") != assertion.Boolean(false) {
		t.Error("numbers and booleans are not recognised")
	}
}

func TestAVisitEndsAfterAPause(t *testing.T) {
	for stored, want := range map[string]uint64{
		"": 9999, "nonsense": 9999, "100-9000": 100, "100-5000": 5000, "20000-20000": 10000,
	} {
		if since, latest := advanceVisit(stored, 10000); since != want || latest != 9999 {
			t.Errorf("%q: since %d, latest %d", stored, since, latest)
		}
	}
}

func TestAnAxisHoldsItsNumbers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := rapid.Float64().Draw(t, "a")
		b := rapid.OneOf(rapid.Float64(), rapid.Just(a), rapid.Just(math.Nextafter(a, 0))).Draw(t, "b")
		scale, ok := newAxis(min(a, b), max(a, b))
		if size := max(math.Abs(a), math.Abs(b)); !ok && (size < 1e-280 || size > 1e280) {
			return
		}
		if ticks := scale.ticks(); len(ticks) < 2 || len(ticks) > axisSteps+3 || ticks[0].Label == ticks[1].Label {
			t.Fatalf("ticks %v", ticks)
		}
		for _, n := range []float64{a, b} {
			if x := scale.x(n); !(x >= 0 && x <= 100) {
				t.Fatalf("%g is at %g %%", n, x)
			}
		}
	})
}

func TestBoxesOfAnyGraphDoNotOverlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := &graph{Boxes: []*box{{}, {}, {}, {}, {}}}
		anyBox := rapid.SampledFrom(g.Boxes)
		for range rapid.IntRange(0, 8).Draw(t, "edges") {
			g.Edges = append(g.Edges, edge{From: anyBox.Draw(t, "from"), To: anyBox.Draw(t, "to")})
		}
		g.layOut()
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

func TestOnlyAReportedDigestDiffers(t *testing.T) {
	templates, err := parseTemplates()
	if err != nil {
		t.Fatal(err)
	}
	for want, member := range map[string]v1.Member{
		"unknown": {State: "alive"},
		"differs": {State: "alive", AppliedIndex: 7},
		"agrees":  {State: "alive", AppliedIndex: 7, DigestAgrees: true},
	} {
		var row strings.Builder
		err := templates["cluster"].ExecuteTemplate(&row, "node", nodeRowOf(member, nil))
		if err != nil || !strings.Contains(row.String(), want) {
			t.Errorf("the row does not say %q (%v): %s", want, err, row.String())
		}
	}
}
