package mapping

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer/table"
)

// A stray row is one of totals, a comment or a footnote. None is left out unasked, since Total is also a company.
// A row that gives claims is suspect if
//
//   - it begins with the mark of a comment, and most rows do not,
//   - it has a word such as "total" or "all", and one of its numbers is the sum of those above it,
//   - it is called a total, and follows an empty line or has a number above that sum,
//   - it is the first or among the last, and is called a total or has the sums of the other rows,
//   - it is the last, and is close to those sums in two columns,
//   - it is one of several that are the sums of their blocks (subtotals.go), or
//   - it is among the last, and shows two of three signs of a note: an empty line before it, a name with far more words
//     than any other, and cells that do not fit their columns. An empty cell counts only after an empty line.
//
// It is no longer suspect once its source has claims on its subject.

const (
	// maxClosingRows is the most rows that are taken for notes below a table.
	maxClosingRows = 10
	// maxSuspects bounds the rows that are asked about at once, and namedSuspects those whose lines an error names.
	maxSuspects, namedSuspects = 200, 10
	// Without a name to go by, a sum needs this many parts and this size. Smaller ones come about by chance.
	leastAddends, leastSum = 3, 20
	// roundingOfSums is how far a row that is called a total may be off, as a share of it.
	roundingOfSums = 0.01
)

var (
	totalsWord = regexp.MustCompile(`(?i)\b((sub)?totals?|sum|all|overall|\w*summe|\w*gesamt)\b`)
	digitRun   = regexp.MustCompile(`\d+`)
)

// suspect is a row that may be stray.
type suspect struct {
	row table.Row
	// label is its text in a column, and pattern matches that and the like in later files.
	column, label, pattern string
	looksLike              string
	// namesSubject says that the label is a part of the row's subject.
	namesSubject bool
}

// columnSums are the numbers of a column so far.
type columnSums struct {
	numbers, texts int
	// all adds up every row, and block those since the last total. first is the number in the first row.
	all, block, first float64
	// addends counts the numbers other than zero.
	addends int
	blocks  blockSums
}

// strayRows looks for stray rows in one pass.
type strayRows struct {
	plan *Plan
	// labels are the columns that name a row: those of the subject, and the first.
	labels []field
	// ofSubject are the columns that the subject is made of.
	ofSubject []int
	// hasLines says that the format lets people write between the rows.
	hasLines bool

	found, remarks []suspect
	// rows counts those with claims, and marked those of them that begin like a comment.
	rows, marked int

	part tablePart
}

// tablePart is what is known of the rows of one file.
type tablePart struct {
	file  string
	first *suspect
	sums  map[*valueColumn]*columnSums
	// closing are suspect unless an ordinary row follows them.
	closing []suspect
	// nearGap counts down the rows after an empty line.
	nearGap int
	// ordinary counts the other rows, of which mostWords and fewestClaims are the extremes.
	ordinary, mostWords, fewestClaims int
	lastLabel                         string
	// lastLine is that of the last row with claims.
	lastLine int
}

func newStrayRows(p *Plan) *strayRows {
	s := &strayRows{plan: p, part: tablePart{sums: map[*valueColumn]*columnSums{}}}
	s.hasLines = slices.Contains([]table.Format{table.CSV, table.TSV, table.XLSX}, p.table.Format)

	s.ofSubject = p.fields.fileColumns(p.subject.index)
	columns := slices.Clone(s.ofSubject)
	if s.hasLines && p.table.IsFolder() {
		columns = append(columns, 1) // after the file's name
	} else if s.hasLines || len(columns) == 0 {
		columns = append(columns, 0)
	}
	for _, column := range columns {
		if column >= len(p.table.Columns) {
			continue
		}
		name := table.CleanName(p.table.Columns[column])
		index, err := p.fields.index(name, "") // as a condition would find it
		if err == nil && !slices.Contains(s.labels, field{name, index}) {
			s.labels = append(s.labels, field{name, index})
		}
	}
	return s
}

// add looks at the next row.
func (s *strayRows) add(row *MappedRow) {
	if row.File != s.part.file {
		s.endPart()
		s.part = tablePart{file: row.File, sums: map[*valueColumn]*columnSums{}}
	}
	part := &s.part
	part.nearGap--
	if row.AfterGap {
		part.nearGap = maxClosingRows
	}
	if len(row.Claims) == 0 || len(s.labels) == 0 {
		return
	}
	s.rows++

	named := s.suspectIn(row.Row, s.labels[0])
	numbers := figuresOf(row)
	s.addToBlocks(row, numbers)
	if s.plan.fields.keeps(row.Row) {
		part.addOrdinary(named.label, len(row.Claims))
		part.addUp(row, numbers)
		return
	}
	if s.addRemark(row) {
		return
	}

	total, isCalledTotal := s.findLabel(row, table.IsTotalsLabel)
	closely, nearly, exactly := part.countSums(row, numbers)
	addsUp := false
	if closely > 0 {
		total, addsUp = s.findTotalsWord(row, total, isCalledTotal)
	}
	total.looksLike = "a row of totals"

	switch {
	case addsUp, isCalledTotal && (part.ordinary == 0 || part.nearGap > 0 || part.exceedsSum(row, numbers)):
		s.found = s.part.addSuspect(s.found, total)
		part.endBlock(row)
		return
	case isCalledTotal, nearly >= 2, 2*exactly > countNumbers(numbers):
		part.addClosing(total)
	case s.hasLines && part.signsOfNote(row, named.label, numbers) >= 2:
		named.looksLike = "a note"
		part.addClosing(named)
	default:
		if part.ordinary == 0 {
			part.first = new(total)
		}
		part.addOrdinary(named.label, len(row.Claims))
	}
	part.addUp(row, numbers)
}

// figuresOf returns the number in each claim of a row, or NaN.
func figuresOf(row *MappedRow) []float64 {
	numbers := make([]float64, len(row.Claims))
	for i := range row.Claims {
		u := &row.Claims[i]
		number, ok := u.Claim.Object.Number()
		if text, isText := u.Claim.Object.Text(); isText {
			number, ok = table.Figure(text, cmp.Or(u.typedBy.DecimalMark, "."))
		}
		numbers[i] = number
		if !ok {
			numbers[i] = math.NaN()
		}
	}
	return numbers
}

func countNumbers(numbers []float64) (count int) {
	for _, n := range numbers {
		if !math.IsNaN(n) {
			count++
		}
	}
	return count
}

func (s *strayRows) suspectIn(row table.Row, label field) suspect {
	return suspect{
		row: row, column: label.name, label: row.Cell(label.index).Trimmed(),
		namesSubject: slices.Contains(s.ofSubject, label.index) || label.index == s.plan.subject.index,
	}
}

// findLabel returns the row under the first of its labels that passes a test, or else under its first.
func (s *strayRows) findLabel(row *MappedRow, test func(string) bool) (_ suspect, found bool) {
	for _, label := range s.labels {
		if test(row.Cell(label.index).Trimmed()) {
			return s.suspectIn(row.Row, label), true
		}
	}
	return s.suspectIn(row.Row, s.labels[0]), false
}

// findTotalsWord returns the row under a label with a word such as "total", or under another cell that says just that.
// If there is none, or the row is called a total anyway, it returns the suspect that it was given.
func (s *strayRows) findTotalsWord(row *MappedRow, given suspect, isCalledTotal bool) (_ suspect, found bool) {
	if isCalledTotal {
		return given, true
	}
	if total, found := s.findLabel(row, totalsWord.MatchString); found {
		return total, true
	}

	for i, name := range s.plan.table.Columns {
		if table.IsTotalsLabel(row.Cell(i).Trimmed()) {
			return s.suspectIn(row.Row, field{table.CleanName(name), i}), true
		}
	}
	return given, false
}

// addRemark reports whether a row begins like a comment or a footnote, and notes it if so.
func (s *strayRows) addRemark(row *MappedRow) bool {
	if !s.hasLines {
		return false
	}
	remark, found := s.findLabel(row, func(text string) bool { return table.RemarkMark(text) != "" })
	if !found {
		return false
	}

	remark.looksLike, remark.pattern = "a comment or a footnote", "^"+regexp.QuoteMeta(table.RemarkMark(remark.label))
	if remark.pattern == "^#" { // which would match #1 too
		remark.pattern += `\D`
	}
	s.remarks = s.part.addSuspect(s.remarks, remark)
	s.marked++
	return true
}

// addSuspect adds a row to a short list, unless that has one of the same name.
func (t *tablePart) addSuspect(list []suspect, row suspect) []suspect {
	if row.pattern == "" {
		row.pattern = patternFor(row.label, t.lastLabel)
	}
	isSame := func(s suspect) bool { return s.column == row.column && s.label == row.label }
	if len(list) == maxSuspects || slices.ContainsFunc(list, isSame) {
		return list
	}
	return append(list, row)
}

// patternFor matches a label, also if its numbers change from one file to the next. A long one is matched by its beginning.
// ordinary is the label of a row of data, which must not match just because it differs only in its numbers.
func patternFor(label, ordinary string) string {
	const longest = 40
	label = table.CleanName(label)
	end := "$"
	if letters := []rune(label); len(letters) > longest {
		label, end = string(letters[:longest]), ""
	}

	pattern := regexp.QuoteMeta(label)
	if strings.Contains(label, " ") && digitRun.ReplaceAllString(label, "") != digitRun.ReplaceAllString(ordinary, "") {
		pattern = digitRun.ReplaceAllLiteralString(pattern, `\d+`)
	}
	return "^" + pattern + end
}

// endBlock begins the next block in the columns of a row of totals.
func (t *tablePart) endBlock(row *MappedRow) {
	for i := range row.Claims {
		if sums := t.sums[row.Claims[i].typedBy]; sums != nil {
			sums.block = 0
		}
	}
}

func (t *tablePart) addClosing(row suspect) { t.closing = t.addSuspect(t.closing, row) }

func (t *tablePart) addOrdinary(label string, claims int) {
	t.closing, t.lastLabel = nil, label
	t.mostWords = max(t.mostWords, countWords(label))
	t.fewestClaims = min(cmp.Or(t.fewestClaims, claims), claims)
	t.ordinary++
}

func countWords(label string) int { return strings.Count(label, " ") + 1 }

func (t *tablePart) sumsOf(c *valueColumn) *columnSums {
	if t.sums[c] == nil {
		t.sums[c] = new(columnSums)
	}
	return t.sums[c]
}

func (t *tablePart) addUp(row *MappedRow, numbers []float64) {
	for i, n := range numbers {
		sums := t.sumsOf(row.Claims[i].typedBy)
		if math.IsNaN(n) {
			sums.texts++
			continue
		}

		sums.numbers++
		sums.all += n
		sums.block += n
		if n != 0 {
			sums.addends++
		}
		if t.ordinary == 1 && len(t.closing) == 0 {
			sums.first = n
		}
	}
}

// countSums counts the numbers of a row that are close to the sum of the rows above or of their last block, those that
// are close to the whole sum beyond chance, and those that are that very sum.
func (t *tablePart) countSums(row *MappedRow, numbers []float64) (closely, nearly, exactly int) {
	for i, n := range numbers {
		sums := t.sums[row.Claims[i].typedBy]
		if sums == nil || n == 0 || sums.addends < 2 {
			continue
		}
		if isNear(n, sums.all) || isNear(n, sums.block) {
			closely++
		}
		// Two rows add up to the next in any table that goes 10, 20, 30 or 10, 10, 20.
		isRegular := sums.addends < leastAddends && (n == 2*sums.first || n == 3*sums.first)
		if isNear(n, sums.all) && math.Abs(n) >= leastSum && !isRegular {
			nearly++
		}
		if isSumBeyondChance(n, sums.all, sums.addends) {
			exactly++
		}
	}
	return closely, nearly, exactly
}

// exceedsSum reports whether a number of a row is more than those above it together, as a total with hidden rows is.
func (t *tablePart) exceedsSum(row *MappedRow, numbers []float64) bool {
	for i, n := range numbers {
		if sums := t.sums[row.Claims[i].typedBy]; sums != nil && sums.addends >= 2 && sums.all > 0 && n > sums.all {
			return true
		}
	}
	return false
}

func isSumBeyondChance(n, sum float64, addends int) bool {
	return addends >= leastAddends && math.Abs(n) >= leastSum && isEqual(n, sum)
}

func isEqual(n, sum float64) bool {
	const errorOfFloats = 1e-9
	return math.Abs(n-sum) <= errorOfFloats*math.Abs(n)
}

func isNear(n, sum float64) bool { return math.Abs(n-sum) <= roundingOfSums*math.Abs(n) }

func (t *tablePart) signsOfNote(row *MappedRow, label string, numbers []float64) (signs int) {
	if t.ordinary == 0 {
		return 0
	}
	misfits := t.nearGap > 0 && len(row.Claims) < t.fewestClaims
	for i, n := range numbers {
		sums := t.sums[row.Claims[i].typedBy]
		misfits = misfits || math.IsNaN(n) && sums != nil && sums.numbers > 10*sums.texts
	}

	for _, shown := range []bool{t.nearGap > 0, countWords(label) > t.mostWords+1, misfits} {
		if shown {
			signs++
		}
	}
	return signs
}

// endPart takes the suspects at the beginning and the end of a file.
func (s *strayRows) endPart() {
	numeric, summed := 0, 0
	for _, sums := range s.part.sums {
		if sums.first != 0 {
			numeric++
		}
		if isSumBeyondChance(sums.first, sums.all-sums.first, sums.addends-1) {
			summed++
		}
	}
	if s.part.first != nil && 2*summed > numeric {
		s.found = s.part.addSuspect(s.found, *s.part.first)
	}

	for _, row := range s.part.closing {
		s.found = s.part.addSuspect(s.found, row)
	}
	s.takeSubtotals()
}

// doubt returns the error for the suspect rows, or nil if there are none. It is called after the last row.
func (s *strayRows) doubt(ctx context.Context) error {
	s.endPart()
	suspects := s.found
	if 4*s.marked <= 3*s.rows { // otherwise the mark belongs to the names, as in a table of hashtags
		suspects = append(suspects, s.remarks...)
	}
	slices.SortStableFunc(suspects, func(a, b suspect) int { return cmp.Or(cmp.Compare(a.row.File, b.row.File), a.row.Line-b.row.Line) })

	var findings []string
	patterns := map[string][]string{}
	for _, found := range suspects {
		if slices.Contains(patterns[found.column], found.pattern) {
			continue
		}
		isData, err := s.isStored(ctx, found)
		if err != nil {
			return err
		}
		if !isData {
			at := rowPosition{line: found.row.Line, file: found.row.File}
			findings = append(findings, fmt.Sprintf("%s: %s looks like %s", at, table.Quote(found.label), found.looksLike))
			patterns[found.column] = append(patterns[found.column], found.pattern)
		}
	}
	if len(findings) == 0 {
		return nil
	}

	if more := len(findings) - namedSuspects; more > 0 {
		findings = append(findings[:namedSuspects], "and "+table.Count(more, "more row"))
	}
	return &table.Ambiguity{
		Problem: strings.Join(findings, "; "),
		Ways:    []table.Way{table.ConditionsWay("leave such rows out", "skip", patterns), table.ConditionsWay("store them as data", "keep", patterns)},
	}
}

// isStored reports whether a row's source has it as data already.
func (s *strayRows) isStored(ctx context.Context, found suspect) (bool, error) {
	if !found.namesSubject || s.plan.lookup == nil {
		return false, nil
	}
	return s.plan.lookup.HasSubject(ctx, s.plan.Source(found.row), s.plan.Subject(found.row))
}
