package lens_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// editionsOfFiles gives an edition to each source whose name begins with "file", or with "dated" if
// its rows have dates of their own. It is as old as the source's newest claim.
func editionsOfFiles(claims []*assertion.Claim, names ...string) editions {
	all := editions{}
	for _, name := range names {
		source, dated := assertion.Hash(agentNamed(name)), strings.HasPrefix(name, "dated")
		step := &assertion.ImportStep{Action: assertion.ImportEdition, Source: source, AgentID: agentNamed(name), KeepsDates: dated}
		for _, c := range claims {
			if c.SourceHash == source {
				step.Timestamp = max(step.Timestamp, c.Timestamp)
			}
		}
		all[source] = &assertion.Recorded[*assertion.ImportStep]{Entry: step, Commit: assertion.Commit{Position: assertion.Position{Index: 99}, At: at}}
	}
	return all
}

var someFiles = []string{"file1", "file2", "dated1", "dated2"}

func TestWhatOvertakesAFactThatChanges(t *testing.T) {
	const sure = "a 2d sure=0.95: 100|b 2d sure=0.95: 100|c 2d sure=0.95: 100|d 2d sure=0.95: 100|e 2d sure=0.95: 100"
	for name, c := range map[string]struct{ within, claims, want string }{
		"a guess":                      {"", sure + "|photo sure=0.05: 1", "100, leading; against 1"},
		"half as sure":                 {"", "a 2d sure=0.8: 100|b sure=0.4: 120", "120, leading; previously 100"},
		"less than half as sure":       {"", "a 2d sure=0.8: 100|b sure=0.39: 120", "100, disputed; against 120"},
		"a guess after a sure update":  {"", "a 9d: 100|b 5d: 120|c sure=0.1: 120", "120, confirmed; previously 100"},
		"a guess after another guess":  {"", "a 9d sure=0.1: 100|b sure=0.1: 120", "120, leading; previously 100"},
		"a guess that adds to a list":  {"", "a 9d: x|b sure=0.1: x + y", "x, disputed; against y"},
		"a source that corrects it":    {"", "a 9d: 100|a sure=0.1: 120", "120, single_source; previously 100"},
		"a guess on the same page":     {"", "a 9d by=ann: 100|a by=ben sure=0.05: 1", "100, leading; against 1"},
		"a guessed denial on a page":   {"", "a 9d by=ann: x|a by=ben sure=0.05: not x", "x, leading; against not x"},
		"a guess between readings":     {"", "a 9d by=ann: 100|a 5d by=ben sure=0.05: 1|a by=cy: 120", "120, single_source; previously 1, 100"},
		"a guess after two readings":   {"", "a 9d by=ann: 100|a 5d by=cy: 120|a by=ben sure=0.05: 1", "120, leading; against 1; previously 100"},
		"a denial":                     {"", "a 30d: x|b 20d: x|c 10d: x|d: not x", "not x, leading; previously x"},
		"two denials":                  {"", "a 30d: x|b 2d: not x|c: not X", "not x, confirmed; previously x"},
		"its own denial":               {"", "a 30d: x|a: not x", "not x, single_source; previously x"},
		"a denial on the same page":    {"", "a 30d by=ann: x|a by=ben: not x", "not x, single_source; previously x"},
		"a denial on the same day":     {"", "a 0.5d: x|b 0.5d: x|c: not x", "x, disputed; against not x"},
		"a denial of a weaker class":   {"", "a Regulatory 9d: x|b: not x", "x, disputed; against not x"},
		"a denial that is a guess":     {"", "a 9d: x|b sure=0.2: not x", "x, disputed; against not x"},
		"a denial of a range":          {"", "a 9d: 15|b: not 10 to 20", "not 10 to 20, leading; previously 15"},
		"a denial of a list's value":   {"", "a 9d: x + y|b: not y", "x, single_source; previously y"},
		"a denial brings nothing back": {"", "a 30d: 100|b 14d: 120|c: not 120", "not 120, leading; previously 120, 100"},
		"a denial beside a weak value": {"", "a 30d: x|b 9d: not x|c Anecdotal: y", "y, single_source; previously x"},
		"a repeated denial":            {"", "a 30d: not x|b 9d sure=0.6: x|a: not x", "not x, disputed; against x"},
		"a value after denials":        {"", "a 30d: not x|b 20d: not x|c: x", "x, leading"},
		"a source that comes back":     {"", "a 30d: x|a 20d: not x|b 9d: not x|a: x", "x, leading"},

		"a move within the day":   {"", "a 3.4d: 4|b 3.3d: 4|c 3d: 9", "4, disputed; against 9"},
		"a move after an hour":    {"1h", "a 3.4d: 4|b 3.3d: 4|c 3d: 9", "9, leading; previously 4"},
		"a move within the hour":  {"1h", "a 0.04d: 4|b 0.03d: 4|c: 9", "4, disputed; against 9"},
		"a denial after an hour":  {"1h", "a 0.1d: x|b: not x", "not x, leading; previously x"},
		"a list after an hour":    {"1h", "a 0.1d: x|b: x + y", "x, y, single_source"},
		"a move without any wait": {"0s", "a 0.001d: 4|b: 9", "9, leading; previously 4"},
		"the same second":         {"0s", "a: 4|b sure=0.5: 9", "4, disputed; against 9"},

		"two editions":                    {"", "file1 9d: 100|file2 sure=0.5: 120", "100, disputed; against 120"},
		"a claim after an edition":        {"", "file1 9d: 100|b sure=0.5: 120", "100, disputed; against 120"},
		"a denial after an edition":       {"", "file1 9d: 100|b sure=0.5: not 100", "100, disputed; against not 100"},
		"an edition after a claim":        {"", "a 9d: 100|file1: 120", "120, leading; previously 100"},
		"another signer on its source":    {"", "file1 9d by=ben: 100|b: 120", "120, leading; previously 100"},
		"its own earlier edition":         {"", "file1 9d: 100|file1: 120", "120, single_source; previously 100"},
		"a list in a later edition":       {"", "file1 9d: x|file2: x + y", "x, y, disputed"},
		"dated rows":                      {"", "dated1 9d: 100|dated2: 120", "120, leading; previously 100"},
		"a claim after a dated row":       {"", "dated1 9d: 100|b: 120", "120, leading; previously 100"},
		"a file time after a dated row":   {"", "dated1 9d: 100|file1 sure=0.5: 120", "100, disputed; against 120"},
		"periods, whatever the file time": {"", "file1 from=1950: 100|file2 9d from=1960: 120", "120, leading; previously 100"},
		"an announcement that has begun":  {"", "a 9999d from=2020: 120|b 9000d: 100", "120, leading; previously 100"},
	} {
		description := changes
		if c.within != "" {
			description += `,"rivals_within":"` + c.within + `"`
		}
		claims, rules := story(t, c.claims), described(t, description)
		rules.Editions = editionsOfFiles(claims, someFiles...)
		for way, in := range inBothWays(claims, rules) {
			if got := inShort(rules, resolve(t, "skeptic", in).Judgement); got != c.want {
				t.Errorf("%s, %s:\n got %s\nwant %s", name, way, got, c.want)
			}
		}
	}
}

func TestFactsThatChangeByTheRulesOfVersion3(t *testing.T) {
	for lines, want := range map[string]string{
		"a 2d: 100|b sure=0.05: 1":      "1, leading; previously 100",
		"a 30d: x|b 20d: x|c: not x":    "x, disputed; against not x",
		"a 30d: not x|b sure=0.5: x":    "not x, disputed; against x",
		"a 30d: x|a: not x":             "not x, single_source",
		"file1 9d: 100|file2: 120":      "120, leading; previously 100",
		"a 9d: x + y|b sure=0.1: y + z": "y, z, leading; previously x",
	} {
		claims, rules := story(t, lines), described(t, changes)
		rules.Version, rules.Editions = lens.RulesV3, editionsOfFiles(claims, someFiles...)
		if got := inShort(rules, judged(t, "skeptic", claims, rules).Judgement); got != want {
			t.Errorf("%s:\n got %s\nwant %s", lines, got, want)
		}
	}
}

func TestPreparedUpdatesGiveTheSameAnswers(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	for range 500 {
		var lines []string
		for range 2 + random.IntN(14) {
			source := pick(fmt.Sprint("s", random.IntN(12)), fmt.Sprint("s", random.IntN(12)), pick(someFiles...))
			lines = append(lines, fmt.Sprintf("%s %s %s sure=%s%s: %s%s", source, pick("Expert", "Regulatory", "Regulatory", "Regulatory"),
				pick("0d", "0.5d", "1d", "2d", "3d", "5d"), pick("0", "0.11", "0.23", "0.47", "0.97"), pick("", "", "", " from=1960", " from=2020"),
				pick("", "", "", "not "), pick("10 mg", "0.01 g", "15 mg", "15 mg", "19 mg", "14 to 16 mg")))
		}
		claims, rules := told(t, lines...), described(t, changes+pick("", `,"rivals_within":"0s"`))
		for i, c := range claims {
			c.Hash[0] = byte(i) // the same claim may have been drawn twice
		}
		rules.Editions = editionsOfFiles(claims, someFiles...)
		name := pick("skeptic", "confidence", "recency")
		if diff := preparedDiffers(t, name, claims, new(lens.Prepared).With(nil, claims, rules.Editions), rules); diff != "" {
			t.Fatalf("%s, %+v, %q:\n%s", name, rules.Description, lines, diff)
		}
	}
}

func TestFileTimesDoNotDecideBetweenEditions(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	for range 200 {
		var form string
		for _, source := range []string{"file1 %dd", "file2 %dd", "dated1 20d", "dated2 10d"} {
			form += source + pick("", "", " from=1990", " from=2000") + pick(" sure=0.43", " sure=0.61", " sure=0.97") + ": " + pick("x", "y", "z", "x + y") + "|"
		}
		answers := map[string]bool{}
		for range 4 {
			claims, rules := story(t, fmt.Sprintf(form, random.IntN(30), random.IntN(30))), described(t, changes+`,"decay":"none"`)
			rules.Editions = editionsOfFiles(claims, someFiles...)
			j, roles := judged(t, "skeptic", claims, rules).Judgement, map[string]int{}
			for role, values := range [][]lens.Value{j.Shown, j.Rivals, j.Previous} {
				for _, v := range values {
					roles[rules.Words(v)] = role
				}
			}
			answers[fmt.Sprint(j.Verdict, j.Dissent, roles)] = true
		}
		if len(answers) > 1 {
			t.Fatalf("%s has the answers %v", form, answers)
		}
	}
}
