package advice

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/importer/table"
)

var (
	// timeName matches the headings under which a bare number can be a year or unix time.
	timeName  = regexp.MustCompile(`(?i)(^|[ _.-])(year|jahr|date|time|datetime|timestamp|ts|epoch|at)($|[ _.-])`)
	clockTime = regexp.MustCompile(`^\d\d?:\d\d(:\d\d)?$`)
)

// timeCells is what a Survey has seen of the times in a column.
type timeCells struct {
	count, others int
	// clocks counts those with a time of day.
	clocks int
	// unfit says that they cannot date claims: some have no day, lie before 1970 or ahead, or are less than a second apart.
	unfit bool

	lastText string
	last     time.Time
}

func (t *timeCells) add(heading, text string) {
	const patience = 3 // parsing is slow, so a column of something else is soon given up
	if t.others > patience+t.count {
		return
	}

	moment, ok := parseTime(heading, text)
	switch {
	case clockTime.MatchString(text):
		t.unfit = true
	case !ok:
		t.others++
		return
	case moment.Unix() < 0, moment.After(time.Now()), moment.Unix() == t.last.Unix() && text != t.lastText:
		t.unfit = true
	}

	t.count++
	t.lastText, t.last = text, moment
	if strings.Contains(text, ":") {
		t.clocks++
	}
}

func parseTime(heading, text string) (time.Time, bool) {
	if table.IsNumber(text) && !timeName.MatchString(heading) {
		return time.Time{}, false
	}

	for _, format := range []table.DateFormat{"", table.DayFirst, table.MonthFirst} {
		if moment, err := table.ParseTime(text, format, time.UTC); err == nil {
			return moment, true
		}
	}
	return time.Time{}, false
}

// nearlyAll is the share of the rows that leaves room for a footnote or a row that was entered twice.
const nearlyAll = 0.95

func (c *column) holdsTimes() bool {
	return c.filled > 0 && float64(c.times.count) >= nearlyAll*float64(c.filled)
}

// timeColumns returns those of some columns that have a time in nearly every row.
func (s *Survey) timeColumns(columns []*column) []*column {
	return slices.DeleteFunc(slices.Clone(columns), func(c *column) bool {
		return c == nil || float64(c.times.count) < nearlyAll*float64(s.rows) || !c.holdsTimes()
	})
}
