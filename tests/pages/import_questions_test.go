package pages

import (
	"archive/zip"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
)

// importerQuestion is a file about which the importer asks, and the way on that the form has for it.
type importerQuestion struct {
	// covers are the places that ask it and the flags that answer it, as questionsInSource names them.
	covers string
	// earlier is the source's last edition, if it has one. before are further choices that the question needs.
	earlier string
	before  []string
	// asBefore says that only the stored mapping raises it, and not the form's controls.
	asBefore bool
	// lostKeys says that the browser lacks the signing key of that edition.
	lostKeys bool

	file, asks string
	// tick is the label of the box that answers it. Otherwise set has the name and the value of a control.
	tick string
	set  []string
}

const fourRows = "id,v,salary\na,1,10\nb,2,20\nc,4,40\nd,9,90\n"

var importerQuestions = []importerQuestion{
	{covers: "stray_rows.go:doubt --skip", file: fourRows + "Total,16,160\n", asks: "a row of totals", tick: "Leave such rows out"},
	{covers: "--keep", file: fourRows + "Total,16,160\n", asks: "a row of totals", tick: "Store them as data"},
	{covers: "shared_keys.go:doubt --keep-last", file: fourRows + "a,5,10\n", asks: "differ on 1 question", tick: "Let the last row count"},
	{covers: "--rows-as-list", file: fourRows + "a,5,10\n", asks: "differ on 1 question", tick: "Store all their values"},
	{covers: "sets.go:doubtList --ordered", file: `[{"id":"a","v":[59.9,10.7],"salary":1}]`, asks: "order may matter", tick: "Store each list as one value"},
	{covers: "--unordered", file: `[{"id":"a","v":[59.9,10.7],"salary":1}]`, asks: "order may matter", tick: "Store each list as a set"},
	{covers: "versions.go:checkVersions --object-type", file: "id,v,salary\na,3.9,1\nb,3.10,2\n", asks: "may be versions", tick: "Keep 3.10"},
	{covers: "short_years.go:checkYears --short-years", file: "id,v,salary,valid_from\na,1,1,4/15/66\n", asks: "would be in 2066", tick: "Read it as 1966"},
	{
		covers: "decimal_mark.go:errAmbiguous", earlier: fourRows, asBefore: true,
		file: "id;v;salary\na;1;1\nb;2;2\nc;4;4\nd;9;9\ne;1.250;1\n", asks: "decimals or thousands", tick: "Read it as 1250",
	},
	{covers: "--decimal-mark", file: "id;v;salary\na;1.250;1\nb;2.500;2\n", asks: "decimals or thousands", set: []string{"decimal:v", "comma"}},
	{
		covers: "given_mark.go:askForMark", before: []string{"decimal:v", "comma"},
		file: "id,v,salary\na,1.255,1\nb,2.5,2\nc,3.5,3\n", asks: "the mark has changed", tick: "Read it with a decimal point",
	},
	{covers: "second_header.go:whichPart --last-row", file: fourRows + "id,salary,v\ne,50,5\n", asks: "repeats the header", tick: "Read the part above"},
	{covers: "--header-row", file: fourRows + "id,salary,v\ne,50,5\n", asks: "repeats the header", tick: "Read the part below"},
	{covers: "xlsx.go:WhichSheet --sheet", file: workbook("May", fourRows, "June", fourRows), asks: "reads only one", tick: `Read "June"`},

	{covers: "--encoding", file: "id,v,salary\nS\xfcd,1,1\n", asks: "“Encoding”", set: []string{"encoding", "windows-1252"}},
	{covers: "--member", file: zipped("a.csv", fourRows, "b.csv", fourRows), asks: "“Member”", set: []string{"member", "b.csv"}},
	{covers: "--date-format", file: "id,v,salary,valid_from\na,1,1,03/04/2020\n", asks: "“Date format”", set: []string{"date_format", "dmy"}},

	{covers: "--allow-removals", earlier: fourRows, file: "id,v,salary\na,1,10\n", asks: "“Allow removals”", tick: "Allow removals"},
	{covers: "--allow-cut-off", earlier: fourRows, file: fourRows + "e", asks: "“Allow a short last line”", tick: "Allow a short last line"},
	{
		covers: "--allow-earlier", earlier: fourRows, before: []string{"timestamp", "2024-01-01"},
		file: fourRows + "e,5,1\n", asks: "“Allow an earlier date”", tick: "Allow an earlier date",
	},
	{
		covers: "--prune", earlier: "id,v,salary,source\na,1,1,north\nb,2,2,south\n", before: []string{"source_column", "source"},
		file: "id,v,salary,source\na,3,1,north\n", asks: "“Prune”", tick: "Prune",
	},
	{
		covers: "--keep-absent-sources", earlier: "id,v,salary,source\na,1,1,east\nb,2,2,west\n", before: []string{"source_column", "source"},
		file: "id,v,salary,source\na,3,1,east\n", asks: "“Let the sources keep their claims”.", tick: "Let the sources keep",
	},
	{covers: "--take-over", earlier: fourRows, lostKeys: true, file: fourRows + "e,5,1\n", asks: "“Take over”", tick: "Take over"},
}

// notAsked are the flags that the importer's messages name, but that answer no question about an upload.
var notAsked = map[string]string{
	"only a note, a refused cell or a mistyped value names its control": "--column-names --confidence --edition --format --missing --normalize --null-pattern " +
		"--quotes --rows --separator --timestamp --timezone --unescape --valid-from --valid-from-column --valid-until",
	"the form checks that by itself":     "--object-column --source --source-column --subject-column --value-columns",
	"only a job or a folder is partial":  "--allow-partial",
	"it is a flag of some other command": "--as-admin --file --import --reason",
}

var flagInText = regexp.MustCompile(`\B--[a-z][a-z-]+`)

// questionsInSource names each function of the importer that makes an Ambiguity, each consent, and each flag in a message.
func questionsInSource(t *testing.T) map[string]bool {
	t.Helper()
	found := map[string]bool{}
	for _, folder := range []string{".", "table", "mapping", "compare", "settings", "advice", "basis"} {
		paths, err := filepath.Glob(filepath.Join("../../importer", folder, "*.go"))
		if err != nil || len(paths) == 0 {
			t.Fatalf("the importer has no folder %s: %v", folder, err)
		}

		for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			addQuestions(found, filepath.Base(path), file)
		}
	}
	return found
}

func addQuestions(found map[string]bool, name string, file *ast.File) {
	isNamed := func(typ ast.Expr, name string) bool {
		if qualified, ok := typ.(*ast.SelectorExpr); ok {
			typ = qualified.Sel
		}
		ident, ok := typ.(*ast.Ident)
		return ok && ident.Name == name
	}

	function := ""
	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.FuncDecl:
			function = n.Name.Name
		case *ast.CompositeLit:
			if isNamed(n.Type, "Ambiguity") {
				found[name+":"+function] = true
			}
		case *ast.ValueSpec:
			if isNamed(n.Type, "Consent") && len(n.Values) == 1 {
				found["--"+strings.Trim(n.Values[0].(*ast.BasicLit).Value, `"`)] = true
			}
		case *ast.BasicLit:
			for _, flag := range flagInText.FindAllString(n.Value, -1) {
				found[flag] = true
			}
		}
	}
}

func TestNoQuestionOfTheImporterIsLeftOut(t *testing.T) {
	t.Parallel()
	missing := questionsInSource(t)
	for _, q := range importerQuestions {
		for covered := range strings.FieldsSeq(q.covers) {
			delete(missing, covered)
		}
	}
	for _, flags := range notAsked {
		for flag := range strings.FieldsSeq(flags) {
			delete(missing, flag)
		}
	}

	for question := range missing {
		t.Errorf("give %s a way on in the console, and a row in importerQuestions", question)
	}
}

// prepare makes some choices for a file that raises no question, and returns them as names and values.
func (q importerQuestion) prepare(s *site, source string) (*importPage, []string) {
	choices := slices.Concat([]string{"source_class", "Expert", "confidence", "0.7", "timezone", "Europe/Oslo"}, q.before)
	last := mapping.Mapping{Source: source, SubjectColumn: "id", ValueColumns: []string{"v"}, ObjectType: "auto"}
	if slices.Contains(q.before, "source_column") {
		last.Source, last.SourceColumn = "", "source"
	} else {
		choices = append(choices, "source", source)
	}

	if q.asBefore {
		last.ObjectType = ""
	} else {
		choices = append(choices, "subject_column", "id", "type:salary", "skip", "missing:v", "-99", "recipe", "null_pattern: ^none$")
	}

	keys := ""
	if q.earlier != "" {
		keys = importFile(s.t, s, q.earlier, last, importer.Options{})
	}
	if q.lostKeys {
		keys = ""
	}

	p := s.signIn(rootKey).chooseFile(cmp.Or(q.earlier, fourRows), "keys", keys)
	if last.SourceColumn != "" {
		p.toggle("Read the file as this source")
	}
	return p.set(choices...).set("edition", "on"), choices
}

func TestTheImportFormKeepsItsChoicesThroughEveryQuestion(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	for i, q := range importerQuestions {
		t.Run(q.covers, func(t *testing.T) {
			s := *s
			s.t = t
			p, choices := q.prepare(&s, fmt.Sprint("list ", i))
			p.chooseAgain(q.file)

			p.in("import-report").shows(q.asks).lacks("Sign and import", "--", "in the mapping", "STEMEDB_")
			if q.tick != "" {
				p.toggle(q.tick)
			} else {
				p.set(q.set...)
			}

			p.keeps(choices...).keeps("edition", "on").shows("Sign and import the edition")
			p.in("losses").shows("columns left out: salary")
			preparedClaims(&s, p.post("/console/import/prepare", p.fields()))
		})
	}
}

// zipped is an archive of some files, given as names and contents.
func zipped(files ...string) string {
	var out strings.Builder
	archive := zip.NewWriter(&out)
	for pair := range slices.Chunk(files, 2) {
		member, _ := archive.Create(pair[0])
		io.WriteString(member, pair[1])
	}
	archive.Close()
	return out.String()
}

// workbook has some sheets, given as names and plain CSV.
func workbook(sheets ...string) string {
	const relation = `<Relationship Id="%s" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/%s" Target="%s"/>`
	var parts []string
	var listed, relations string
	for pair := range slices.Chunk(sheets, 2) {
		rows := ""
		for line := range strings.Lines(pair[1]) {
			rows += "<row>"
			for cell := range strings.SplitSeq(strings.TrimSpace(line), ",") {
				rows += `<c t="inlineStr"><is><t>` + cell + "</t></is></c>"
			}
			rows += "</row>"
		}

		name := pair[0]
		parts = append(parts, "xl/worksheets/"+name+".xml", "<worksheet><sheetData>"+rows+"</sheetData></worksheet>")
		listed += fmt.Sprintf(`<sheet name="%s" r:id="%[1]s"/>`, name)
		relations += fmt.Sprintf(relation, name, "worksheet", "worksheets/"+name+".xml")
	}

	return zipped(append(parts,
		"_rels/.rels", "<Relationships>"+fmt.Sprintf(relation, "book", "officeDocument", "xl/workbook.xml")+"</Relationships>",
		"xl/workbook.xml", `<workbook xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><sheets>`+listed+"</sheets></workbook>",
		"xl/_rels/workbook.xml.rels", "<Relationships>"+relations+"</Relationships>")...)
}
