package laws

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/rows"
)

// TestLawsOfIDs takes a job that matches through editions in which ids change and are reused. No key passes to
// another thing, and no decision is lost. Once a person
// has answered all pairs truthfully, every key and decision is with the thing that it began with.
func TestLawsOfIDs(t *testing.T) {
	for first, end := *seed, *seed+max(*runs/2, 1); first < end; first += runsOfANode {
		t.Run(fmt.Sprint("from ", first), func(t *testing.T) {
			cluster := startNode(t)
			for number := first; number < min(first+runsOfANode, end); number++ {
				t.Run(fmt.Sprint(number), func(t *testing.T) {
					r := &run{T: t, dice: diceOf(number), number: number, url: cluster.URLs()[0], api: cluster.Client()}
					checkIDs(r.delivery())
				})
			}
		})
	}
}

// listing is what a source says of a company. Only the test knows which company that is.
type listing struct {
	company    int
	name, town string
}

// market has the listings of all sources, by the names of their records without the prefix, such as "s0:17".
type market map[string]listing

const marketSources, marketCompanies = 3, 14

// marketMaker draws a market and its editions. It never gives a company's number or a fresh id twice.
type marketMaker struct {
	dice
	numbers int
}

func (m *marketMaker) number() int {
	m.numbers++
	return m.numbers
}

func (m *marketMaker) word() string {
	word := ""
	for range 4 {
		word += pick(m.dice, strings.Split("bcdfghklmnprstvz", "")...) + pick(m.dice, "a", "e", "i", "o", "u")
	}
	return word
}

func (m *marketMaker) company() listing {
	return listing{m.number(), m.word() + " " + m.word(), m.word()}
}

func (m *marketMaker) market() market {
	all := market{}
	for i := range marketCompanies {
		l := m.company()
		for _, source := range shuffled(m.dice, []int{0, 1, 2})[:1+i%marketSources] {
			all[fmt.Sprintf("s%d:%d", source, l.company)] = l
		}
	}
	return all
}

func (all market) recordsOf(company int) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(record string) bool { return all[record].company != company })
}

func sourceOf(record string) string { return record[:strings.Index(record, ":")+1] }

// events are what may happen to a company in some of its sources.
var events = []func(m *marketMaker, all market, records []string){
	func(m *marketMaker, all market, records []string) { // it gets another id
		for _, record := range records {
			all[fmt.Sprint(sourceOf(record), m.number())] = all[record]
			delete(all, record)
		}
	},
	func(m *marketMaker, all market, records []string) { // it gets another id, and its name is spelled differently
		for _, record := range records {
			l := all[record]
			l.name += "s"
			all[fmt.Sprint(sourceOf(record), m.number())] = l
			delete(all, record)
		}
	},
	func(m *marketMaker, all market, records []string) { // a stranger gets its id
		stranger := m.company()
		for _, record := range records {
			all[record] = stranger
		}
	},
	func(m *marketMaker, all market, records []string) { // it gets another id, and a stranger gets the old one
		stranger := m.company()
		for _, record := range records {
			all[fmt.Sprint(sourceOf(record), m.number())], all[record] = all[record], stranger
		}
	},
	func(m *marketMaker, all market, records []string) { // it is renamed, and moves
		renamed := m.company()
		for _, record := range records {
			renamed.company = all[record].company
			all[record] = renamed
		}
	},
}

// edition lets each event happen to one of some companies.
func (m *marketMaker) edition(before market, companies []int) market {
	after := maps.Clone(before)
	for i, company := range companies {
		records := shuffled(m.dice, before.recordsOf(company))
		events[i%len(events)](m, after, records[:1+m.IntN(len(records))])
	}
	return after
}

// loadMarket loads the edition of a week. From week to week, prices creep within their tolerance, and grades form other ties.
func (d *delivery) loadMarket(all market, week int) {
	job := "predicates: {price: {type: number, tolerance: 1%}}\nsources:\n"
	for i := range marketSources {
		text := "id,name,town,staff,price,grade\n"
		for _, record := range shuffled(d.dice, slices.Sorted(maps.Keys(all))) {
			if id, own := strings.CutPrefix(record, fmt.Sprintf("s%d:", i)); own {
				l := all[record]
				text += fmt.Sprintf("%s,%s,%s,staff of %d,%d,grade %d\n", id, l.name, l.town, l.company, 1000+i+week*(l.company%3), (i+week*l.company)%2)
			}
		}
		d.write(fmt.Sprint(i, ".csv"), text)
		job += fmt.Sprintf("  %ss%d: {file: %[2]d.csv, class: Expert, mapping: {subject_column: id, value_columns: [name, town, staff, price, grade]}}\n", d.prefix, i)
	}
	job += fmt.Sprintf("match: {by: [name, town], prefix: %s}\n", d.prefix)
	d.stemectl("load", d.write("job.yaml", job), "--keyring", d.keyring(), "--allow-removals", "--take-over")
}

// marketRow is a row of the table.
type marketRow struct {
	records []string
	staff   v1.TableCell
}

// marketRows returns the rows by their keys.
func (d *delivery) marketRows() map[string]marketRow {
	q, all := client.TableQuery{IDs: true}, map[string]marketRow{}
	q.Subject = d.prefix + "*"
	_, err := d.api.Table(d.Context(), q, func(*v1.TableHeader) error { return nil }, func(r *v1.TableRow) error {
		row := marketRow{staff: r.Cells["staff"]}
		for i := range marketSources {
			if ids, has := r.Cells[fmt.Sprintf("%ss%d.id", d.prefix, i)].Value.(string); has {
				for id := range strings.SplitSeq(ids, "; ") {
					row.records = append(row.records, fmt.Sprintf("s%d:%s", i, id))
				}
			}
		}
		all[r.Subject] = row
		return nil
	})
	d.check(err)
	return all
}

// waitingPairs are those of this delivery.
func (d *delivery) waitingPairs() []rows.Pair {
	queue, err := rows.Waiting(d.Context(), d.api)
	d.check(err)
	return slices.DeleteFunc(queue.Pairs, func(p rows.Pair) bool { return !strings.HasPrefix(p.A.Name, d.prefix) })
}

// answerTruthfully goes by what a reviewer is shown, in which the staff gives the company away.
func (d *delivery) answerTruthfully(pairs []rows.Pair) {
	for _, p := range pairs {
		first, err := rows.Values(d.Context(), d.api, p.A.Name)
		second, other := rows.Values(d.Context(), d.api, p.B.Name)
		d.check(cmp.Or(err, other))
		if len(first["staff"]) != 1 || len(second["staff"]) != 1 {
			d.Fatalf("the pair %+v is shown with %v and %v", p, first, second)
		}
		answer := "different"
		if first["staff"][0] == second["staff"][0] {
			answer = "same"
		}
		d.stemectl("pairs", answer, p.A.Name, p.B.Name)
	}
}

func decisionOn(company int) string { return fmt.Sprint("counted at ", company) }

func checkIDs(d *delivery) {
	maker := &marketMaker{dice: d.dice}
	before := maker.market()
	d.loadMarket(before, 0)
	keys := map[int]string{}
	for key, row := range d.marketRows() {
		keys[before[row.records[0]].company] = key
	}
	companies := shuffled(d.dice, slices.Sorted(maps.Keys(keys)))
	for _, company := range companies[:2*len(events)] {
		d.stemectl("settle", "--subject", keys[company], "--predicate", "staff", "--type", "text", "--value", decisionOn(company), "--reason", "counted")
	}
	var touched []int
	for some := range slices.Chunk(companies[:2*len(events)], len(events)) {
		after := maker.edition(before, some)
		if d.oneIn(2) {
			d.keys = fmt.Sprint("keys", maker.number())
		}
		d.loadMarket(after, 0)
		touched = append(touched, some...)
		table, pairs := d.marketRows(), d.waitingPairs()
		for _, company := range touched {
			asked := slices.ContainsFunc(pairs, func(p rows.Pair) bool { return p.A.Key == keys[company] || p.B.Key == keys[company] })
			d.checkKey(company, table[keys[company]], before, after, asked)
		}
		d.answerTruthfully(pairs)
		table = d.marketRows()
		for _, company := range touched {
			d.checkKey(company, table[keys[company]], before, after, false)
		}
		if d.Failed() {
			d.Fatalf("-seed %d -runs 1 repeats this. The market went from\n%v\nto\n%v\nwith the pairs\n%+v", d.number, before, after, pairs)
		}
		before = after
	}
}

// checkKey checks the row that has the first key of a company. asked says that a pair about that row waits for a person.
func (d *delivery) checkKey(company int, row marketRow, before, after market, asked bool) {
	d.Helper()
	earlier, now := before.recordsOf(company), after.recordsOf(company)
	var unchanged []string
	for _, record := range now {
		if slices.ContainsFunc(earlier, func(old string) bool { return sourceOf(old) == sourceOf(record) && before[old] == after[record] }) {
			unchanged = append(unchanged, record)
		}
	}
	mostlyUnchanged := 2*len(unchanged) > len(earlier)
	hasStranger := slices.ContainsFunc(row.records, func(record string) bool { return after[record].company != company })
	hasCompany := slices.ContainsFunc(row.records, func(record string) bool { return after[record].company == company })
	hasUnchanged := !slices.ContainsFunc(unchanged, func(record string) bool { return !slices.Contains(row.records, record) })
	switch {
	case hasStranger || mostlyUnchanged && !hasUnchanged:
		d.Errorf("the key of company %d has passed to %v, although %v are unchanged", company, row.records, unchanged)
	case !asked && len(now) > 0 && !hasCompany:
		d.Errorf("the key of company %d has gone from it to %v, and nobody is asked", company, row.records)
	}
	decided := row.staff.Verdict == v1.VerdictSettled || row.staff.Verdict == v1.VerdictChallenged
	if !decided || row.staff.Value != decisionOn(company) {
		d.Errorf("the decision on company %d is lost: its key has %+v", company, row.staff)
	}
}
