package mapping

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

// answered plans a file. If that is ambiguous, it returns the problem, and the outcomes that the key of each way gives.
func answered(t *testing.T, keys, content string, cluster *knownCluster, guessed bool) (problem string, results []string) {
	t.Helper()
	read := func(keys string) (*Plan, error) {
		in, m := inputOf(t, content), mappingWith(t, keys)
		m.Guessed = guessed
		if cluster != nil {
			in.Lookup = cluster
		}
		return in.Plan(t.Context(), m, "")
	}

	plan, err := read(keys)
	doubt, ambiguous := errors.AsType[*table.Ambiguity](err)
	if err != nil && !ambiguous {
		t.Fatalf("%q: %v", content, err)
	}
	if !ambiguous {
		return "", []string{strings.Join(outcomes(t, plan), "; ")}
	}

	for _, way := range doubt.Ways {
		plan, err := read(strings.TrimPrefix(keys+", "+way.Key, ", "))
		if err != nil {
			t.Fatalf("%q with %s: %v", content, way.Key, err)
		}
		results = append(results, strings.Join(outcomes(t, plan), "; "))
	}
	return doubt.Problem, results
}

func TestRowsThatLookLikeTotalsOrNotesAreAskedAbout(t *testing.T) {
	const total, remark, note = " looks like a row of totals", " looks like a comment or a footnote", " looks like a note"
	for rows, want := range map[string]string{
		"a,4|b,5|Total,9":                               `line 4: "Total"` + total,
		"a,4|b,5|TOTAL:,12|Checked,||(c) us,":           `line 4: "TOTAL:"` + total,
		"Total,9|a,4|b,5":                               `line 2: "Total"` + total,
		"a,$4|b,$5|East total,$9|c,$1":                  `line 4: "East total"` + total,
		"a,4|b,5|Total,12|Updated,2024":                 `line 4: "Total"` + total,
		"a,4|b,5||Average,4.5|Updated,2024":             `line 5: "Average"` + total,
		"a,4|b,5|c,1|East Total,5":                      `line 5: "East Total"` + total,
		"a,4|b,5|All wells,9":                           `line 4: "All wells"` + total,
		"a,14|b,5|c,8|Yhteensä,27":                      `line 5: "Yhteensä"` + total,
		"World,27|a,14|b,5|c,8":                         `line 2: "World"` + total,
		"a,4|# as of 3 May,2024|b,5|* estimated,partly": `line 3: "# as of 3 May"` + remark + `; line 5: "* estimated"` + remark,
		"a,4|#b,5|c,6":                                  `line 3: "#b"` + remark,
		"a,4|b,5|Source: the office,Oslo":               `line 4: "Source: the office"` + remark,
		"a,4|b,5||Exported,2024-05-01":                  `line 5: "Exported"` + note,
		"a,4|b,5|All figures are provisional,sadly":     `line 4: "All figures are provisional"` + note,

		"a,4|b,5|Total,":               "", // which stores nothing
		"a,4|# a comment|b,5":          "",
		"Shell,4|BP,5|Total,7|Eni,2":   "",
		"a,4|b,5|Total Recall,6":       "",
		"a,1|b,2|c,3|d,6":              "",
		"a,14|b,5|c,8|d,27|e,3":        "",
		"#one,1|#two,2|#three,4":       "",
		"a,1|**b**,2|c,4":              "",
		"a,1|#1 Hits,2|b,4":            "",
		"a,4|b,5||c,6":                 "",
		"a,4|b,5|c,unsure":             "",
		"a,4|b,5|Isle of Many Words,6": "",
	} {
		problem, results := answered(t, "", "s,v\n"+strings.ReplaceAll(rows, "|", "\n")+"\n", nil, false)
		same(t, rows, problem, want)
		if want == "" || problem == "" {
			continue
		}

		label := strings.Split(want, `"`)[1]
		if skipped, kept := results[0], results[1]; strings.Contains(skipped, label) || !strings.Contains(skipped, "a v=") || !strings.Contains(kept, label) {
			t.Errorf("%s: skipping gives %s, and keeping %s", rows, skipped, kept)
		}
	}
}

func TestTheAdvisedPatternSkipsNoRowOfData(t *testing.T) {
	for rows, want := range map[string]string{
		"Pit 1,14|Pit 2,5|Pit 3,8|Pit 4,27": "Pit 1 v='14'; Pit 2 v='5'; Pit 3 v='8'",
		"#1 Pit,4|#exported,5|Pit,6":        "#1 Pit v='4'; Pit v='6'",
	} {
		_, results := answered(t, "", "s,v\n"+strings.ReplaceAll(rows, "|", "\n"), nil, false)
		same(t, rows, results[0], want)
	}
}

func TestKeepingOneRowLetsNoOtherPass(t *testing.T) {
	_, err := planOf(mappingWith(t, "keep: [{column: s, if: ^Total$}]"), "s,v\nBP,4\nTotal,5\nGrand total,9\n")
	if !strings.HasPrefix(message(err), `line 4: "Grand total" looks like a row of totals.`) {
		t.Errorf("got %v", err)
	}
}

func TestRowsWithOneSubjectAreAskedAboutIfOneWouldBeLost(t *testing.T) {
	many := &knownCluster{description: assertion.Schema{Values: assertion.ValuesMany}}
	for _, c := range []struct {
		keys, rows string
		cluster    *knownCluster
		asks       bool
	}{
		{"", "a,1,,|a,2,,", nil, true},
		{"", "a,1,,|a,1,,|a,,,", nil, false},
		{"", "a,1,,|a,2,,", many, false},
		{"timestamp_column: from", "a,1,2020,|a,2,2021,", nil, false},
		{"valid_from_column: from, valid_until_column: to", "a,2,2021,2022|a,1,2020,2021", nil, false},
		{"valid_from_column: from, valid_until_column: to", "a,1,2020,2022|a,2,2021,2023", nil, true},
		{"valid_from_column: from", "a,1,2020,|a,2,2021,|a,1,2022,", nil, false},
		{"valid_from_column: from", "a,1,2020,|a,1,2021,|a,2,2021,", nil, true},
		{"valid_from_column: from", "a,2,2021,|a,1,2020,", nil, true},
	} {
		problem, _ := answered(t, c.keys, "s,v,from,to\n"+strings.ReplaceAll(c.rows, "|", "\n"), c.cluster, false)
		if strings.Contains(problem, "a (line 2, line 3") != c.asks {
			t.Errorf("%s with {%s} gives the problem %q", c.rows, c.keys, problem)
		}
	}
}

func TestListsOfNumbersAreAskedAbout(t *testing.T) {
	const repeats, order = "line 1: the list in the column v repeats a number", "line 1: the list in the column v has numbers, whose order may matter"
	for _, c := range []struct {
		list    string
		guessed bool
		problem string
		results []string
	}{
		{"[7,7,2]", false, repeats, []string{"a v='[7, 7, 2]'", "a v='7'; a v='2'"}},
		{"[7,2]", true, order, []string{"a v='[7, 2]'", "a v='7'; a v='2'"}},
		{"[7,2]", false, "", []string{"a v='7'; a v='2'"}},
		{"[7]", true, "", []string{"a v='7'"}},
		{`["x","x","7","7"]`, true, "", []string{"a v='x'; a v='7'"}},
	} {
		problem, results := answered(t, "", `{"s":"a","v":`+c.list+"}", nil, c.guessed)
		same(t, c.list, append(results, problem), append(c.results, c.problem))
	}
}

func TestAYearOfTwoDigitsFarAheadIsAskedAbout(t *testing.T) {
	problem, results := answered(t, "date_format: mdy", "s,v\na,1/2/99\nb,6/30/66\n", datesIn(""), false)
	same(t, "values", append(results, problem),
		[]string{"a v='1999-01-02'; b v='1966-06-30'", "a v='1999-01-02'; b v='2066-06-30'", `line 3: column v: "6/30/66" would be in 2066`})

	problem, _ = answered(t, "date_format: mdy", "s,v\na,1/2/29\nb,6/30/2066\n", datesIn(""), false)
	same(t, "near or written out", problem, "")

	const period = "s,v,from\na,1,6/30/66\n"
	problem, _ = answered(t, "valid_from_column: from", period, nil, false)
	same(t, "a period", problem, `line 2: column from: "6/30/66" would be in 2066`)
	plan := mustPlan(t, mappingWith(t, "valid_from_column: from, short_years: past"), period)
	same(t, "its start", string(plan.FirstClaims[0].Claim.SourceMetadata), `{"valid_from":"1966-06-30"}`)
}

func TestABareNumberWithoutATypeFollowsTheDecimalMarkOfItsFile(t *testing.T) {
	for _, c := range []struct {
		keys, content string
		want          []string
	}{
		{"", "s;v;w\na;3.400;2,5\n", []string{"a v='3400'"}},
		{"", "s;v\na;3.400\nb;2,5\n", []string{"a v='3400'; b v='2,5'"}},
		{"", "s;v\na;3.400\nb;2.5\n", []string{"a v='3.400'; b v='2.5'"}},
		{"", "s,v\na,3.400\n", []string{"a v='3.400'"}},
		{"object_type: text", "s;v;w\na;3.400;2,5\n", []string{"a v='3.400'"}},
		{"decimal_mark: comma", "s;v\na;3.400\nb;2.5\n", []string{"a v='3.400'; b v='2.5'"}},
		{"", "s;v\na;3.400\n", []string{"a v='3400'", "a v='3.400'", "a v='3.400'"}},
	} {
		_, results := answered(t, c.keys, c.content, nil, false)
		same(t, c.content, results, c.want)
	}
}
