package pages

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func (s *site) stateAll(author string, drafts []*client.ClaimBuilder) (hashes []assertion.Hash) {
	s.t.Helper()
	var claims []*assertion.Assertion
	for _, d := range drafts {
		claim, err := d.Sign(claimtest.Key(author))
		s.must(nil, err)
		claims, hashes = append(claims, claim), append(hashes, claim.ContentHash())
	}
	s.must(s.api.AssertBatch(s.t.Context(), claims))
	return hashes
}

// subjects are those of the table's rows.
func (p *page) subjects() (names []string) {
	for _, th := range elements(p.in("table").root, "th") {
		if attribute(th, "scope") == "row" {
			names = append(names, text(th))
		}
	}
	return names
}

func (p *page) file() [][]string {
	p.b.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(p.click("Download CSV").status(http.StatusOK).raw, "\ufeff"))).ReadAll()
	p.b.must(nil, err)
	return rows
}

func TestEveryViewOfTheTableIsAlsoAFile(t *testing.T) {
	s := start(t, 1)
	var drafts []*client.ClaimBuilder
	for i := range 60 {
		lake := fmt.Sprintf("lake:%02d", i)
		drafts = append(drafts, draft(lake, "depth", assertion.Number(float64(100-i)), "The atlas"))
		if i%20 == 0 {
			drafts = append(drafts, draft(lake, "area", assertion.Number(5), "The atlas"), draft(lake, "depth", assertion.Number(1), "A blog").Confidence(0.5))
		}
	}
	s.stateAll("ada", append(drafts, draft("pond", "area", assertion.Number(2), "The diary")))
	b := s.signIn(rootKey)
	b.counted("/").shows("3 open disputes").in("figures").shows("61 subjects", "2 predicates", "64 answers", "3 sources")

	first := b.open("/console/table").shows("61 subjects in 2 columns", "Rows 1 to 50 of 61").hasCells("100, Disputed")
	first.evidence("*100").shows("Against 1 A blog")
	if got := first.click("Next page").shows("Rows 51 to 61 of 61").lacks("Next page").subjects(); got[10] != "pond" {
		t.Errorf("the second page has %q", got)
	}
	if file := first.file(); len(file) != 62 || fmt.Sprint(file[:2]) != "[[subject depth depth.verdict depth.rivals area area.verdict area.rivals] [lake:00 100 disputed 1 5 single_source ]]" {
		t.Errorf("%d lines, beginning with %q", len(file), file[:2])
	}
	for view, want := range map[string]string{
		"show=area&sort=area":                                    "pond lake:00 lake:20 lake:40",
		"column=depth&op=%3C&value=44&sort=depth":                "lake:59 lake:58 lake:57",
		"column=area&op=any&value=&column=depth&op=%3E&value=70": "lake:00 lake:20",
		"entity=pond%0D%0Alake:07&entity=lake:07":                "lake:07 pond",
		"entity=po*&entity=lake:4*&show=area":                    "lake:40 lake:41 lake:42 lake:43 lake:44 lake:45 lake:46 lake:47 lake:48 lake:49 pond",
		"find=KE:2&show=area&column=area&op=any&value=":          "lake:20",
		"column=depth&op=missing&value=":                         "pond",
		"column=depth&op=in&value=41,+43":                        "lake:57 lake:59",
		"entity=*on*":                                            "pond",
		"find=4&verdict=open&entity=lake*":                       "lake:40",
		"verdict=open&sort=depth":                                "lake:40 lake:20 lake:00",
		"verdict=single_source&verdict_on=area&entity=lake*":     "lake:00 lake:20 lake:40",
	} {
		p := b.open("/console/table?" + view).status(http.StatusOK)
		var inFile []string
		for _, row := range p.file()[1:] {
			inFile = append(inFile, row[0])
		}
		if got := p.subjects(); strings.Join(got, " ") != want || !slices.Equal(got, inFile) {
			t.Errorf("%s: the page has %q and the file %q, want %s", view, got, inFile, want)
		}
	}
	b.open("/console/table?entity=Pond&entity=lake:01").shows("1 subject", `"Pond" has no answer in any column; a similar name is "pond"`)
	b.open("/console/table?entity=LAKE:01&entity=lake:01&entity=po*").shows("2 subjects", `"LAKE:01" has no answer in any column`) // ids are exact
	b.open("/console/table?entity=ond").click("Find the names that contain it").shows("1 subject in 1 column, with “ond” in the name")
	b.open("/console/table?page=9").click("Go to its last page").shows("Rows 51 to 61")
	for view, problem := range map[string]string{
		"column=depth&op=%3C&value=deep": "not a number", "column=depth&op=%3D&value=": "needs a value", "column=&op=%3D&value=7": "Choose a column",
		"column=depth": "needs a column, an op and a value", "page=0": "must be a number", "verdict=maybe": "is no verdict",
	} {
		b.open("/console/table?"+view).status(http.StatusBadRequest).shows(problem, "Apply")
	}

	scoped := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "lake:2"}).Secret)
	scoped.counted("/").shows("10 subjects", "11 answers", "2 sources", "1 open dispute", "lake:20 · depth")
	scoped.crawl("/", 2, func(p *page) { p.status(http.StatusOK).lacks("pond", "lake:0", "The diary") })
	scoped.open("/console/table?entity=lake:21&entity=pond").status(http.StatusForbidden).shows("restricted")
}

func TestAWideTableSaysWhatItLeavesOut(t *testing.T) {
	s := start(t, 1)
	var drafts []*client.ClaimBuilder
	for i := range 43 {
		drafts = append(drafts, draft("lake", fmt.Sprint("year", i), assertion.Number(1), "The atlas"))
	}
	s.stateAll("ada", drafts)
	p := s.signIn(rootKey).open("/console/table").shows("1 subject in 40 columns", "no room for 3 further columns")
	if shown, all := len(p.file()[0]), strings.Count(p.click("download all").raw, ".verdict"); shown != 121 || all != 43 {
		t.Errorf("the file of the view has %d columns, and the whole one %d predicates", shown, all)
	}
}

func TestASourceListsWhatItsEditionsChanged(t *testing.T) {
	s := start(t, 1)
	source := client.SourceHash("The atlas")
	step := func(file string, one assertion.ImportStep) assertion.Hash {
		one.Import, one.Source, one.File = client.SourceHash(file), source, file
		one.Sign(claimtest.Key("ada"))
		s.must(s.api.RecordImport(t.Context(), []assertion.ImportStep{one}, false))
		return one.Hash()
	}
	depth := func(lake string, metres float64, at uint64) *client.ClaimBuilder {
		return draft(lake, "depth", assertion.Number(metres), "The atlas").At(at)
	}
	old := s.stateAll("ada", []*client.ClaimBuilder{depth("Ness", 230, year2020), depth("Morar", 310, year2020), depth("Tay", 150, year2020)})
	step("2020.csv", assertion.ImportStep{Action: assertion.ImportAdded, Hashes: old, Timestamp: year2020, Last: true})
	step("2022.csv", assertion.ImportStep{Action: assertion.ImportAdded, Hashes: s.stateAll("ada", []*client.ClaimBuilder{depth("Ness", 227, year2022)}), Timestamp: year2022})
	gone := step("2022.csv", assertion.ImportStep{Action: assertion.ImportGone, Hashes: old[:2], Timestamp: year2022})
	step("2022.csv", assertion.ImportStep{Action: assertion.ImportEdition, Hashes: []assertion.Hash{gone}, Timestamp: year2022, Changed: 1, Removed: 1, Last: true})

	b := s.signIn(rootKey)
	b.open("/console/imports").click("2022.csv").shows("0 added 1 changed 1 retracted", "added 1 claim and retracted 2")
	b.counted("/").in("imports").shows("2022.csv Edition of 1 Jan 2022: 0 values added, 1 changed, 1 retracted", "2020.csv")
	p := b.counted("/console/sources").shows("2 subjects").in("unranked").shows("too few to judge").lacks("%").click("The atlas")
	p.in("editions").shows("2022 2022.csv 0 values added, 1 changed, 1 retracted", "2020.csv 3 claims added").click("Show the claims").in("changes").
		shows("1 claim added", "Ness · depth 227", "2 claims retracted", "Morar · depth 310", "Ness · depth 230").lacks("Tay")
	scoped := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "Ness"}).Secret)
	scoped.counted("/console/source/"+source.String()).shows("1 subject", "Its latest edition is of").lacks("2022.csv", "Morar", "Tay")
}

func TestTheExampleTableIsLoadedOnceAndCanBeUndone(t *testing.T) {
	s := start(t, 1)
	for _, key := range []v1.KeyRequest{{Role: assertion.RoleReadOnly}, {Role: assertion.RoleWrite, SubjectPrefix: "mine"}} {
		b := s.signIn(s.key(key).Secret)
		b.counted("/").lacks("Load the example table")
		b.send(http.MethodPost, "/console/demo", "").status(http.StatusForbidden)
	}
	b := s.signIn(rootKey)
	empty := b.counted("/")
	table := empty.press("Load the example table").shows("is loaded", "12 subjects in 5 columns").hasCells("48210, Confirmed", "1214 or 1241, Tied").lacks("1,214")
	if cells := len(table.cells()); cells != 60 || strings.Count(table.raw, `<td class="number">`) != 48 {
		t.Errorf("%d of 60 cells have an answer, or the numbers are not aligned", cells)
	}
	if file := fmt.Sprint(table.file()); !strings.Contains(file, " 1214 tied 1241]") && !strings.Contains(file, " 1241 tied 1214]") {
		t.Errorf("a tied cell lacks its rival: %s", file)
	}
	b.open("/console/memory").shows("Nothing here yet")
	loaded := text(b.counted("/").shows("Example table", "Alderwick").lacks("memories").in("figures").root)
	empty.press("Load the example table").shows("is loaded")

	imports, err := s.api.Imports(t.Context(), nil, "", 0)
	s.must(nil, err)
	if len(imports.Imports) != 1 || imports.Imports[0].State != v1.ImportComplete {
		t.Fatalf("the imports are %+v", imports.Imports)
	}
	var undo []assertion.ImportStep
	for step, err := range s.api.ImportSteps(t.Context(), imports.Imports[0].ID) {
		s.must(nil, err)
		one := assertion.ImportStep{Import: step.Import, Source: step.Source, Action: assertion.ImportUndo, Hashes: []assertion.Hash{step.Hash}, Timestamp: step.Timestamp}
		one.Sign(claimtest.Key("admin"))
		undo = append(undo, one)
	}
	s.must(s.api.RecordImport(t.Context(), undo, true))
	b.counted("/").shows("no answers yet").press("Load the example table").shows("is loaded")
	b.counted("/").shows(loaded)
}

func TestATableFollowsAReference(t *testing.T) {
	s := start(t, 1)
	s.must(s.api.ChangePredicate(t.Context(), "advisory", map[string]any{"type": "entity"}))
	s.must(s.api.ChangePredicate(t.Context(), "severity", map[string]any{"allow": []string{"LOW", "MEDIUM", "HIGH"}, "ordered": true}))
	s.stateAll("ada", []*client.ClaimBuilder{
		draft("ADV-1", "severity", assertion.Text("HIGH"), "The vendor"), draft("ADV-2", "severity", assertion.Text("LOW"), "The vendor"),
		draft("shop", "advisory", assertion.Reference("ADV-1"), "A scanner"), draft("blog", "advisory", assertion.Reference("ADV-2"), "A scanner"),
	})

	b := s.signIn(rootKey)
	const view = "/console/table?show=advisory.severity&column=advisory.severity&op=%3E&value=LOW"
	table := b.open(view).shows("1 subject in 1 column")
	table.evidence("HIGH").shows("The vendor")
	if got := fmt.Sprint(table.subjects(), table.file()[1]); got != "[shop] [shop HIGH single_source ]" {
		t.Errorf("the table and its file have %s", got)
	}

	b.open(view + "&column=severty&op=missing&value=").status(http.StatusBadRequest).shows("Accept a column that looks misspelt")
	b.open(view+"&column=severty&op=missing&value=&strict=false").shows("1 subject in 1 column", "has neither claims nor a schema")
}
