package lens_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// inJob gives each of some sources an edition, half a day old, that covers all of its claims. The
// sources of the first text have positions in that order, and those of the second have none.
func inJob(rules lens.Rules, placed, unplaced string) lens.Rules {
	rules.Editions, rules.SourceNames = editions{}, map[assertion.Hash]string{}
	for i, name := range strings.Fields(placed + " " + unplaced) {
		step := &assertion.ImportStep{Action: assertion.ImportEdition, Source: assertion.Hash(agentNamed(name)), AgentID: agentNamed(name), Timestamp: at - aDay/2}
		if i < len(strings.Fields(placed)) {
			step.Position = uint64(i + 1)
		}
		rules.Editions[step.Source] = &assertion.Recorded[*assertion.ImportStep]{Entry: step, Commit: assertion.Commit{Position: assertion.Position{Index: 1000}, At: at}}
		rules.SourceNames[step.Source] = name
	}
	return rules
}

// withNewer is inShort, with the value that is called newer.
func withNewer(rules lens.Rules, j *lens.Judgement) string {
	if j.Newer == nil {
		return inShort(rules, j)
	}
	return inShort(rules, j) + "; newer " + rules.Words(*j.Newer)
}

const timeless = `"decay":"none"`

func TestTiesAndSpellings(t *testing.T) {
	const near = timeless + `,"type":"number","tolerance":"1%"`
	for name, c := range map[string]struct{ description, placed, unplaced, claims, want string }{
		"the position":                   {timeless, "b a", "", "a 1d: x|b 9d: y", "y or x, tied"},
		"the name":                       {timeless, "", "a b", "a 9d: y|b 1d: x", "y or x, tied"},
		"a position before none":         {timeless, "b", "a", "a 1d: x|b 9d: y", "y or x, tied"},
		"the first source of a value":    {timeless, "a b c d", "", "a 9d: y|b: x|c: x|d 9d: y", "y or x, tied"},
		"nearly the same support":        {timeless, "b a", "", "a sure=0.8: x|b sure=0.795: y", "y or x, tied"},
		"more support":                   {timeless, "a b c", "", "a: x|b 9d: y|c 9d: y", "y, disputed; against x"},
		"separate claims":                {timeless, "", "", "a 9d: x|b 1d: y", "y or x, tied; newer y"},
		"separate claims of one date":    {timeless, "", "", "a 1d: y|b 1d: x", "x or y, tied"},
		"nearly equal separate claims":   {timeless, "", "", "a 9d sure=0.8: x|b 1d sure=0.795: y", "y or x, tied; newer y"},
		"an edition and a newer claim":   {timeless, "a", "", "a 9d: x|b 5d: y", "y or x, tied; newer y"},
		"an edition and an older claim":  {timeless, "a", "", "a 5d: y|b 9d: x", "y or x, tied; newer y"},
		"never a renewal":                {`"decay":"class"`, "a", "", "a Regulatory 9d: x|b Regulatory 5d: y", "y or x, tied; newer y"},
		"another signer on the source":   {timeless, "a b", "", "a 9d by=ben: x|b 5d: y", "y or x, tied; newer y"},
		"a weak claim beside the tie":    {timeless, "b a", "", "a 2d: x|b 9d: y|c Anecdotal 1d: z", "y or x, tied; against z; newer z"},
		"a denial that is newer":         {timeless, "", "", "a 9d: x|b 1d: not x", "x or not x, tied; newer not x"},
		"the values of a list":           {timeless + "," + many, "b a", "", "a 1d: v|b 9d: x|b 5d: y", "x, y, v, single_source"},
		"a spelling":                     {timeless, "b a c", "", "a: KYIV|b 9d: kyiv|c: KYIV", "kyiv, confirmed"},
		"a spelling of separate claims":  {timeless, "a", "", "a 9d: KYIV|b 5d: Kyiv", "Kyiv, confirmed"},
		"a spelling beside a rival":      {timeless, "b a", "", "a 1d: KYIV|b 9d: kyiv|c 10d: Lviv", "kyiv, disputed; against Lviv"},
		"the spelling of a denial":       {timeless, "b a", "", "a 1d: not FLU|b 9d: not flu", "not flu, confirmed"},
		"a conversion":                   {timeless, "b a", "", "a 1d: 8848 m|b 9d: 29,029 ft", "29,029 ft, confirmed"},
		"a near number":                  {near, "b a", "", "a 1d: 1000|b 9d: 1004", "1004, confirmed"},
		"a near number beside a rival":   {near, "b a", "", "a 1d: 1000|b 9d: 1004|c 10d: 7", "1004, disputed; against 7"},
		"a near number of more support":  {near, "b a c", "", "a: 1000|b: 1004|c: 1000", "1000, confirmed"},
		"a near number that is separate": {near, "a", "", "a 9d: 1000|b 5d: 1004", "1004, confirmed"},
	} {
		rules := inJob(described(t, c.description), c.placed, c.unplaced)
		for way, in := range inBothWays(story(t, c.claims), rules) {
			if got := withNewer(rules, resolve(t, "skeptic", in).Judgement); got != c.want {
				t.Errorf("%s, %s: got %q, want %q", name, way, got, c.want)
			}
		}
	}
}

func TestTheExplanationNamesWhatBrokeATie(t *testing.T) {
	for _, c := range []struct{ lens, placed, claims, want string }{
		{"skeptic", "b a", "a 1d: x|b 9d: y", "y by position"},
		{"layered", "b a", "a 1d: x|b 9d: y", "y by position"},
		{"skeptic", "a", "a 9d: x|b 1d: y", "y by newest"},
		{"skeptic", "a", "a: y + x", "x by canonical_bytes"},
		{"recency", "a b", "a 1d: x|b 1d: y", "x by position"},
		{"recency", "a", "a 1d: x|b 1d: y", "y by log_index"},
		{"recency", "a b", "a 9d: x|b 1d: y", "y by "},
	} {
		r := judged(t, c.lens, story(t, c.claims), inJob(described(t, timeless), c.placed, ""))
		if got := fmt.Sprint(r.Winner.Object, " by ", r.Explanation.TieBreak); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestRulesOf03BreakTiesByRenewals(t *testing.T) {
	rules := inJob(described(t, timeless), "a", "")
	rules.Version = lens.RulesV3
	if got := withNewer(rules, judged(t, "skeptic", story(t, "a 9d: y|b 5d: x"), rules).Judgement); got != "y or x, tied" {
		t.Error(got)
	}
}

func TestEditionsRenewOnlyWhereTimeCounts(t *testing.T) {
	for description, want := range map[string]string{"": "x 9d", timeless: "x 9d", `"decay":"class"`: "x 0d", `"decay":"30d"`: "x 0d", changes: "x 0d"} {
		for way, in := range inBothWays(story(t, "a 9d: x"), inJob(described(t, description), "a", "")) {
			if got := ages(in); got != want {
				t.Errorf("%s, %s: got %s, want %s", description, way, got, want)
			}
		}
	}
}

// underOtherNames is story, but a line that begins with "2 " has another subject, and one with "3 " another predicate.
func underOtherNames(t *testing.T, text string) (claims []*assertion.Claim) {
	for n, line := range strings.Split(text, "|") {
		for _, c := range told(t, strings.TrimLeft(line, "23 ")) {
			c.Commit.Index = uint64(n + 1)
			switch line[0] {
			case '2':
				c.Subject = "Ozempic"
			case '3':
				c.Predicate = "nausea"
			}
			c.Hash, claims = c.ContentHash(), append(claims, c)
		}
	}
	return claims
}

func TestRowsOfOneFileUnderTwoNamesAreRivals(t *testing.T) {
	for name, c := range map[string]struct {
		description, placed, claims, want string
		keepsDates                        bool
	}{
		"two subjects":                  {timeless, "", "a 2d: y|2 a 2d: x", "x or y, tied", false},
		"two predicates":                {timeless, "", "a 2d: x|3 a 2d: y", "x or y, tied", false},
		"one name":                      {timeless, "", "a 2d: x|a 2d: y", "y, single_source; previously x", false},
		"hearsay":                       {timeless, "", "a Anecdotal: x|2 a Anecdotal: y", "y, single_source; previously x", false},
		"a later correction":            {timeless, "", "a 2d: x|2 a 1d: y", "y, single_source; previously x", false},
		"a correction of both":          {timeless, "", "a 2d: x|2 a 2d: y|a 1d: z", "z, single_source; previously y, x", false},
		"a row that an edition changed": {timeless, "a", "a 9d: w|2 a 9d: x|a 1d: y", "x or y, tied; previously w", false},
		"rows with their own dates":     {timeless, "a", "a 9d: x|2 a 1d: y", "y, single_source; previously x", true},
		"a fact that changes":           {timeless + "," + changes, "a", "a 9d: w|2 a 9d: x|a 1d: y", "x or y, tied; previously w", false},
		"rows that agree":               {timeless, "a", "a 9d: x|2 a 1d: x", "x, single_source", false},
		"a denial":                      {timeless, "a", "a 9d: x|2 a 1d: not x", "x or not x, tied", false},
		"they form no list":             {timeless, "a b", "a 9d: x|2 a 1d: y|b Anecdotal: v + w", "x or y, tied; against v, w", false},
	} {
		rules := inJob(described(t, c.description), c.placed, "")
		for _, edition := range rules.Editions {
			edition.Entry.KeepsDates = c.keepsDates
		}
		for way, in := range inBothWays(underOtherNames(t, c.claims), rules) {
			if got := withNewer(rules, resolve(t, "skeptic", in).Judgement); got != c.want {
				t.Errorf("%s, %s: got %q, want %q", name, way, got, c.want)
			}
		}
	}
	old := lens.Rules{Version: lens.RulesV3}
	if got := inShort(old, judged(t, "skeptic", underOtherNames(t, "a 2d: x|2 a 2d: y"), old).Judgement); got != "y, single_source; previously x" {
		t.Errorf("by the rules of 0.3: %s", got)
	}
}

// The same rows get other dates and another order in the log, and are counted in both ways.
func TestAnswersOfEditionsDependOnNeitherDatesNorOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 8))
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	for range 400 {
		var rows []string
		for _, who := range []string{"a", "b", "c", "d", "e", "2 a", "3 d"} {
			if random.IntN(3) > 0 {
				rows = append(rows, who+" %dd "+pick("Expert", "Expert", "Expert", "Clinical")+" sure="+pick("0.8", "0.8", "0.8", "0.797")+": "+
					pick("x", "X", "y", "Y", "x + y", "Y + z", "not x", "not X", "100", "101", "102", "42 days", "6 weeks", "unknown"))
			}
		}
		rules := inJob(described(t, timeless+pick("", "", ","+many, `,"type":"number","tolerance":"1"`)), "c a e", "b d")
		name, want := pick("skeptic", "consensus", "confidence", "authority", "layered"), ""
		for i := 0; i < 3 && len(rows) > 0; i++ {
			var lines []string
			for _, row := range random.Perm(len(rows)) {
				lines = append(lines, fmt.Sprintf(rows[row], random.IntN(4)))
			}
			for way, in := range inBothWays(underOtherNames(t, strings.Join(lines, "|")), rules) {
				j := resolve(t, name, in).Judgement
				got := withNewer(rules, j) + ". " + j.Reason
				for _, v := range j.Shown {
					for _, c := range in.Behind(v, 2) {
						got += fmt.Sprint(" ", rules.SourceNames[c.SourceHash], ":", c.Object)
					}
				}
				if want == "" {
					want = got
				} else if got != want {
					t.Fatalf("%s, %s, %+v, %q:\ngot  %s\nwant %s", name, way, rules.Description, lines, got, want)
				}
			}
		}
	}
}

func TestGoroutinesThatShareAnInputBreakItsTieAlike(t *testing.T) {
	rules := inJob(described(t, timeless), "f e d c b a", "")
	claims := story(t, "a: u|b: v|c: w|d: x|e: y|f: z")
	skeptic, err := lens.Parse("skeptic")
	if err != nil {
		t.Fatal(err)
	}
	for range 50 {
		var readers sync.WaitGroup
		in := weigh(claims, rules)
		for range 4 {
			readers.Go(func() {
				if r, err := skeptic.Resolve(in); err != nil || r.Winner.Object != assertion.Text("z") {
					t.Errorf("got %+v: %v", r, err)
				}
			})
		}
		readers.Wait()
	}
}
