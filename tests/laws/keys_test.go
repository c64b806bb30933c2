package laws

import (
	"encoding/csv"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/rows"
)

// TestLawsOfKeysAndChanges renumbers and reuses ids, decides, splits, merges, undoes and repeats. After every step, no key has
// passed to another thing, and a copy that only applies the changes equals the table. A diff waits for the end of its
// last second, so there are few runs.
func TestLawsOfKeysAndChanges(t *testing.T) {
	for number := *seed; number < *seed+max(*runs/8, 1); number++ {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			cluster := startNode(t)
			r := &run{T: t, dice: diceOf(number), number: number, url: cluster.URLs()[0], api: cluster.Client()}
			f := &follower{delivery: r.delivery(), cells: map[assertion.Question]string{}, owners: map[string]int{}}
			f.followSeasons()
		})
	}
}

// follower is another system, which stores keys and keeps a copy of the table.
type follower struct {
	*delivery
	// cells are the copy as of the second since.
	cells map[assertion.Question]string
	since int64
	// owners has the company that each key has named.
	owners map[string]int
}

// renumbered deals the ids of one source anew.
func (m *marketMaker) renumbered(before market) market {
	source := fmt.Sprintf("s%d:", m.IntN(marketSources))
	records := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(record string) bool { return sourceOf(record) != source })
	after := maps.Clone(before)
	for i, record := range shuffled(m.dice, records) {
		after[record] = before[records[i]]
	}
	return after
}

func (f *follower) followSeasons() {
	maker := &marketMaker{dice: f.dice}
	base := f.prefix + f.prefix // that of the job, and that of its sources
	before := maker.market()
	f.loadMarket(before, 0)
	keys := f.follow("the first load", before)
	companies := shuffled(f.dice, slices.Sorted(maps.Values(f.owners)))
	for week := 1; week <= 2; week++ {
		some := companies[(week-1)*len(events):][:len(events)]
		var pairs []rows.Answer
		for _, company := range some {
			records := before.recordsOf(company)
			f.stemectl("settle", "--subject", keys[records[0]], "--predicate", "staff", "--type", "text", "--value", decisionOn(company), "--reason", "counted")
			for _, other := range records[1:] {
				pairs = append(pairs, rows.Answer{A: base + records[0], B: base + other})
			}
		}
		for _, step := range []string{"decisions and splits", "merges"} {
			for i := range pairs {
				pairs[i].Same = step == "merges"
			}
			_, err := rows.Decide(f.Context(), f.api, pairs, rows.Author{})
			f.check(err)
			f.follow(step, before)
		}
		after := maker.edition(before, some)
		if week == 2 {
			after = maker.renumbered(after)
		}
		f.loadMarket(after, week)
		loaded := f.follow("an edition", after)
		f.answerTruthfully(f.waitingPairs())
		answered := f.follow("answers", after)
		f.stemectl("imports", "undo", "last", "--keyring", f.keyring())
		f.follow("an undo", before)
		f.loadMarket(after, week)
		for record, key := range f.follow("the same edition again", after) {
			if key != loaded[record] && key != answered[record] {
				f.Errorf("in week %d, %s has the key %s, but had %s and then %s", week, record, key, loaded[record], answered[record])
			}
		}
		f.answerTruthfully(f.waitingPairs())
		keys = f.follow("answers again", after)
		before = after
	}
}

// sheet returns the rows of the CSV that a command prints, by the names of the columns.
func (f *follower) sheet(arguments ...string) (all []map[string]string) {
	lines, err := csv.NewReader(strings.NewReader(f.stemectl(append(arguments, "--exact-csv")...))).ReadAll()
	f.check(err)
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, cell := range line {
			row[lines[0][i]] = cell
		}
		all = append(all, row)
	}
	return all
}

// follow applies the changes of a step and checks both laws. It returns the key of each record.
func (f *follower) follow(step string, current market) map[string]string {
	f.Helper()
	keys := map[string]string{}
	for key, row := range f.marketRows() {
		for _, record := range row.records {
			keys[record] = key
			f.names(step, key, current[record].company)
		}
	}
	now := time.Now().Unix()
	for _, change := range f.sheet("diff", "-o", "csv", "--from", fmt.Sprint("@", f.since), "--to", fmt.Sprint("@", now)) {
		q := assertion.Question{Subject: change["KEY"], Predicate: change["PREDICATE"]}
		if f.cells[q] != change["VALUE_BEFORE"] {
			f.Errorf("after %s, the change %v does not begin with %q", step, change, f.cells[q])
		}
		f.cells[q] = change["VALUE_AFTER"]
		if change["VERDICT"] == "none" {
			delete(f.cells, q)
		}
		if successor := change["SUCCESSOR"]; successor != "" {
			f.names(step, successor, f.owners[q.Subject])
		}
	}
	f.since = now
	table := map[assertion.Question]string{}
	for _, row := range f.sheet("table") {
		for column, value := range row {
			if column != "subject" && value != "" {
				table[assertion.Question{Subject: row["subject"], Predicate: column}] = value
			}
		}
	}
	if diff := cmp.Diff(table, f.cells); diff != "" {
		f.Fatalf("after %s (-table +copy):\n%s", step, diff)
	}
	return keys
}

// names notes that a key names a company, which must be the only one that it ever does.
func (f *follower) names(step, key string, company int) {
	f.Helper()
	if owner, known := f.owners[key]; known && owner != company {
		f.Fatalf("after %s, the key %s has passed from company %d to %d; -seed %d -runs 1 repeats this", step, key, owner, company, f.number)
	}
	f.owners[key] = company
}
