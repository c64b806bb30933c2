package match_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/tests/testkit/matchtest"
)

// input reads rows such as "a1|Paris|48.85". The first letter of an id is its source, and the source x has duplicates.
// What follows "=" must be equal.
func input(columns string, rows ...string) match.Input {
	in := match.Input{Columns: strings.Split(columns, "|"), Duplicates: map[string]bool{"x": true}}
	for _, row := range rows {
		row, equal, _ := strings.Cut(row, "=")
		cells := strings.Split(row, "|")
		in.Records = append(in.Records, match.Record{Source: row[:1], ID: cells[0], Values: cells[1:], Equal: []string{equal}})
	}
	return in
}

func run(t *testing.T, in match.Input) match.Result {
	t.Helper()
	result, err := match.Match(t.Context(), in)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// outcome writes groups as "a1+b1" and doubts as "a2?b2".
func outcome(in match.Input, result match.Result) string {
	var parts []string
	add := func(records []int, sign string) {
		var ids []string
		for _, i := range records {
			ids = append(ids, in.Records[i].ID)
		}
		slices.Sort(ids)
		parts = append(parts, strings.Join(ids, sign))
	}
	for _, group := range result.Groups {
		add(group, "+")
	}
	for _, d := range result.Doubts {
		add(d.Pair[:], "?")
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func TestSmallFiles(t *testing.T) {
	for name, c := range map[string]struct {
		in   match.Input
		want string
	}{
		"nothing":                          {input("name"), ""},
		"empty values":                     {input("name", "a1|", "b1|", "a2|N/A", "b2|n/a", "x1|", "x2|"), ""},
		"case, accents, entities":          {input("name", "a1|Saint-Étienne", "b1|SAINT ETIENNE", "a2|Gie&#223;en", "b2|Giessen"), "a1+b1 a2+b2"},
		"typing errors":                    {input("name", "a1|Jonathan Smith", "b1|Jonathon Smith", "a2|Maria Garcia", "b2|Garcia, Maira", "a3|Li Wei", "b3|Tom Baker"), "a1+b1 a2+b2"},
		"legal forms":                      {input("name", "a1|Acme Corporation", "b1|ACME Corp.", "a2|Globex Limited", "b2|Globex Ltd", "a3|Initech Inc", "b3|Hooli Inc"), "a1+b1 a2+b2"},
		"model numbers":                    {input("name", "a1|Sony turntable PS-LX350", "b1|Sony PSLX350 turntable", "a2|Canon camera A590", "b2|Canon camera A570"), "a1+b1"},
		"other scripts":                    {input("name", "a1|Нижний Новгород", "b1|НИЖНИЙ НОВГОРОД г.", "a2|北京大学", "b2|北京大学（本部）", "a3|दिल्ली", "b3|दाल"), "a1+b1 a2+b2"},
		"namesakes far apart":              {input("name|lat|lon", "a1|Paris|48.85|2.35", "b1|Paris|33.66|-95.55", "b2|Paris (France)|48.86|2.34", "a2|Perth|56.4|-3.4", "b3|Perth|-31.9|115.8"), "a1+b2"},
		"coordinates in one cell":          {input("name|place", "a1|Paris|[2.35, 48.85]", "b1|Paris|[-95.55, 33.66]", "b2|Paris|[2.34, 48.86]"), "a1+b2"},
		"only coordinates":                 {input("Latitude|Longitude", "a1|48.851|2.351", "b1|48.852|2.352", "a2|10.5|10.5", "b2|-10.5|10.5"), "a1+b1"},
		"0, 0 is no place":                 {input("name|lat|lon", "a1|Lyon|45.76|4.83", "b1|Lyon|0|0"), "a1+b1"},
		"across the date line":             {input("name|lat|lon", "a1|Taveuni|-16.8|179.99", "b1|Taveuni|-16.8|-179.99"), "a1+b1"},
		"years":                            {input("title|year", "a1|Dune|1984", "b1|Dune|2021", "b2|Dune|1984", "a2|Solaris|1972", "b3|Solaris|2002"), "a1+b2 a2?b3"},
		"dates":                            {input("name|born", "a1|Ann Lee|1980-03-25", "b1|Ann Lee|25/03/1980", "b2|Ann Lee|2 May 1951"), "a1+b1"},
		"quantities":                       {input("name|population", "a1|Springfield|114,000", "b1|Springfield|900", "b2|Springfield|113500"), "a1+b2"},
		"a tie":                            {input("name", "a1|John Smith", "b1|John Smith", "b2|John Smith"), "a1?b1 a1?b2"},
		"a vague name":                     {input("name", "a1|Elkton Museum", "b1|Elkton Toy Museum", "b2|Elkton Natural History Museum"), "a1?b1 a1?b2"},
		"a vague name, and a third source": {input("name", "a1|Elkton Museum", "b1|Elkton Toy Museum", "b2|Elkton Natural History Museum", "c1|Elkton Toy Museum"), "a1?b2 a1?c1 b1+c1"},
		"a vague name with a place":        {input("name|lat|lon", "a1|Elkton Museum|40.1|-80.1", "b1|Elkton Toy Museum|40.1|-80.1", "b2|Elkton Glass Museum|40.2|-80.2"), "a1+b1"},
		"a full name":                      {input("name", "a1|Elkton Museum", "b1|Elkton Museum", "b2|Elkton Toy Museum"), "a1+b1"},
		"twins on both sides":              {input("name", "a1|John Smith", "a2|John Smith", "b1|John Smith", "b2|John Smith"), "a1?b1 a1?b2 a2?b1"},
		"duplicates":                       {input("name", "a1|John Smith", "x1|John Smith", "x2|John Smith", "x3|Smith, John", "x4|Ann Lee"), "a1+x1+x2+x3"},
		"must be equal":                    {input("name", "a1|Paris=FR", "b1|Paris=US", "b2|Paris= fr", "a2|Rome=IT", "b3|Rome="), "a1+b2 a2+b3"},
	} {
		if got := outcome(c.in, run(t, c.in)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDoubtsThatDoNotFitAreCounted(t *testing.T) {
	got := run(t, input("name", "a1|Ann Lee", "b1|Ann Lee", "b2|Ann Lee", "a2|Tom Cox", "b3|Tom Cox", "b4|Tom Cox"))
	if len(got.Doubts) != 3 || got.MoreDoubts != 1 {
		t.Errorf("%d doubts and %d more, want 3 and 1", len(got.Doubts), got.MoreDoubts)
	}
}

func TestADoubtPartsNoGroupHoweverManyThereAre(t *testing.T) {
	var rows []string
	for i, name := range []string{"Ann Lee", "Tom Cox", "Eva Roy", "Max Ott", "Kim Day"} {
		rows = append(rows, fmt.Sprintf("a%d|%s", i, name), fmt.Sprintf("b%d|%s", i, name), fmt.Sprintf("b%dtwin|%s", i, name))
	}
	in := input("name", rows...)
	for i := 0; i < len(rows); i += 3 {
		in.Records[i].Was, in.Records[i+2].Was = rows[i], rows[i]
	}
	result := run(t, in)
	if got := outcome(in, result); got != "a0+b0twin a1+b1twin a2+b2twin a3+b3twin a4+b4twin" || result.MoreDoubts > 0 {
		t.Errorf("got %q, and %d more doubts", got, result.MoreDoubts)
	}
}

func TestOnlyAClearlyBetterPartnerPartsAGroup(t *testing.T) {
	for partner, want := range map[string]string{"Elkton Glass Museum|40.19|-80.1": "a1+b1", "Elkton Folk Museum|40.12|-80.1": "a1+b2"} {
		in := input("name|lat|lon", "a1|Elkton Glass Museum|40.12|-80.1", "b1|"+partner, "b2|Elkton Glass Museum|40.12|-80.1")
		in.Records[0].Was, in.Records[1].Was, in.Records[2].Was = "one", "one", "other"
		if got := outcome(in, run(t, in)); got != want {
			t.Errorf("%s: got %q, want %q", partner, got, want)
		}
	}
}

func TestADoubtSaysWhy(t *testing.T) {
	in := input("name|kind|lat|lon", "a1|Lyon||45.76|4.83", "b1|Lyon|city|45.77|4.83", "b2|Lyon|town|45.77|4.83")
	got := run(t, in).Doubts[0].Reason
	if want := "% alike: name is the same, kind is missing, the places are 1.1 km apart. Another record fits one of them just as well."; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end in %q", got, want)
	}
}

func TestAnswersAndEarlierGroups(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*match.Input)
		want   string
	}{
		"none":                     {func(*match.Input) {}, "a1+b1+c1"},
		"no chain overrides":       {func(in *match.Input) { in.Different = []match.Pair{{0, 2}} }, "a1+b1"},
		"an answer parts a group":  {func(in *match.Input) { in.Groups, in.Different = [][]int{{0, 1, 2}}, []match.Pair{{2, 1}} }, "a1+b1"},
		"same joins unlike things": {func(in *match.Input) { in.Same = []match.Pair{{3, 0}} }, "a1+b2 b1+c1"},
		"a group stays":            {func(in *match.Input) { in.Groups = [][]int{{1, 3}} }, "a1+c1 a1?b1 b1+b2"},
		"a limit":                  {func(in *match.Input) { in.MaxGroup = 2 }, "a1+b1"},
		"unchanged records": {func(in *match.Input) {
			in.Records = in.Records[:2]
			in.Records[0].Unchanged, in.Records[1].Unchanged = true, true
		}, "a1?b1"},
		"one is new": {func(in *match.Input) { in.Records = in.Records[:2]; in.Records[0].Unchanged = true }, "a1+b1"},
		"no columns": {func(in *match.Input) { in.Columns, in.Groups, in.Same = nil, [][]int{{0, 1}}, []match.Pair{{1, 3}} }, "a1+b1+b2"},
	} {
		in := input("name", "a1|Acme Tools", "b1|Acme Tools", "c1|Acme Tools Ltd", "b2|Globex")
		c.change(&in)
		if got := outcome(in, run(t, in)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	in := input("name", "a1|p", "b1|q", "c1|r")
	in.Same, in.Different = []match.Pair{{0, 1}, {1, 2}}, []match.Pair{{0, 2}}
	if got := run(t, in).Refused; !slices.Equal(got, in.Same[1:]) {
		t.Errorf("refused %v, want the later answer", got)
	}
}

func TestNoGroupBreaksARule(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		var rows []string
		for i := range rapid.IntRange(2, 14).Draw(r, "records") {
			one := func(of ...string) string { return rapid.SampledFrom(of).Draw(r, "") }
			rows = append(rows, fmt.Sprintf("%s%d|%s|%s|%s=%s", one("a", "b", "c", "x"), i, one("Acme", "Acme Ltd", "acme", "", "\xff", "語"), one("1.5", "", "1e99", "NaN"), one("2.5", "-0"), one("", "", "p", "q")))
		}
		in := input("name|lat|lon", rows...)
		for range 3 {
			record := rapid.IntRange(0, len(rows)-1)
			in.Different = append(in.Different, match.Pair{record.Draw(r, "a"), record.Draw(r, "b")})
		}
		for _, group := range run(t, in).Groups {
			for _, i := range group {
				for _, j := range group {
					a, b := in.Records[i], in.Records[j]
					if i != j && (slices.Contains(in.Different, match.Pair{i, j}) || a.Source == b.Source && a.Source != "x" || a.Equal[0]+b.Equal[0] == "pq") {
						r.Fatalf("%v and %v are joined", a, b)
					}
				}
			}
		}
	})
}

func TestMadeUpSources(t *testing.T) {
	for _, kind := range matchtest.Kinds() {
		for name, c := range map[string]struct {
			set   matchtest.Set
			least float64
		}{
			"most have a partner": {kind.Sources(200, 0.9, 7), 0.98},
			"few have a partner":  {kind.Sources(300, 0.1, 7), 0.85},
			"ten rows":            {kind.Sources(10, 0.5, 7), 0.85},
			"duplicates":          {kind.Duplicated(200, 0.2, 7), 0.93},
		} {
			result := run(t, c.set.Input)
			if grade := c.set.Grade(result.Groups); grade.F1() < c.least || len(result.Doubts) > max(len(c.set.Records)/10, 3) {
				t.Errorf("%s, %s: %+v with %d doubts, want an F1 of %v", kind.Name, name, grade, len(result.Doubts), c.least)
			}
		}
		// Made-up strangers can have the very same name.
		if groups := run(t, kind.Sources(200, 0, 7).Input).Groups; len(groups) > 2 {
			t.Errorf("%s: %d pairs of strangers are joined", kind.Name, len(groups))
		}
	}
}

func TestTheThresholdFollowsTheShareOfPartners(t *testing.T) {
	for share, want := range map[float64]bool{1: true, 0: false} {
		in := matchtest.Companies().Sources(400, share, 3).Input
		in.Records = append(in.Records, input("name", "a1|Quixby Zulu Foods Limited", "b1|Quixby Yankee Foods Limited").Records...)
		if got := outcome(in, run(t, in)); strings.Contains(got, "a1+b1") != want {
			t.Errorf("where a share of %v has a partner, the weak pair is joined: %v", share, !want)
		}
	}
}

func TestOrderAndIDsMakeNoDifference(t *testing.T) {
	in := matchtest.Companies().Sources(300, 0.3, 1).Input
	want := outcome(in, run(t, in))
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(in.Records), func(i, j int) { in.Records[i], in.Records[j] = in.Records[j], in.Records[i] })
	renamed := in
	renamed.Records = slices.Clone(in.Records)
	for i := range renamed.Records {
		renamed.Records[i].ID = fmt.Sprint(i)
	}
	if got := outcome(in, run(t, renamed)); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestThousandsOfEqualRecordsCostNoMoreEach(t *testing.T) {
	allocated := func(n int) float64 {
		var rows []string
		for i := range n {
			rows = append(rows, fmt.Sprintf("a%d|Acme", i), fmt.Sprintf("b%d|Acme", i), fmt.Sprintf("c%d|", i), fmt.Sprintf("x%d|Globex", i))
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		result := run(t, input("name", rows...))
		runtime.ReadMemStats(&after)
		if len(result.Groups) != 1 || len(result.Groups[0]) != n || len(result.Doubts) > 0 || result.Ambiguous < n/2 {
			t.Errorf("%d groups, %d doubts and %d ambiguous records, want only the duplicates joined", len(result.Groups), len(result.Doubts), result.Ambiguous)
		}
		return float64(after.TotalAlloc - before.TotalAlloc)
	}
	if growth := allocated(2000) / allocated(200); growth > 15 {
		t.Errorf("ten times the records take %.1f times the memory", growth)
	}
}

func TestFollow(t *testing.T) {
	before := [][]string{{"Mnuich", "Germany"}, {"Lyon", "France"}, {"Lyon", "France"}, {"Graz", "Austria"}, {"Bonn", "Germany"}}
	after := [][]string{{"Lyon", "France"}, {"Porto", "Portugal"}, {"Munich", "Germany"}, {"Lyon", "France"}, {"Lyon", "France"}, {"Ulm", "Germany"}}
	got, err := match.Follow(t.Context(), []string{"name", "country"}, []string{"name"}, before, after)
	if want := []int{1, -1, 0, 2, -1, -1}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	for _, typo := range [][2]string{{"Berlni", "Berlin"}, {"Lodnon", "London"}, {"Pariss", "Paris"}, {"Rme", "Rome"}} {
		got, err := match.Follow(t.Context(), []string{"name", "size"}, []string{"name"}, [][]string{{"Oslo", "7"}, {typo[0], "30"}, {"Bern", "1"}}, [][]string{{"Oslo", "7"}, {typo[1], "30"}, {"Bern", "1"}})
		if err != nil || got[1] != 1 {
			t.Errorf("%v: got %v, %v", typo, got, err)
		}
	}
}

func TestAUniqueNameIsFollowedUnlessItIsFarAway(t *testing.T) {
	columns := []string{"name", "lat", "lon", "curator"}
	before := [][]string{{"Elkton Glass Museum", "40.89", "-87.76", "Ann Lee Whitcombe"}, {"Elkton Museum", "40.89", "-87.77", "Tom Cox Abernathy"}, {"Paris", "48.85", "2.35", ""}}
	after := [][]string{{"Elkton Museum", "40.891", "-87.77", "Ann Lee Whitcombe"}, {"Elkton Glass Museum", "40.891", "-87.76", "Tom Cox Abernathy"}, {"Paris", "33.66", "-95.55", ""}}
	got, err := match.Follow(t.Context(), columns, columns[:3], before, after)
	if want := []int{1, 0, -1}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

func TestReplaced(t *testing.T) {
	before := [][]string{{"Elkton Toy Museum"}, {"Elkton Art Museum"}, {"Mnuich"}, {"Lyon"}, {""}, {"Graz"}}
	after := [][]string{{"Elkton Art Museum"}, {"Elkton Toy Museum"}, {"Mnuich City"}, {"Porto"}, {"Bonn"}, {"Graz"}, {"Ulm"}}
	replaced, moved, err := match.Replaced(t.Context(), []string{"name"}, before, after, len(before))
	if err != nil || !slices.Equal(replaced, []int{0, 1, 3}) || moved != 2 {
		t.Errorf("got %v, of which %d moved, and %v", replaced, moved, err)
	}
}

func TestMatchEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := match.Match(ctx, input("name", "a1|Acme")); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
