package lensbench

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// folderWith returns the folder of the data sets, or skips the test if that lacks a set.
func folderWith(t *testing.T, set string) string {
	t.Helper()
	return filepath.Dir(suite.Dataset(t, set))
}

// The truth lens learns without labels whom to believe; the trust lens does with
// a tenth of the labels.
func TestFlights(t *testing.T) {
	suite.System(t, suite.Slow)
	for _, tc := range []struct {
		without      []string
		consensus    float64 // about
		truth, trust float64 // at least
	}{
		{nil, 0.80, 0.94, 0.91},
		{[]string{"aa", "ua", "CO"}, 0.77, 0.92, 0.89},
	} {
		d, err := Flights(folderWith(t, "flights-small"), tc.without...)
		if err != nil {
			t.Fatal(err)
		}
		k, err := d.Learn(nil, "")
		if err != nil {
			t.Fatal(err)
		}
		accuracy := func(name string) float64 {
			l, err := lens.Parse(name)
			if err != nil {
				t.Fatal(err)
			}
			row, err := d.Ask(l, k, nil)
			if err != nil {
				t.Fatal(err)
			}
			return row.Accuracy()
		}
		if got := accuracy("consensus"); got < tc.consensus-0.015 || got > tc.consensus+0.015 {
			t.Errorf("%s: consensus %.4f, about %.2f expected", d.Name, got, tc.consensus)
		}
		if got := accuracy("truth"); got < tc.truth {
			t.Errorf("%s: truth %.4f, at least %.2f expected", d.Name, got, tc.truth)
		}
		l, err := lens.Parse("trust")
		if err != nil {
			t.Fatal(err)
		}
		mean, _, err := d.Calibrated(l, labelPart, splits)
		if err != nil {
			t.Fatal(err)
		}
		if mean < tc.trust {
			t.Errorf("%s: trust with a tenth of the labels %.4f, at least %.2f expected", d.Name, mean, tc.trust)
		}
	}
}

// One key for all sites does as well as a key for each.
func TestFlightsUnderOneKey(t *testing.T) {
	l, err := lens.Parse("truth")
	if err != nil {
		t.Fatal(err)
	}
	for _, without := range [][]string{nil, {"aa", "ua", "CO"}} {
		d, err := Flights(folderWith(t, "flights-small"), without...)
		if err != nil {
			t.Fatal(err)
		}
		right := func() int {
			k, err := d.Learn(nil, "")
			if err != nil {
				t.Fatal(err)
			}
			row, err := d.Ask(l, k, nil)
			if err != nil {
				t.Fatal(err)
			}
			return row.Right
		}
		each, key := right(), d.Claims[d.Questions[0]][0].Signatures
		for _, claims := range d.Claims {
			for _, c := range claims {
				c.Signatures = key
			}
		}
		if one := right(); one != each {
			t.Errorf("%s: %d right under one key, %d with a key for each site", d.Name, one, each)
		}
	}
}

// The report of a small made-up set has a line for every lens that answers
// questions, and counts what is right.
func TestReport(t *testing.T) {
	d := newDataset("made up")
	for _, subject := range []string{"a", "b", "c"} {
		q := assertion.Question{Subject: subject, Predicate: "p"}
		for i, source := range []string{"x", "y", "z"} {
			value := "right"
			if i == 2 {
				value = "wrong"
			}
			d.add(q, source, assertion.Text(value))
		}
		d.Gold[q] = assertion.Text("right")
	}
	var out bytes.Buffer
	if err := d.Report(&out); err != nil {
		t.Fatal(err)
	}
	if err := d.Agreement(&out, 2); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"9 claims, 3 questions, 3 with a known answer, 3 sources", "contested: 3 questions (100.0 %)",
		"consensus    1.0000", "recency    0.0000", "truth, popaccu alone    1.0000", "x, y     3                    1.000"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, out.String())
		}
	}
}

// Other units, spellings and dates of one fact are told from contradictions.
func TestSpelled(t *testing.T) {
	s := Spell(1, 2000, true)
	if found := float64(s.Found) / float64(s.Contradictions); found < 0.95 {
		t.Errorf("%.1f %% of %d contradictions were found, at least 95 expected", 100*found, s.Contradictions)
	}
	if wrong := float64(s.False) / float64(s.Agreements); wrong > 0.02 {
		t.Errorf("%.1f %% of %d agreements are contested, at most 2 expected", 100*wrong, s.Agreements)
	}
	if s == Spell(1, 2000, false) {
		t.Error("the rules of version 1 do the same")
	}
}

func TestTruthKeepsUpWithAVote(t *testing.T) {
	for _, d := range Generated(2, 1000) {
		vote, err := d.Accuracy("consensus", "")
		if err != nil {
			t.Fatal(err)
		}
		least := vote
		if d.tolerance > 0 { // a vote among decimals is a low bar
			least = 0.8
		}
		if truth, err := d.Accuracy("truth", ""); err != nil || truth < least {
			t.Errorf("%s: truth %.4f (%v), want at least %.4f", d.Name, truth, err, least)
		}
	}
}
