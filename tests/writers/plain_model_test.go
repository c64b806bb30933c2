package writers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// plainModel uses claims without a writer. After each call the source says what was written, unless the
// result has said that it does not. Only then does the model take what the node says.
type plainModel struct {
	*history
	last map[string]plainClaim // by source
}

type plainClaim struct {
	value string
	hash  assertion.Hash
}

func (m *plainModel) step(source string) error {
	c, written := m.randomCall(source)
	c.Source = source
	results, err := m.do(c)
	if err != nil {
		return err
	}
	answer, err := m.db.Answer(m.ctx, client.Query{Subject: m.subject, Predicate: m.predicate})
	if err != nil {
		return err
	}

	got, final := says(answer, source), results[len(results)-1]
	if final.counts() && !m.isExpected(c, written, got) {
		return fmt.Errorf("%s says %v, and the writer was not told", source, got)
	}
	if !final.counts() && (final.WhyNot == nil || final.WhyNot.Detail == "") {
		return fmt.Errorf("%s does not count, and has no reason", final.Hash)
	}

	m.want[source] = got
	delete(m.last, source)
	if len(written) == 1 && final.counts() {
		m.last[source] = plainClaim{written[0], final.Hash}
	}
	return nil
}

// randomCall also returns the values that it states last.
func (m *plainModel) randomCall(source string) (call, []string) {
	last, known := m.last[source]
	one := m.values(1)
	switch kind := m.IntN(8); {
	case kind == 0 && known:
		return call{Do: "retract", Hashes: []assertion.Hash{last.hash}}, nil
	case kind <= 2 && known && one[0] != last.value:
		return call{Do: "correct", Rows: []row{m.row(one[0], m.date())}, Hashes: []assertion.Hash{last.hash}}, one
	case kind == 3:
		return call{Do: "assert_batch", Rows: []row{m.row(m.values(1)[0], m.date()), m.row(one[0], m.date())}}, one
	case kind == 4:
		list := m.values(pick(m.history, 2, 2, 3))
		return call{Do: "assert_batch", Rows: m.listRows(list, m.date())}, list
	default:
		return call{Do: "assert", Rows: []row{m.row(one[0], m.date())}}, one
	}
}

func (m *plainModel) listRows(list []string, date int64) []row {
	rows := make([]row, len(list))
	for i, value := range list {
		rows[i] = m.row(value, date)
		rows[i].Metadata = map[string]any{assertion.MetaList: strings.Join(list, "+")}
	}
	return rows
}

func (m *plainModel) isExpected(c call, written, got []string) bool {
	switch {
	case len(c.Hashes) > 0 && slices.Contains(got, m.last[c.Source].value):
		return false
	case c.Do == "retract":
		return true
	case m.predicate == "tags" && len(written) == 1: // one of many values is an addition
		return slices.Contains(got, written[0])
	default:
		return slices.Equal(got, written)
	}
}
