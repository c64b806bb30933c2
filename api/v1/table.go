package v1

import (
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// What the cells of GET /v1/table may carry besides their value and verdict.
const (
	TableWithSources = "sources"
	TableWithAnswers = "answers"
)

// MaxTableEntities bounds how often the parameter entity of GET /v1/table may be given.
const MaxTableEntities = 100

// MaxTableImports bounds how often the parameter import of GET /v1/table may be given.
const MaxTableImports = 50

// VerdictOpen is no verdict, but selects in a filter the questions that wait for a person. Those are the ones
// with one of the WaitingVerdicts that no standing rule decides.
const VerdictOpen = "open"

// WaitingVerdicts returns the verdicts of the questions that wait for a person's decision.
func WaitingVerdicts() []string { return []string{VerdictDisputed, VerdictTied, VerdictChallenged} }

// CellVerdicts returns the verdicts that a cell of the table can have, which are all but none.
func CellVerdicts() []string {
	return []string{VerdictConfirmed, VerdictSingleSource, VerdictLeading, VerdictDisputed, VerdictTied, VerdictSettled, VerdictChallenged}
}

// TableLine is one line of GET /v1/table. The header comes first, then the rows, then the end or
// an error. A line without any field only keeps the connection alive.
type TableLine struct {
	Header *TableHeader `json:"header,omitempty"`
	Row    *TableRow    `json:"row,omitempty"`
	// End closes a complete table. A stream without it was cut off.
	End *TableEnd `json:"end,omitempty"`
	// Error says why the table cannot be completed.
	Error string `json:"error,omitempty"`
}

// TableHeader describes the rows of a table.
type TableHeader struct {
	Columns []TableColumn `json:"columns"`
	// Schema has the columns for formats with types, if those are more: a predicate with a described
	// type is among them even if it has no answer.
	Schema []TableColumn `json:"schema,omitempty"`
	Lens   string        `json:"lens"`
	// Index is the log index of the state that all rows come from.
	Index uint64 `json:"index"`
}

// TableColumn is a predicate of a table.
type TableColumn struct {
	Predicate string `json:"predicate"`
	// Unit is the unit of its numbers, if its description has one.
	Unit string `json:"unit,omitempty"`
	// Type is that of its typed cells, in which a date is a text such as 2024-03-05. It follows from
	// the description. A column without one has the type that holds all its values, which only a
	// table without rows states.
	Type assertion.ValueType `json:"type,omitempty" constraint:"enum=text|number|integer|boolean|date"`
	// List says that its typed cells are lists. A single value stands for a list of one.
	List bool `json:"list,omitempty"`
	// Whole says, in a table without rows, that a column without a described type has a whole number in
	// every row of the full table.
	Whole bool `json:"whole,omitempty"`
}

// Widen makes a column without a described type hold a cell's value. A mixture of types is text.
func (c *TableColumn) Widen(value any) {
	kind := assertion.TypeText
	switch value := value.(type) {
	case nil:
		return
	case []any:
		c.List = true
		for _, item := range value {
			c.Widen(item)
		}
		return
	case float64:
		kind = assertion.TypeNumber
	case bool:
		kind = assertion.TypeBoolean
	case string:
		if day, err := time.Parse(time.DateOnly, value); err == nil && day.Year() > 0 {
			kind = assertion.TypeDate
		}
	}
	if c.Type != "" && c.Type != kind {
		kind = assertion.TypeText
	}
	c.Type = kind
}

// TableRow has the answers on one entity.
type TableRow struct {
	// Subject is the entity's main name.
	Subject string `json:"subject"`
	// Label is what people call a row of matched records. Only a table with whole answers has it.
	Label string `json:"label,omitempty"`
	// Cells are the answers by predicate. A predicate without an answer is left out.
	Cells map[string]TableCell `json:"cells"`
}

// TableCell is the answer to one question.
type TableCell struct {
	// Value is a number, a boolean or a text, a list of those if several hold, or null if the answer
	// is that nobody knows. Of tied values it is the first, and a denial is a text such as "not flu".
	Value   any    `json:"value"`
	Verdict string `json:"verdict" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged|expired"`
	Held
	// Typed is the value in the type of its column. It is left out if that is Value itself.
	Typed *TypedValue `json:"typed,omitempty"`
	// Rule is the standing rule of the predicate that chose the value, if one did.
	Rule *StandingRule `json:"rule,omitempty"`
	// Via is set if the column passes through a reference, as advisory.severity does.
	Via *Via `json:"via,omitempty"`
	// Sources are the names of the strongest sources, at most 5 for each value, if they were asked for.
	Sources []string `json:"sources,omitempty"`
	// Rivals are the values that are tied with Value, and the 10 strongest against it, in words, if they were asked for.
	Rivals []string `json:"rivals,omitempty"`
	// Answer is the whole answer, if it was asked for. Its shown values are not limited to 100.
	Answer *Answer `json:"answer,omitempty"`
	// HistoryExpired says that the table is of a time before this horizon. The verdict is then expired, and the value null.
	HistoryExpired *QuestionHorizon `json:"history_expired,omitempty"`
}

// TypedValue is an answer in the type of its column.
type TypedValue struct {
	// Value has what fits the type, and is null if nothing does.
	Value any `json:"value"`
	// Timestamps is set in a column of dates if the answer has a time of day. It is Value with each such date replaced by
	// its moment, as RFC 3339 in UTC. Formats with types then make the whole column one of timestamps.
	Timestamps any `json:"timestamps,omitempty"`
	// Misfit says that the answer, or a part of it, does not fit and was left out.
	Misfit bool `json:"misfit,omitempty"`
}

// TableEnd is the last line of a complete table.
type TableEnd struct {
	// Rows counts the rows that were sent.
	Rows int `json:"rows"`
	// Total counts the rows of all pages, or with `after` those behind that name.
	Total int `json:"total"`
	// AtLeast says that the rows after this page were not counted, because total=false was given.
	AtLeast    bool   `json:"at_least,omitempty"`
	NextCursor string `json:"next_cursor,omitempty"`
	// NextAfter is the last subject of an unsorted page, if more follow. As `after`, it continues behind that name.
	NextAfter string `json:"next_after,omitempty"`
	// Expired says that rows may be missing or out of order, because the past of a question that selects or sorts them
	// has expired.
	Expired bool `json:"expired,omitempty"`
	// Notes say what a reader of the values alone would miss, such as ties.
	Notes []string `json:"notes,omitempty"`
}

// ParseSort reads the parameter sort. A - in front reverses the order, and a + keeps one that begins the predicate.
func ParseSort(sort string) (predicate string, descending bool) {
	if strings.HasPrefix(sort, "+") && strings.HasPrefix(strings.TrimLeft(sort, "+"), "-") {
		return sort[1:], false
	}
	return strings.CutPrefix(sort, "-")
}

// AscendingBy is the parameter sort that puts the lowest values of a predicate first.
func AscendingBy(predicate string) string {
	if strings.HasPrefix(strings.TrimLeft(predicate, "+"), "-") {
		return "+" + predicate
	}
	return predicate
}
