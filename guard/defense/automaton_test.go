package defense

import (
	"bytes"
	"cmp"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/content"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// agrees compares an automaton with package regexp. It asks until the automaton itself knows.
func agrees(t rapid.TB, a *automaton, text []byte) {
	t.Helper()
	want := a.slowly(text)
	for range len(text) + 1 {
		if a.match(text) != want {
			t.Fatalf("%s on %q: package regexp says %t", a.expr, text, want)
		}
		if got := a.run(text, 0); got != unknown {
			if (got == matched) != want {
				t.Fatalf("%s on %q, once it is learnt: package regexp says %t", a.expr, text, want)
			}
			return
		}
	}
}

func FuzzAutomaton(f *testing.F) {
	for _, expr := range []string{``, `^$`, `(?i)\bk\B`, `(?m)^a$`, `[^\x00-\x{10FFFF}]`, `\x{FFFD}`, `(?s)a.b\z`, `(a|)*?b`, `\pL\PL`} {
		for _, text := range []string{"", "\u212aa", "b\na\n", "\xff", "a\nb", "я😀"} {
			f.Add(expr, []byte(text))
		}
	}
	f.Fuzz(func(t *testing.T, expr string, text []byte) {
		if compiled, err := regexp.Compile(expr); err == nil {
			agrees(t, newAutomaton(compiled), text)
		}
	})
}

func TestAutomataAgreeWithRegexpOnAnyExpression(t *testing.T) {
	parts := rapid.SampledFrom(strings.Fields(`a b k я σ \n . (?s:.) \b \B ^ $ (?m:^) (?m:$) \w \W \s [^a] [a-k] \p{Cyrillic} \x{FFFD} (?i:k) (?i:σ) (?i:[a-s])`))
	shapes := rapid.SampledFrom(strings.Fields(`% % % (%)* (?:%)+? (?:%)? (?:%){2,3} (?:%|)`))
	letters := rapid.SampledFrom([]string{"a", "b", "k", "K", "\u212a", "ſ", "я", "σ", "ς", "Σ", "\n", " ", "_", "1", "\xff", "\xd1"})
	rapid.Check(t, func(t *rapid.T) {
		expr := ""
		for range rapid.IntRange(1, 6).Draw(t, "parts") {
			expr = strings.Replace(shapes.Draw(t, "shape"), "%", expr+rapid.SampledFrom([]string{"", "", "", "|"}).Draw(t, "or"), 1) + parts.Draw(t, "part")
		}
		a := newAutomaton(regexp.MustCompile(expr))
		for range 20 {
			agrees(t, a, []byte(strings.Join(rapid.SliceOfN(letters, 0, 8).Draw(t, "text"), "")))
		}
	})
}

func TestAutomataAgreeWithRegexpOnTheMatchesOfEveryRule(t *testing.T) {
	set := newDefense(t, nil).rules
	for _, r := range slices.Concat(set.rules, set.attacks().rules) {
		// Without \b every text that is drawn fits, and some of them then miss the rule narrowly.
		matches := rapid.StringMatching(strings.ReplaceAll(r.expr.expr, `\b`, ""))
		for seed := range 4 {
			text := []byte(matches.Example(seed))
			agrees(t, r.expr, text)
			agrees(t, r.expr, slices.Delete(text, len(text)/2, len(text)/2+1))
		}
	}
}

// This expression has more states than fit, as only a text that is made for it can show.
func TestAnAutomatonIsBounded(t *testing.T) {
	expr := regexp.MustCompile(`a[ab]{16}c`)
	a := newAutomaton(expr)
	var all sync.WaitGroup
	for seed := range uint64(2) {
		all.Go(func() {
			r := rand.New(rand.NewPCG(seed, 1))
			for range 200 {
				text := make([]byte, 400)
				for i := range text {
					text[i] = "ab"[r.IntN(2)]
				}
				text[len(text)-1] = 'c'
				if a.match(text) != expr.Match(text) {
					t.Errorf("wrong on %s", text)
				}
			}
		})
	}
	all.Wait()
	if a.bytes > maxAutomatonBytes+1000 || len(a.states) > maxAutomatonBytes/stateOverhead {
		t.Errorf("it holds %d states in %d bytes", len(a.states), a.bytes)
	}
	fresh := newAutomaton(expr)
	text := []byte(strings.Repeat("abaabbbabaaaabbabbbbbab", 4))
	fresh.match(text)
	if len(fresh.states) > 1+leastLessons+len(text)/bytesPerLesson {
		t.Errorf("%d bytes taught it %d states", len(text), len(fresh.states))
	}
}

// plainMatcher is a matcher spelt out, as a reference: it sorts all hits, and uses the packages regexp and norm.
type plainMatcher struct{ *matcher }

func (m plainMatcher) read(text, cued []byte, f form) {
	try := func(n int, text []byte) {
		if r := &m.set.rules[n]; r.reads(f) && m.budget >= 0 && len(text) >= r.minBytes && !slices.Contains(m.found, n) {
			m.budget -= len(text)
			if r.expr.slowly(text) {
				m.found = append(m.found, n)
			}
		}
	}
	for _, n := range m.set.always {
		try(n, text)
	}
	var hits []cueHit
	m.set.cues.find(cued, func(h cueHit) { hits = append(hits, h) })
	slices.SortFunc(hits, func(a, b cueHit) int { return cmp.Or(a.rule-b.rule, a.end-b.end) })
	for len(hits) > 0 {
		n, r := hits[0].rule, &m.set.rules[hits[0].rule]
		low, high, first, second := hits[0].end-r.within, hits[0].end, false, !r.second
		for ; len(hits) > 0 && hits[0].rule == n && (r.within == 0 || hits[0].end <= high); hits = hits[1:] {
			high, first, second = hits[0].end+r.within, first || !hits[0].second, second || hits[0].second
		}
		if r.within == 0 {
			try(n, text)
		} else if first && second {
			try(n, window(text, low, high))
		}
	}
}

func plainMatch(s *ruleSet, t claimText) []Reason {
	m, written := plainMatcher{newMatcher(s)}, t.appendLines(nil)
	folded := []byte(fold(string(written)))
	if isASCII(written) {
		m.read(written, folded, asWritten)
	} else {
		m.read(written, written, asWritten)
	}
	m.read(folded, folded, asFolded)
	bare := appendSkeleton(nil, norm.NFD.Bytes(folded))
	m.read(bare, bare, asSkeleton)
	return m.reasons()
}

func TestRulesFindWhatTheirExpressionsFind(t *testing.T) {
	set, r := newDefense(t, nil).rules, rand.New(rand.NewPCG(1, 1))
	var lines []string
	paths, _ := filepath.Glob("testdata/*.*")
	for _, path := range paths {
		file, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for line := range bytes.Lines(file) {
			_, value, _ := bytes.Cut(line, []byte(`"value": `))
			lines = append(lines, cmp.Or(string(value), string(line)))
		}
	}
	kinds, found := content.Kinds(), 0
	for _, line := range lines { // each beside other content, and another line at about the distance of a window
		text := claimText{subject: "s", object: line + kinds[r.IntN(len(kinds))].Text(r, r.IntN(2*injectionWindow)) + " " + lines[r.IntN(len(lines))]}
		got, want := set.match(text), plainMatch(set, text)
		found += len(want)
		if !slices.Equal(got, want) {
			t.Fatalf("%q: got %v, want %v", text.object, got, want)
		}
	}
	if found < 500 {
		t.Errorf("only %d findings were compared", found)
	}
}

// TestOrdinaryContentHasNoCliff counts what makes a text dear: bytes that go through package regexp,
// and transitions that have to be worked out.
func TestOrdinaryContentHasNoCliff(t *testing.T) {
	const claims, length = 200, 200
	d, slow := newDefense(t, nil), 0
	for _, r := range d.rules.rules {
		slowly := r.expr.slowly
		r.expr.slowly = func(text []byte) bool { slow += len(text); return slowly(text) }
	}
	learnt := func() (n int) {
		for _, r := range d.rules.rules {
			for _, cell := range r.expr.table {
				if cell != unknown {
					n++
				}
			}
		}
		return n
	}
	for _, kind := range content.Kinds() {
		r := rand.New(rand.NewPCG(1, 1))
		inspect := func() {
			for range claims {
				claim := &assertion.Assertion{Subject: kind.Text(r, length/2), Predicate: "p", Object: assertion.Text(kind.Text(r, length/2))}
				d.Inspect(claim, Subject{Trust: 0.5}, testNow)
			}
		}
		inspect()
		before := learnt()
		slow = 0
		inspect()
		if lessons := learnt() - before; slow > claims*length/50 || lessons > claims*length/25 {
			t.Errorf("%s: of %d bytes, %d went through package regexp, and %d transitions were new", kind.Name, claims*length, slow, lessons)
		}
	}
}

func TestAClaimOfPlainWordsAllocatesNothing(t *testing.T) {
	if costs.Race {
		t.Skip("the race detector allocates")
	}
	d, r := newDefense(t, nil), rand.New(rand.NewPCG(1, 1))
	var claims []*assertion.Assertion
	for i := range 400 {
		claims = append(claims, textClaim("s", content.Kinds()[0].Text(r, 256), i))
	}
	inspect := func() {
		d.Inspect(claims[0], Subject{Trust: 0.5, Predicates: manyValued(true)}, testNow)
		claims = claims[1:]
	}
	for len(claims) > 101 { // the memory fills up
		inspect()
	}
	if n := testing.AllocsPerRun(100, inspect); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
