package laws

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// dateStyles are ways in which sources write their dates.
var dateStyles = []struct{ layout, format string }{
	{"02.01.2006", "dmy"}, {"2/1/2006", "dmy"}, {"01/02/2006", "mdy"}, {"1-2-2006", "mdy"}, {"2 January 2006", "dmy"}, {time.DateOnly, "mdy"},
}

// TestLawsOfDates lets sources state the same days in different styles, through several editions. They must
// confirm each other whatever order the predicate is described with, also when a file no longer shows its own.
func TestLawsOfDates(t *testing.T) {
	for first, end := *seed, *seed+max(*runs/4, 1); first < end; first += runsOfANode {
		t.Run(fmt.Sprint("from ", first), func(t *testing.T) {
			cluster := startNode(t)
			for number := first; number < min(first+runsOfANode, end); number++ {
				t.Run(fmt.Sprint(number), func(t *testing.T) {
					r := &run{T: t, dice: diceOf(number), number: number, url: cluster.URLs()[0], api: cluster.Client()}
					checkDates(r.delivery())
				})
			}
		})
	}
}

func checkDates(d *delivery) {
	const subjects, editions, months = 5, 3, 12
	styles := shuffled(d.dice, dateStyles)[:4]
	for edition := range editions {
		// Only the first edition may show the order: by a late day of a month, or else by a format in the job.
		proves := edition == 0 && d.IntN(2) == 0
		days, want := make([]time.Time, subjects), "subject,opened,opened.verdict\n"
		for i := range days {
			days[i] = time.Date(1990+d.IntN(30), time.Month(1+d.IntN(months)), 1+d.IntN(months), 0, 0, 0, 0, time.UTC)
			if proves && i == 0 {
				days[i] = days[i].AddDate(0, 0, months)
			}
			want += fmt.Sprintf("r%d,%s,confirmed\n", i, days[i].Format(time.DateOnly))
		}
		job := "sources:\n"
		for number, style := range styles {
			text, format := fmt.Sprintf("id,%sopened\n", d.prefix), ""
			for i, day := range days {
				text += fmt.Sprintf("%sr%d,%s\n", d.prefix, i, day.Format(style.layout))
			}
			if edition == 0 && !proves {
				format = ", date_format: " + style.format
			}
			d.write(fmt.Sprint(number, ".csv"), text)
			job += fmt.Sprintf("  %ss%d: {file: %[2]d.csv, class: Expert, mapping: {subject_column: id, value_columns: [%[1]sopened]%[3]s}}\n", d.prefix, number, format)
		}
		job += fmt.Sprintf("predicates: {%sopened: {type: date%s}}\n", d.prefix, pick(d.dice, "", ", date_order: dmy", ", date_order: mdy"))
		d.stemectl("load", d.write("job.yaml", job), "--keyring", d.keyring())
		table := d.stemectl("table", "--subject", d.prefix, "--show", d.prefix+"opened", "--verdicts")
		if diff := cmp.Diff(want, strings.ReplaceAll(table, d.prefix, "")); diff != "" {
			d.Fatalf("an accident in edition %d with the styles %v (-want +got):\n%s\n%s", edition+1, styles, diff, job)
		}
	}
}
