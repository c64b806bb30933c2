package pages

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// importPage is the import form as a browser has it. Each change gets a new preview, with only the controls that are shown.
type importPage struct {
	*page
	file string
	// constant are the fields outside the preview, as names and values.
	constant []string
}

func (b *browser) chooseFile(file string, constant ...string) *importPage {
	constant = append(constant, "modified", "1750000000")
	return &importPage{b.upload("/console/import", file, constant...), file, constant}
}

func (p *importPage) fields() url.Values {
	fields := fieldsOf(p.find("button", "Read the file"))
	for _, area := range elements(p.root, "textarea") {
		if area.FirstChild != nil {
			fields.Set(attribute(area, "name"), strings.ReplaceAll(area.FirstChild.Data, "\n", "\r\n"))
		}
	}
	for _, name := range []string{"file", "modified", "modified_before"} {
		fields.Del(name)
	}
	return fields
}

func (p *importPage) post(path string, fields url.Values) *page {
	pairs := slices.Clone(p.constant)
	for name, values := range fields {
		for _, value := range values {
			pairs = append(pairs, name, value)
		}
	}
	return p.b.upload(path, p.file, pairs...)
}

// set changes controls that are shown, given as names and values.
func (p *importPage) set(typed ...string) *importPage {
	p.b.t.Helper()
	fields := p.fields()
	for pair := range slices.Chunk(typed, 2) {
		if !fields.Has(pair[0]) {
			p.b.t.Fatalf("the form has no control %s: %.1500s", pair[0], text(p.root))
		}
		fields.Set(pair[0], pair[1])
	}

	p.page = p.post("/console/import", fields).status(http.StatusOK)
	return p
}

// toggle clicks the box with a label.
func (p *importPage) toggle(label string) *importPage {
	p.b.t.Helper()
	box := elements(p.find("label", label), "input")[0]
	if hasAttribute(box, "checked") {
		box.Attr = slices.DeleteFunc(box.Attr, func(a html.Attribute) bool { return a.Key == "checked" })
	} else {
		box.Attr = append(box.Attr, html.Attribute{Key: "checked"})
	}
	return p.set()
}

func (p *importPage) chooseAgain(file string) *importPage {
	p.b.t.Helper()
	p.file = file
	return p.set()
}

// keeps checks the values of controls that are shown, given as names and values.
func (p *importPage) keeps(want ...string) *importPage {
	p.b.t.Helper()
	fields := p.fields()
	for pair := range slices.Chunk(want, 2) {
		if got := fields.Get(pair[0]); got != pair[1] || !fields.Has(pair[0]) {
			p.b.t.Errorf("the form has %s=%q, want %q: %.1500s", pair[0], fields[pair[0]], pair[1], text(p.root))
		}
	}
	return p
}

// wouldSign checks how many claims the button gives the browser to sign.
func (p *importPage) wouldSign(claims int) *importPage {
	p.b.t.Helper()
	p.shows("Sign and import")
	toSign := preparedClaims(p.b.site, p.post("/console/import/prepare", p.fields()))
	if got := len(toSign.Sources[0].Hashes); got != claims {
		p.b.t.Errorf("%d claims are to be signed, want %d: %.1500s", got, claims, text(p.root))
	}
	return p
}

func TestTheNextFileIsReadAsBeforeWhateverItAsks(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b := s.signIn(rootKey)
	const may = "staff,salary,desk\nAl,100,A1\nBo,200,B2\nCy,300,C3\nDi,400,D4\n"
	keys := importFile(t, s, may, mapping.Mapping{Source: "payroll", SubjectColumn: "staff", ValueColumns: []string{"desk"}}, importer.Options{})
	next := func(file string) *importPage { return b.chooseFile(file, "next_of", "payroll", "keys", keys) }

	p := next("staff,salary,desk\nAl,100,A1\nBo,200,B2\nCy,300,C4\nTotal,600,9\n")
	p.shows("looks like a row of totals")
	p.toggle("Leave such rows out").keeps("edition", "on", "as_before", "on").wouldSign(1).shows("1 changed 1 retracted")
	p.in("losses").shows("line 5: is skipped")

	p = next("staff,salary,desk\nAl,100,A1\nBo,200,B2\nCy,300,S\xfcd\nDi,400,D4\n")
	p.keeps("as_before", "on").shows("not UTF-8")
	p.set("encoding", "windows-1252").keeps("edition", "on", "as_before", "on").wouldSign(1).shows("Süd", "left out: salary")
	p.toggle("Read the file as").keeps("edition", "on", "encoding", "windows-1252", "type:salary", "skip").wouldSign(1)
	p.toggle("Read the file as").keeps("edition", "on", "as_before", "on").wouldSign(1)

	p = next(may).set("timestamp", "the 32nd").set("timestamp", "2025-06-01")
	p.keeps("edition", "on").toggle("Replace the previous edition").set("timestamp", "never").set("timestamp", "").keeps("edition", "")

	for name, file := range map[string]string{
		"a renamed id":            "name,salary,desk,phone\nAl,100,A1,1\nBo,200,B2,2\nCy,300,C4,3\nDi,400,D4,4\n",
		"a renamed id and salary": "name,pay,desk\nAl,100,A1\nBo,200,B2\nCy,300,C4\nDi,400,D4\n",
	} {
		p = next(file).keeps("edition", "on", "subject_column", "name").wouldSign(1)
		if p.shows("because it lacks staff").lacks("Read the file as this source").in("import-claims").has("100") {
			t.Errorf("%s brings the salaries in", name)
		}
	}

	// A remembered rule is named beside the button, and follows the column of subjects.
	totals := []mapping.Condition{{Column: "staff", If: "^Total$"}}
	ruled := importFile(t, s, may, mapping.Mapping{Source: "roster", SubjectColumn: "staff", ValueColumns: []string{"desk"}, Skip: totals}, importer.Options{})
	for _, id := range []string{"staff", "name"} {
		p = b.chooseFile(id+",salary,desk\nAl,100,A1\nBo,200,B2\nCy,300,C4\nTotal,600,9\n", "next_of", "roster", "keys", ruled)
		p.wouldSign(1).in("losses").shows("line 5: is skipped, because " + id)
	}

	b.chooseFile("team,salary,floor\nRed,100,1\nBlue,200,2\n", "keys", keys).set("source", "payroll").
		keeps("edition", "", "type:salary", "skip", "type:floor", "").wouldSign(2)

	keys = importFile(t, s, workbook("May", may), mapping.Mapping{
		Source: "books", SubjectColumn: "staff", ValueColumns: []string{"desk"}, File: table.Options{Sheet: "May"},
	}, importer.Options{})
	june := strings.Replace(may, "C3", "C4", 1)
	b.chooseFile(workbook("June", june, "July", june), "next_of", "books", "keys", keys).toggle(`Read "July"`).
		keeps("edition", "on", "as_before", "on").wouldSign(1)
}

func TestChoicesComeBeforeTheLastMappingOfASourceThatIsNamedLater(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	const file = "hut,beds,code,warden,\"a \"\"b\"\" \\(%22)\"\nAlder,12,7,Al,x\nBirch,30,8,Bo,y\n"
	last := mapping.Mapping{Source: "club", SubjectColumn: "hut", ValueColumns: []string{"beds", "code"}, ObjectType: "number"}
	keys := importFile(t, s, file, last, importer.Options{})

	const odd = `type:a %22b%22 %5C(%2522)`
	p := s.signIn(rootKey).chooseFile(file, "keys", keys).set("type:code", "text", odd, "text")
	p.set("source", "club").keeps("as_before", "", "type:code", "text", odd, "text", "type:beds", "number", "type:warden", "skip").
		shows("Wherever you have chosen nothing")
	p.toggle("Read the file as").shows("0 changed", "4 unchanged")
	p.toggle("Read the file as").keeps("type:code", "text", odd, "text")

	// A name that was typed on the way leaves nothing behind.
	p.set("source", "club of the north").keeps("edition", "", "type:code", "text", "type:beds", "", "type:warden", "").wouldSign(8)
}

func TestAConsentIsGivenToOneFile(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	keys := importFile(t, s, "id,v\na,1\nb,2\nc,3\n", mapping.Mapping{Source: "list", SubjectColumn: "id", ValueColumns: []string{"v"}}, importer.Options{})

	p := s.signIn(rootKey).chooseFile("id,v\na,1\n", "next_of", "list", "keys", keys).toggle("Allow removals")
	p.set("timestamp", "2025-06-01").keeps("allow_removals", "on").shows("Sign and import")
	p.chooseAgain("id,v\nb,2\n").keeps("allow_removals", "", "timestamp", "2025-06-01").lacks("Sign and import")
	p.toggle("Allow removals").set("source", "another").set("source", "list").keeps("allow_removals", "")
}

func TestThePreviewOffersTheSpellingOfAPredicateThatIsInUse(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.state("ada", draft("Dunmere", "population", assertion.Number(900), "census"))
	b := s.signIn(rootKey)

	p := b.chooseFile("town,Population\nDunmere,910\n").set("source", "almanac", "type:Population", "text")
	p.shows("No question")
	p.toggle(`Store the column "Population" as "population"`).wouldSign(1).shows("meets sources that are stored")
	p.in("import-claims").shows("Dunmere population 910 Text")

	b.chooseFile("subject,predicate,value\nDunmere,Population,910\n").shows(`"Population" would be a new predicate beside "population"`)

	// The source's next file keeps that spelling, also in the controls.
	last := mapping.Mapping{Source: "atlas", SubjectColumn: "town", ValueColumns: []string{"population"}}
	keys := importFile(t, s, "town,Population\nDunmere,905\n", last, importer.Options{})
	p = b.chooseFile("town,Population\nDunmere,906\n", "next_of", "atlas", "keys", keys).toggle("Read the file as")
	p.shows("0 added", "1 changed", "0 retracted").lacks("the spelling in use")
}

func TestCodesWithALeadingZeroAreProposedAsTexts(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.state("ada", draft("Jena", "shelf", assertion.Number(12), "census"))

	p := s.signIn(rootKey).chooseFile("town,postcode,shelf,change\nDresden,01067,007,+2\nBerlin,10115,12,-3\n").set("source", "post")
	p.keeps("type:postcode", "text", "type:shelf", "", "type:change", "").shows("postcode: 2 texts")
	p.set("type:postcode", "").keeps("type:postcode", "").shows("postcode: 1 number, 1 text")
}

func TestTheFormGuessesWithWhatWasGivenForAllRows(t *testing.T) {
	t.Parallel()
	b := start(t, 1).signIn(rootKey)

	p := b.chooseFile("year,source,output\n2001-01-01,Coal,35361\n2002-01-01,Coal,35991\n2001-01-01,Wind,1437\n2002-01-01,Wind,1963\n")
	p.set("source_column", "").set("source", "grid").keeps("subject_column", "source", "timestamp_column", "year").wouldSign(4)
	p.set("timestamp_column", "").set("timestamp", "2020-01-01").wouldSign(4).shows("Coal + 2001-01-01")

	p = b.chooseFile("year,age,sex,people\n1850,0,1,1483\n1850,0,2,1450\n1850,5,1,1411\n1850,5,2,1359\n" +
		"1860,0,1,2120\n1860,0,2,2092\n1860,5,1,1707\n1860,5,2,1778\n")
	p.set("source", "census").keeps("subject_column", "year", "subject_part", "age", "subject_part_3", "sex", "subject_part_4", "")
	p.wouldSign(8).shows("1860 + 5 + 1")
	p.set("subject_part", "").keeps("subject_part_3", "sex").lacks("Sign and import")
}

func TestTheButtonLeavesOutTheCellsThatAnotherKeyKeeps(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b := s.signIn(rootKey)
	keys := importFile(t, s, "id,v\na,1\nb,2\n", mapping.Mapping{Source: "list", SubjectColumn: "id", ValueColumns: []string{"v"}}, importer.Options{})
	s.state("ada", draft("c", "v", assertion.Number(7), "list")) // a plain claim stops nobody
	plain := func(file string, constant ...string) *importPage {
		return b.chooseFile(file, constant...).set("source", "list").toggle("Replace the previous edition")
	}

	const file = "id,v\na,5\nb,6\nc,4\n"
	plain(file).shows("Sign and import 1 claim").in("losses").shows("2 claims would be refused")
	plain("id,v\na,5\nb,6\n").shows("Nothing of this file can be imported").lacks("Sign and import")
	plain(file, "keys", keys).shows("Sign and import 3 claims").lacks("would be refused")
}
