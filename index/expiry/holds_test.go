package expiry_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

func TestTheExampleBesideTheRule(t *testing.T) {
	source, err := os.ReadFile("rule.go")
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile(`//\tvalue (.*)\n//\tstays (.*)\n`).FindStringSubmatch(string(source))
	if rows == nil {
		t.Fatal("rule.go has no example")
	}

	claims := history(rows[1])
	if got := left(claims, planOf(expiry.Question{}, claims)); got != strings.Join(strings.Fields(rows[2]), " ") {
		t.Errorf("there is left %q, but the example says %q", got, rows[2])
	}
}

func TestWideHoldsLastUntilAnAdministratorTurnsExpiryOff(t *testing.T) {
	changes := map[string]*assertion.Expiry{
		"set": {Seconds: 10}, "off": {Horizon: 100}, "pause": {Pause: true},
		"erase-one": {Seconds: 10, Amends: 1}, "erase-last": {Amends: 1},
	}
	for story, narrow := range map[string]bool{
		"set":                              false,
		"set off set":                      false,
		"raise set":                        true,
		"set raise":                        false,
		"set raise set set":                false,
		"set raise pause set":              false,
		"set pause raise set":              false,
		"set raise erase-one set":          false,
		"set raise erase-last set":         false,
		"set erase-last raise set":         false,
		"set raise erase-last off set":     true,
		"set raise set off set":            true,
		"set raise pause off set":          true,
		"set off raise set":                true,
		"raise set pause erase-one set":    true,
		"raise set erase-last set off set": true,
	} {
		state, format := expiry.State{}, uint16(9)
		for word := range strings.FieldsSeq(story) {
			if word == "raise" {
				format = 10
				continue
			}

			state = state.With(changes[word], assertion.Commit{Position: assertion.Position{Index: 1}, At: 100}, format)
			if stored, err := json.Marshal(state); err != nil || format == 9 && strings.Contains(string(stored), "narrow") {
				t.Errorf("%s: version 0.8 would not store %s (%v)", story, stored, err)
			}
		}

		if state.IsNarrow(format) != narrow {
			t.Errorf("after %s, the state is %+v", story, state)
		}
	}
}

func TestWhichLateClaimsWouldReviveARetractedValue(t *testing.T) {
	// A capital letter is retracted, and + marks a claim that is not complete. The late claim has the value v.
	for story, want := range map[string]bool{
		"a _":       false,
		"A _":       false,
		"_ a":       false,
		"a _ V":     true,
		"a _ B C":   true,
		"_ B c":     false,
		"_ b C":     false,
		"_ V c":     true,
		"_ b V c":   true,
		"V _ c":     false,
		"_ +V":      false,
		"_ +V c":    true,
		"_ B +c":    true,
		"_ v +B +C": false,
	} {
		var later expiry.Replacements
		late := &assertion.Assertion{Object: assertion.Text("v")}
		for i, word := range strings.Fields(story) {
			if word == "_" {
				late.Timestamp = uint64(100 + i)
				continue
			}

			value, adds := strings.CutPrefix(word, "+")
			c := history(strings.ToLower(value))[0].Claim
			c.Timestamp, c.Superseded = uint64(100+i), value != strings.ToLower(value)
			if adds {
				c.SourceMetadata = nil
			}
			later.Add(c)
		}

		if later.Revives(late) != want {
			t.Errorf("in %q, want %t", story, want)
		}
	}
}
