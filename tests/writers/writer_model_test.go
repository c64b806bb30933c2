package writers

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// writerModel predicts every answer without reading any. A source says its last undated statement, or else
// the last one with the latest date. Stating a dated row again changes nothing.
type writerModel struct {
	*history
	stated map[string][]*statement // by source, in the order of the calls
	// unordered says that a write was never on top, because another overlapped it or it was reported not to count.
	// Which statement a retraction would bring back then depends on the clocks.
	unordered bool
}

type statement struct {
	row
	hashes    []assertion.Hash
	retracted bool
	// corrects says that it has its date and period from the statement that it has corrected, and is no row of a job.
	corrects bool
}

// The periods of rows are past, present or announced.
const longAgo, ago, ahead = "2001", "2002-06-01", "2200"

func (r row) holdsNow() bool { return r.ValidUntil != ago && r.ValidFrom != ahead }

func (r row) values() []string {
	if one, ok := r.Value.(string); ok {
		return []string{one}
	}
	return r.Value.([]string)
}

// top returns the statement that counts for a source, or nil.
func (m *writerModel) top(source string) (top *statement) {
	date := func(s *statement) int64 { return cmp.Or(s.Timestamp, math.MaxInt64) }
	for _, s := range m.stated[source] {
		if !s.retracted && s.holdsNow() && (top == nil || date(s) >= date(top)) {
			top = s
		}
	}
	return top
}

func (m *writerModel) says(source string) []string {
	if top := m.top(source); top != nil {
		return top.values()
	}
	return nil
}

func (m *writerModel) step(source string) error {
	err := m.randomCall(source)
	m.want[source] = m.says(source)
	return err
}

func (m *writerModel) randomCall(source string) error {
	top := m.top(source)
	switch kind := m.IntN(16); {
	case kind < 2 && top != nil && !m.unordered:
		return m.retract(source, top)
	case kind < 4 && top != nil:
		return m.correct(source, top)
	case kind < 6 && top != nil:
		return m.rerun(source)
	case kind == 6:
		return m.overlap(source)
	case kind == 7, kind == 8:
		return m.set("unset", source, m.row([]string{}, m.date()))
	case kind == 9, kind == 10:
		return m.set("set_many", source, m.randomRow(), m.randomRow(), m.randomRow())
	default:
		return m.set("set", source, m.randomRow())
	}
}

func (m *writerModel) randomRow() row {
	r := m.row(m.values(1)[0], m.date())
	if m.oneIn(3) {
		r.Value = m.values(pick(m.history, 0, 2, 2, 3))
	}
	if m.oneIn(6) {
		period := pick(m.history, [2]string{longAgo, ago}, [2]string{ago, ahead}, [2]string{ahead, ""})
		r.ValidFrom = period[0]
		r.ValidUntil = period[1]
	}
	return r
}

func (m *writerModel) set(do, source string, rows ...row) error {
	results, err := m.do(call{Do: do, Source: source, Rows: rows})
	if err != nil {
		return err
	}

	for i, r := range rows {
		if err := m.record(source, r, results[i], rows[i+1:]...); err != nil {
			return fmt.Errorf("row %d: %w", i, err)
		}
	}
	return nil
}

// record adds a row to the model, and checks its result. later are the rows that follow it in its call.
func (m *writerModel) record(source string, r row, got result, later ...row) error {
	earlier := slices.IndexFunc(m.stated[source], func(s *statement) bool { return r.Timestamp != 0 && !s.corrects && reflect.DeepEqual(s.row, r) })
	if earlier < 0 {
		m.stated[source] = append(m.stated[source], &statement{row: r, hashes: got.Hashes})
	} else if got.Status != v1.StatusExists || !slices.Equal(got.Hashes, m.stated[source][earlier].hashes) {
		return fmt.Errorf("a second run has stored %v", got.Hashes)
	}

	if r.Timestamp == 0 && !got.counts() {
		return fmt.Errorf("an undated row does not count: %+v", got.WhyNot)
	}

	// A dated row is committed before the second try of an earlier row, and then agrees with what came before the call.
	agrees := slices.Equal(m.says(source), r.values()) || slices.Equal(m.want[source], r.values())
	// A request that is sent again is judged when all of its rows are stored.
	restated := got.Status == v1.StatusExists && slices.ContainsFunc(later, func(other row) bool {
		return other.holdsNow() && slices.Equal(other.values(), r.values())
	})
	if r.holdsNow() && got.counts() && !agrees && !restated {
		return fmt.Errorf("it is said to count, but the source says %v", m.says(source))
	}
	return nil
}

// rerun states all dated rows again, as a job does that runs twice.
func (m *writerModel) rerun(source string) error {
	rows := []row{}
	for _, s := range m.stated[source] {
		if s.Timestamp != 0 && !s.corrects {
			rows = append(rows, s.row)
		}
	}
	return m.set("set_many", source, append(rows, m.randomRow())...)
}

// overlap loses the response to a set, and sets another value before the retry. That one must stay.
func (m *writerModel) overlap(source string) error {
	values := m.values(2)
	first, second := m.row(values[0], 0), m.row(values[1], 0)
	m.trace = append(m.trace, "the next response is lost, and Go sets "+values[1]+" before the retry")
	m.unordered = true

	var other reply
	done := make(chan error, 1)
	m.proxy.loseNext(func() {
		var err error
		other, err = m.bystander.call(call{Do: "set", URL: m.proxy.URL + "/", Source: source, Rows: []row{second}}) // a client of its own
		done <- err
	})
	if err := m.set("set", source, first); err != nil {
		return err
	}

	if err := <-done; err != nil {
		return err
	}
	if other.Code != "" {
		return fmt.Errorf("the other set failed: %s", other.Message)
	}
	return m.record(source, second, other.Results[0])
}

func (m *writerModel) retract(source string, s *statement) error {
	for _, hash := range s.hashes {
		if _, err := m.do(call{Do: "retract", Source: source, Hashes: []assertion.Hash{hash}}); err != nil {
			return err
		}
	}

	m.withdraw(source, s)
	return nil
}

// withdraw takes a statement out of the model. Two corrections to one value within a second are the same claim.
func (m *writerModel) withdraw(source string, s *statement) {
	for _, other := range m.stated[source] {
		if other.hashes[0] == s.hashes[0] {
			other.retracted = true
		}
	}
}

// correct replaces a statement by one value. If that is reported not to count, nothing may have changed.
func (m *writerModel) correct(source string, s *statement) error {
	others := slices.DeleteFunc(m.values(3), func(value string) bool { return value == s.Value }) // a claim cannot correct itself
	r := m.row(pick(m.history, others...), 0)
	results, err := m.do(call{Do: "correct", Source: source, Rows: []row{r}, Hashes: s.hashes})
	if err != nil {
		return err
	}

	if !results[0].counts() {
		m.unordered = true
		return nil
	}
	m.withdraw(source, s)
	r.Timestamp, r.ValidFrom, r.ValidUntil = s.Timestamp, s.ValidFrom, s.ValidUntil
	m.stated[source] = append(m.stated[source], &statement{row: r, hashes: []assertion.Hash{results[0].Hash}, corrects: true})
	return nil
}
