package laws

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// predicate is a column of the sources.
type predicate struct {
	name string
	// description has the keys of a job file.
	description string
	// meanings are the values that sources give. The spellings in one row agree, or are close enough
	// that they may. Those of different rows are rivals.
	meanings [][]string
	// numeric says that every spelling is a number, so that a source may store it as one.
	numeric bool
	// lists says that a cell may have several values.
	lists bool
	// chained says that each spelling is within the tolerance of the next, but not of all in its row.
	chained bool
	// preferred says that the job names sources to believe.
	preferred bool
}

const unknown = "unknown"

var (
	cities    = [][]string{{"Kyiv", "KYIV", "kyiv"}, {"New York", "NYC", "new york"}, {"Graz"}}
	allergens = [][]string{{"milk", "Milk"}, {"peanuts"}, {"soy", "SOY"}}
)

var predicates = []predicate{
	{name: "city", meanings: cities},
	{name: "town", description: "type: text, loose_text: true", meanings: [][]string{{"Saint-Étienne", "Saint Etienne"}, {"São Paulo", "Sao Paulo"}}},
	{name: "wording", meanings: [][]string{{"yes", "true"}, {"1.2 million", "1200000"}, {"about 35", "35"}, {"2 pm", "14:00"}}},
	{name: "term", meanings: [][]string{{"42 days", "6 weeks"}, {"8848 m", "29,029 ft"}}},
	{name: "dose", description: "type: number, unit: mg", meanings: [][]string{{"120", "0.12 g", "120 mg"}, {"60", "60 MG"}}},
	{name: "area", description: "type: number, tolerance: 1%", meanings: [][]string{{"1000", "1004", "1009"}, {"2000", "2001"}}, numeric: true},
	{name: "depth", description: "type: number, tolerance: 1", meanings: [][]string{{"10", "11", "12", "13"}, {"30"}}, numeric: true, chained: true},
	{name: "allergens", meanings: allergens, lists: true},
	{name: "ingredients", description: "values: many", meanings: allergens, lists: true},
	{name: "price", description: "changes: true", meanings: [][]string{{"100 EUR", "€100"}, {"120 EUR"}, {"150 EUR"}}},
	{name: "capital", meanings: cities, preferred: true},
}

func (p predicate) changes() bool { return strings.Contains(p.description, "changes") }

func (p predicate) many() bool { return strings.Contains(p.description, "many") }

// meaning is the row of a spelling, or -1 for "unknown".
func (p predicate) meaning(spelling string) int {
	return slices.IndexFunc(p.meanings, func(row []string) bool { return slices.Contains(row, spelling) })
}

// world is what some sources state, and the rules that a person wrote.
type world struct {
	predicates []predicate
	// sources are in the order of the job.
	sources []source
	prefer  []string
	// dated says that rows have dates of their own. Only such a world has notes, because a tie
	// between a note and a file is rightly decided by their dates.
	dated     bool
	notes     []note
	decisions []decision
}

type source struct {
	name, class string
	// confidence is empty for the default of the tool.
	confidence string
	// numbers says that the source stores the values of numeric predicates as numbers.
	numbers bool
	// auto says that the importer chooses the types of its other columns.
	auto bool
	rows []row
}

type row struct {
	subject, date string
	cells         map[string][]string
}

// question is a cell of the table.
type question struct{ subject, predicate string }

// note is a claim that somebody has stated by hand, from a source of its own.
type note struct {
	question
	value, date string
	denies      bool
	period
}

// period is the time for which a note holds. An empty bound is open.
type period struct{ from, until string }

// Most notes are made before June 2023, so one of the current periods was announced.
var (
	currentPeriods = []period{{}, {}, {from: "2020"}, {until: "2999"}, {from: "2023-06", until: "2999"}}
	otherPeriods   = []period{{from: "2020", until: "2021"}, {from: "2999"}}
)

type decision struct {
	question
	value string
}

// The last subject has a second name.
var subjects = []string{"ash", "birch", "cedar"}

const otherName = "thuja"

func mainName(subject string) string {
	if subject == otherName {
		return subjects[len(subjects)-1]
	}
	return subject
}

// dice draws the parts of a world.
type dice struct{ *rand.Rand }

func diceOf(seed int) dice { return dice{rand.New(rand.NewPCG(uint64(seed), 0))} }

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

func shuffled[T any](d dice, all []T) []T {
	all = slices.Clone(all)
	d.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// fileTime is a time of the last ten years, and often one of the last days.
func (d dice) fileTime() time.Time {
	return time.Now().Add(-time.Duration(1+d.IntN(24*pick(d, 3, 3650))) * time.Hour)
}

// world draws sources that are often equally strong, because ties are where accidents show.
func (d dice) world(dated bool) *world {
	w := &world{dated: dated}
	w.predicates = shuffled(d, predicates)[:4]
	classes := []string{"Regulatory", "Clinical", "Observational", "Expert", "Community", "Anecdotal"}
	usual := pick(d, classes...)
	for _, name := range shuffled(d, []string{"atlas", "census", "gazette", "survey"})[:2+d.IntN(3)] {
		s := source{name: name, class: pick(d, usual, usual, usual, pick(d, classes...)), confidence: pick(d, "", "", "", "", "0.5"), numbers: d.oneIn(2)}
		s.auto = !s.numbers && len(w.sources)%2 == 0
		date := d.date()
		for _, subject := range append(slices.Clone(subjects), otherName) {
			if len(s.rows) == 0 || !d.oneIn(3) {
				s.rows = append(s.rows, d.row(w, &s, subject, date))
			}
		}
		w.sources = append(w.sources, s)
	}
	for _, s := range shuffled(d, w.sources)[:1+d.IntN(2)] {
		w.prefer = append(w.prefer, s.name)
	}
	for i := range d.IntN(3) {
		p := pick(d, w.predicates...)
		if dated {
			w.notes = append(w.notes, note{question{pick(d, subjects...), p.name}, d.spelling(p), fmt.Sprintf("2023-0%d-01", i+1), d.oneIn(2), d.period()})
		}
	}
	p := w.predicates[0]
	if d.oneIn(2) {
		w.decisions = append(w.decisions, decision{question{subjects[0], p.name}, d.spelling(p)})
	}
	return w
}

func (d dice) period() period { return pick(d, slices.Concat(currentPeriods, otherPeriods)...) }

func (d dice) date() string { return pick(d, "2016-05-01", "2024-05-01", "2024-05-01", "2024-06-01") }

// row always fills the first column, so that no file is empty.
func (d dice) row(w *world, s *source, subject, date string) row {
	r := row{subject, date, map[string][]string{}}
	for i, p := range w.predicates {
		if i == 0 || !d.oneIn(5) {
			r.cells[p.name] = d.cell(p, s)
		}
	}
	return r
}

func (d dice) cell(p predicate, s *source) (values []string) {
	switch {
	case d.oneIn(12) && !(p.numeric && s.numbers):
		return []string{unknown}
	case p.lists:
		for _, spellings := range shuffled(d, p.meanings)[:pick(d, 1, 1, 2, 3)] {
			values = append(values, pick(d, spellings...))
		}
		return values
	}
	return []string{d.spelling(p)}
}

func (d dice) spelling(p predicate) string {
	return pick(d, pick(d, p.meanings[0], pick(d, p.meanings...))...)
}

func (w *world) clone() *world {
	c := *w
	c.sources = slices.Clone(w.sources)
	for i := range c.sources {
		rows := slices.Clone(c.sources[i].rows)
		for j := range rows {
			rows[j].cells = maps.Clone(rows[j].cells)
		}
		c.sources[i].rows = rows
	}
	return &c
}

// earlier draws other editions of the sources.
func (d dice) earlier(w *world) *world {
	w = w.clone()
	for i := range w.sources {
		s := &w.sources[i]
		for _, r := range s.rows {
			for column, p := range w.predicates {
				switch {
				case d.oneIn(2):
				case column > 0 && d.oneIn(3):
					delete(r.cells, p.name)
				default:
					r.cells[p.name] = d.cell(p, s)
				}
			}
		}
		if d.oneIn(2) {
			s.rows = append(s.rows, d.row(w, s, "dropped", d.date()))
		}
	}
	return w
}

// otherRules draws other tolerances and other preferred sources.
func (d dice) otherRules(w *world) *world {
	w = w.clone()
	w.predicates = slices.Clone(w.predicates)
	for i := range w.predicates {
		p := &w.predicates[i]
		p.description = strings.Replace(p.description, "tolerance: 1", pick(d, "tolerance: 0.1", "tolerance: 60"), 1)
	}
	w.prefer = []string{pick(d, w.sources...).name}
	return w
}

// note draws one on a subject that has a row.
func (d dice) note(w *world, during period) note {
	p, r := pick(d, w.predicates...), pick(d, pick(d, w.sources...).rows...)
	return note{question{mainName(r.subject), p.name}, d.spelling(p), pick(d, "2023-04-01", "2025-01-01"), d.oneIn(3), during}
}

// edit changes, fills or empties one cell of one source. It returns the values that are new there.
func (d dice) edit(w *world) (edited *world, q question, added []string) {
	edited = w.clone()
	s := &edited.sources[d.IntN(len(w.sources))]
	r, column := pick(d, s.rows...), d.IntN(len(w.predicates))
	if len(w.decisions) > 0 && d.oneIn(2) {
		r, column = s.rows[0], 0
	}
	p := w.predicates[column]
	before := r.cells[p.name]
	for slices.Equal(before, r.cells[p.name]) {
		r.cells[p.name] = d.cell(p, s)
		if column > 0 && d.oneIn(4) {
			delete(r.cells, p.name)
		}
	}
	added = slices.DeleteFunc(slices.Clone(r.cells[p.name]), func(value string) bool {
		return slices.ContainsFunc(before, func(old string) bool { return p.meaning(old) == p.meaning(value) })
	})
	return edited, question{mainName(r.subject), p.name}, added
}

// stated returns the meanings that each row or note gives for a question, and those that are denied.
// The ends of a chain are different values, so there a denial only counts if its very value is given.
func (w *world) stated(subject string, p predicate) (given [][]int, denied []int) {
	var spellings, denials []string
	give := func(values ...string) {
		spellings = append(spellings, values...)
		var meanings []int
		for _, value := range values {
			if value != unknown {
				meanings = append(meanings, p.meaning(value))
			}
		}
		slices.Sort(meanings)
		if len(meanings) > 0 {
			given = append(given, meanings)
		}
	}
	for _, s := range w.sources {
		for _, r := range s.rows {
			if mainName(r.subject) == subject {
				give(r.cells[p.name]...)
			}
		}
	}
	for _, n := range w.notes {
		switch {
		case n.question != question{subject, p.name}, slices.Contains(otherPeriods, n.period):
		case n.denies:
			denials = append(denials, n.value)
		default:
			give(n.value)
		}
	}
	for _, value := range denials {
		if !p.chained || slices.Contains(spellings, value) {
			denied = append(denied, p.meaning(value))
		}
	}
	return given, denied
}

// csv is the file of a source, with a prefix before its subjects and predicates.
func (w *world) csv(s source, prefix string) string {
	var text strings.Builder
	text.WriteString("id,date")
	for _, p := range w.predicates {
		text.WriteString("," + prefix + p.name)
	}
	for _, r := range s.rows {
		fmt.Fprintf(&text, "\n%s%s,%s", prefix, r.subject, r.date)
		for _, p := range w.predicates {
			fmt.Fprintf(&text, `,"%s"`, strings.Join(r.cells[p.name], ";"))
		}
	}
	return text.String() + "\n"
}

// mapping says how to read the file of a source, apart from its name and class.
func (w *world) mapping(s source, prefix string) string {
	var names, options []string
	for _, p := range w.predicates {
		names = append(names, prefix+p.name)
		if p.numeric && s.numbers {
			options = append(options, prefix+p.name+": {object_type: number}")
		} else if p.lists {
			options = append(options, prefix+p.name+`: {split: ";", ordered: false}`)
		}
	}
	keys := fmt.Sprintf("subject_column: id, keep_last: true, value_columns: [%s], columns: {%s}", strings.Join(names, ", "), strings.Join(options, ", "))
	if s.auto {
		keys += ", object_type: auto"
	}
	if w.dated {
		keys += ", timestamp_column: date"
	}
	if s.confidence != "" {
		keys += ", confidence: " + s.confidence
	}
	return "{" + keys + "}"
}

// job is the job file for some of the sources.
func (w *world) job(sources []source, prefix string) string {
	var text strings.Builder
	text.WriteString("sources:\n")
	for _, s := range sources {
		fmt.Fprintf(&text, "  %s%s: {file: %[2]s.csv, class: %s, mapping: %s}\n", prefix, s.name, s.class, w.mapping(s, prefix))
	}
	text.WriteString("predicates:\n")
	for _, p := range w.predicates {
		if p.preferred {
			fmt.Fprintf(&text, "  %s: {prefer: [%s%s]}\n", prefix+p.name, prefix, strings.Join(w.prefer, ", "+prefix))
		} else if p.description != "" {
			fmt.Fprintf(&text, "  %s: {%s}\n", prefix+p.name, p.description)
		}
	}
	fmt.Fprintf(&text, "aliases:\n  - {alias: NYC, canonical: New York}\n  - {alias: %s%s, canonical: %[1]s%[3]s}\n", prefix, otherName, mainName(otherName))
	return text.String()
}

func (w *world) String() string {
	text := w.job(w.sources, "")
	for _, s := range w.sources {
		text += "-- " + s.name + ".csv\n" + w.csv(s, "")
	}
	return text + fmt.Sprintf("notes: %v\ndecisions: %v", w.notes, w.decisions)
}
