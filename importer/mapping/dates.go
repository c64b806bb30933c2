package mapping

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/importer/table"
)

// The order of day and month in a source's column of dates comes from the first of these that gives one:
//
//  1. the mapping's date format,
//  2. the order that the column had in the source's earlier files,
//  3. the source's dates in the column,
//  4. the source's other columns of dates, if they agree,
//  5. the timestamps and periods, if the file has no other source,
//  6. the description of the predicate,
//  7. the rest of the file: other sources in the column if they agree, or else the timestamps and periods.
//
// The first three are remembered for the next file.

const (
	// maxDateSurveys bounds the combinations of a column and a source that are surveyed one by one.
	maxDateSurveys = 20_000
	// maxRememberedSources bounds the sources of a file whose orders are looked up and remembered.
	maxRememberedSources = 100
)

// DateOrders has the order of day and month in each of a source's columns. In a table with a column of
// predicates, the keys are predicates.
type DateOrders map[string]table.DateFormat

// dateColumn reads a column whose predicate is described as a date.
type dateColumn struct {
	// reader has no Order, since that depends on the source.
	reader table.DateReader
	// described is the order in the predicate's description.
	described table.DateFormat
	// thisYear is the one in which the file is read.
	thisYear int
	// all has seen every date. It also stands for the sources that have no entry in bySource, of which
	// there are some if crowded is set.
	all      sourceDates
	bySource map[string]*sourceDates
	crowded  bool
}

// sourceDates are the dates of one source in one column.
type sourceDates struct {
	survey table.OrderSurvey
	order  table.DateFormat
	// why says for the report where the order comes from.
	why string
}

func (p *Plan) newDateColumn(c *valueColumn, described table.DateFormat) *dateColumn {
	m := p.GivenMapping()
	datesClaims := cmp.Or(m.TimestampColumn, m.Timestamp, m.ValidFromColumn, m.ValidFrom, m.ValidUntilColumn, m.ValidUntil) != ""
	d := &dateColumn{
		reader:    table.DateReader{Format: c.dateFormat, KeepsYears: datesClaims && !c.ownDateFormat},
		described: described,
		thisYear:  p.mapper.thisYear(),
		all:       sourceDates{survey: table.OrderSurvey{Format: c.dateFormat}},
		bySource:  map[string]*sourceDates{},
	}
	if p.source.name == "" {
		d.bySource[table.CleanName(m.Source)] = &d.all
	}
	return d
}

// surveyDate lets a column of dates see one of its cells.
func (p *Plan) surveyDate(c *valueColumn, row table.Row, cell table.Cell) {
	d := c.dates
	if d == nil || !c.hasValue(cell) {
		return
	}
	d.all.survey.Add(row.Line, cell.Trimmed())
	if p.source.name == "" {
		return
	}
	source := p.Source(row)
	if d.bySource[source] == nil {
		if p.dateSurveys == maxDateSurveys {
			d.crowded = true
			return
		}
		d.bySource[strings.Clone(source)] = new(sourceDates)
		p.dateSurveys++
	}
	d.bySource[source].survey.Add(row.Line, cell.Trimmed())
}

// chooseDateOrders settles the orders in all columns of dates. times has seen the timestamps and the periods.
func (p *Plan) chooseDateOrders(ctx context.Context, times *table.OrderSurvey) error {
	columns := slices.DeleteFunc(slices.Clone(p.columns.inOrder), func(c *valueColumn) bool { return c.dates == nil })
	orders, err := p.rememberedOrders(ctx, columns)
	if err != nil {
		return err
	}
	for _, c := range columns {
		if err := c.dates.chooseOwnOrders(c.Name, orders); err != nil {
			return fmt.Errorf("column %s: %w", table.Name(c.Name), err)
		}
	}
	ofTimes, _ := times.Proven() // times in both orders show nothing
	for _, c := range columns {
		c.dates.borrowOrders(orders, ofTimes)
	}
	if len(orders) <= maxRememberedSources {
		p.dateOrders = orders
	}
	return nil
}

// rememberedOrders has an entry for each source with dates, which the caller may change.
func (p *Plan) rememberedOrders(ctx context.Context, columns []*valueColumn) (map[string]DateOrders, error) {
	orders := map[string]DateOrders{}
	for _, c := range columns {
		for source := range c.dates.bySource {
			orders[source] = DateOrders{}
		}
	}
	if len(orders) > maxRememberedSources {
		return orders, nil
	}
	for _, source := range slices.Sorted(maps.Keys(orders)) {
		last, err := p.lookup.LastLayout(ctx, source)
		if err != nil {
			return nil, err
		}
		maps.Copy(orders[source], last.DateOrders)
	}
	return orders, nil
}

// chooseOwnOrders takes the orders from the mapping, from earlier files or from the sources' own dates, and
// enters them into orders. It fails if the dates contradict them.
func (d *dateColumn) chooseOwnOrders(column string, orders map[string]DateOrders) error {
	given := d.reader.Format
	if given.IsOrder() {
		if err := d.all.follow(given); err != nil {
			return err
		}
	} else if d.crowded {
		if err := d.all.choose(""); err != nil {
			return err
		}
	}
	for _, source := range slices.Sorted(maps.Keys(d.bySource)) {
		own := d.bySource[source]
		var err error
		if given.IsOrder() {
			err = own.follow(given)
		} else {
			err = own.choose(orders[source][column])
		}
		if err != nil && own != &d.all {
			err = fmt.Errorf("source %s: %w", table.Name(source), err)
		}
		if err != nil {
			return err
		}
		if own.order != "" {
			orders[source][column] = own.order
		}
	}
	return nil
}

// follow takes the order of the mapping. Dates in the opposite order are slips, and will be refused, if they
// are fewer than those that confirm it.
func (s *sourceDates) follow(given table.DateFormat) error {
	agreeing, _ := s.survey.Proofs(given)
	if against, example := s.survey.Proofs(given.Opposite()); against > 0 && against >= agreeing {
		return fmt.Errorf("%s has the %s, but the date format is %s: correct the file or --date-format, "+
			"or give the column its own date_format in the mapping", example, given.Opposite().InWords(), given)
	}
	s.order, s.why = given, "as the date format says"
	return nil
}

// choose takes the remembered order, or else the one that the dates prove, if any.
func (s *sourceDates) choose(remembered table.DateFormat) error {
	if !remembered.IsOrder() {
		proven, err := s.survey.Proven()
		_, example := s.survey.Proofs(proven)
		s.order, s.why = proven, "as "+example+" shows"
		return err
	}
	opposite := remembered.Opposite()
	if against, example := s.survey.Proofs(opposite); against > 0 {
		return fmt.Errorf("%s has the %s, but the source's earlier files had the %s: correct the file, or if the source "+
			"has changed its dates, choose --date-format %s", example, opposite.InWords(), remembered.InWords(), opposite)
	}
	s.order, s.why = remembered, "as in the source's earlier files"
	return nil
}

// borrowOrders gives an order to the sources that have none of their own in this column.
func (d *dateColumn) borrowOrders(orders map[string]DateOrders, ofTimes table.DateFormat) {
	inFile := cmp.Or(commonOrder(d.knownOrders()), ofTimes)
	hasOtherSources := len(orders) > 1 || d.crowded
	borrow := func(s *sourceDates, ofSource table.DateFormat) {
		switch {
		case s.order != "":
		case ofSource != "":
			s.order, s.why = ofSource, "as in the source's other columns"
		case inFile != "" && (!hasOtherSources || d.described == ""):
			s.order, s.why = inFile, "as other dates in the file show"
		default:
			s.order, s.why = d.described, "as the predicate is described"
		}
	}
	for source, own := range d.bySource {
		borrow(own, commonOrder(slices.Collect(maps.Values(orders[source]))))
	}
	borrow(&d.all, "")
}

// knownOrders lists the orders of those sources that have one.
func (d *dateColumn) knownOrders() (orders []table.DateFormat) {
	for _, own := range d.bySource {
		if own.order != "" {
			orders = append(orders, own.order)
		}
	}
	return orders
}

// commonOrder returns "" unless there are orders, and all are the same.
func commonOrder(orders []table.DateFormat) table.DateFormat {
	if len(orders) == 0 || slices.Contains(orders, orders[0].Opposite()) {
		return ""
	}
	return orders[0]
}

// inISO returns a date of a source in the form of ISO 8601, and any other cell as it is.
func (c *valueColumn) inISO(cell table.Cell, source string) (table.Cell, error) {
	if c.dates == nil || !c.hasValue(cell) {
		return cell, nil
	}
	reader := c.dates.reader
	reader.Order = cmp.Or(c.dates.bySource[source], &c.dates.all).order
	text, err := reader.ISO(cell.Trimmed())
	if err != nil || text == cell.Trimmed() {
		return cell, err
	}
	if year := shortYearIn(text, cell.Trimmed()); year != 0 {
		text = strings.Replace(text, strconv.Itoa(year), strconv.Itoa(c.shortYears.Place(year, c.dates.thisYear)), 1)
	}
	return table.Cell{Text: text, Kind: table.StringCell}, nil
}

// remarks explain how the dates are read.
func (d *dateColumn) remarks(years table.ShortYears) (remarks []string) {
	if d == nil {
		return nil
	}
	const most = 3
	for _, source := range slices.Sorted(maps.Keys(d.bySource)) {
		own := d.bySource[source]
		if !own.survey.NeedsOrder() {
			continue
		}
		if len(remarks) == most {
			remarks = append(remarks, "and so on for the other sources")
			break
		}
		remark := own.order.InWords() + ", " + own.why
		if own.order == "" {
			remark = own.survey.Ambiguous() + " may have the day or the month first: choose --date-format dmy or mdy"
		}
		if own != &d.all {
			remark = "from " + table.Name(source) + " " + remark
		}
		remarks = append(remarks, remark)
	}
	switch example := d.all.survey.ShortYear(); {
	case example == "":
	case d.reader.Format == "":
		remarks = append(remarks, "a year of two digits, as in "+example+", is read only with --date-format")
	case years == "":
		remarks = append(remarks, fmt.Sprintf("years of two digits, as in %s, are taken for 1969 to %d: see --short-years", example, d.thisYear+maxYearsAhead))
	}
	return remarks
}

// DateOrders returns the orders to remember for a source: those of its earlier files, with the ones that this
// file has proved or was given. The caller must not change them.
// They also say whether last days count.
func (p *Plan) DateOrders(source string) DateOrders {
	if p.lastDays {
		return withLastDays(p.dateOrders[source])
	}
	return p.dateOrders[source]
}
