package scalebench

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

func TestKeyChangesAreJudgedByTheImport(t *testing.T) {
	imported := phase{name: "import", took: time.Minute, gap: time.Second, peak: 500}
	for _, c := range []struct {
		name   string
		change func(*phase)
		missed string
	}{
		{"all at their bounds", func(*phase) {}, ""},
		{"as long as the import", func(p *phase) { p.took++ }, "duration"},
		{"a longer gap", func(p *phase) { p.gap++ }, "longest gap"},
		{"more memory", func(p *phase) { p.peak++ }, "peak memory"},
	} {
		t.Run(c.name, func(t *testing.T) {
			rotation := phase{name: "rotation", took: time.Minute - 1, gap: 2 * time.Second, peak: 1000}
			revocation := rotation
			revocation.name = "revocation"
			c.change(&revocation)

			r := report{progress: io.Discard}
			r.judgeGaps(imported, []phase{rotation, revocation})
			r.judgeCosts(imported, []phase{rotation, revocation})
			if missed := strings.Join(r.misses, "; "); len(r.rows) != 6 || strings.TrimSuffix(missed, ", revocation to import") != c.missed {
				t.Errorf("%q are missed among %q, want %q", missed, r.rows, c.missed)
			}
		})
	}
}

func TestTheLongestGapIsThatOfTheSlowestWrite(t *testing.T) {
	for _, c := range []struct {
		name   string
		writes []time.Duration // how long the first ones take
		want   time.Duration
	}{
		{"the first", []time.Duration{3 * time.Second, time.Second}, 3 * time.Second},
		{"one in the middle", []time.Duration{time.Second, 4 * time.Second, time.Second}, 4*time.Second + smallPause},
		{"one that outlasts the work", []time.Duration{time.Second, time.Minute}, time.Minute + smallPause},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				left := c.writes
				gap, err := longestGap(func() error {
					if len(left) > 0 {
						time.Sleep(left[0])
						left = left[1:]
					}
					return nil
				}, func() error { time.Sleep(10 * time.Second); return nil })
				if err != nil || gap != c.want {
					t.Errorf("got %v, %v, want %v", gap, err, c.want)
				}
			})
		})
	}
	refusal := errors.New("refused")
	if _, err := longestGap(func() error { return refusal }, func() error { return nil }); !errors.Is(err, refusal) {
		t.Errorf("a small write that fails: got %v", err)
	}
}

func TestTheExpectedAnswersAreThoseOfTheClaims(t *testing.T) {
	for _, triples := range []int{oneLargeIn, oneLargeIn + 1, 57} {
		k := newKeyed(triples)
		sources, ofOld := map[string]map[assertion.Hash]bool{}, map[string]uint64{}
		for i := range triples * inTriple {
			claim, err := k.signed(i)
			if err != nil {
				t.Fatal(err)
			}
			if sources[claim.Subject] == nil {
				sources[claim.Subject] = map[assertion.Hash]bool{}
			}
			sources[claim.Subject][claim.SourceHash] = true
			if claim.Signatures[0].AgentID == assertion.AgentOf(k.old) {
				ofOld[claim.Subject]++
			}
		}
		all, left := k.expected(backing{voices: inTriple}, checkedQuestions), k.expected(backing{voices: 1}, checkedQuestions)
		if len(all) != len(sources) || len(k.expected(backing{}, 1)) != 2 {
			t.Errorf("%d triples: %d of %d questions are asked", triples, len(all), len(sources))
		}
		for subject := range all {
			if all[subject].voices != uint64(len(sources[subject])) || left[subject].voices != ofOld[subject] {
				t.Errorf("%d triples: %s has %d sources and %d claims of the old key, expected are %d and %d",
					triples, subject, len(sources[subject]), ofOld[subject], all[subject].voices, left[subject].voices)
			}
		}
	}
}
