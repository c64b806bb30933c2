package changes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// partsPerChunk is the number of parts in which a full chunk of an import is read.
const partsPerChunk = 20

// questionList has each question that one chunk has touched, once, under the name that a diff shows.
//
// The list of an import is made in parts, which are read only when a page reaches them. It is ordered by name
// within each part. The states of an import never change, so every node makes the same parts. Between two
// times, a later page may see a later state, so that list is made at once, as a single part.
type questionList struct {
	key       listKey
	chunk     chunk
	questions []assertion.Question
	listed    map[assertion.Question]bool
	// starts has the position at which each part begins.
	starts []int
}

// openList returns the list that the cursor points into, as far as an earlier page has made it.
func (d *DiffRequest) openList(before, after query.Reader) (*questionList, error) {
	key, err := d.listKey(after)
	if err != nil {
		return nil, err
	}
	list := d.Lists.take(key)
	if list != nil && d.To < list.chunk.nextBoundary { // the end of a diff up to the present moves on
		list.chunk.attach(d, before, after)
		return list, nil
	}
	list = &questionList{key: key, listed: map[assertion.Question]bool{}}
	if key.inParts {
		list.chunk.partSize = max(1, after.Engine.Limits.ChunkSize/partsPerChunk)
	}
	list.chunk.attach(d, before, after)
	return list, list.chunk.begin()
}

// version changes with whatever may move a question of an import to another part.
func (l *questionList) version() string {
	if !l.key.inParts {
		return ""
	}
	return fmt.Sprintf("%d.%d.%d", l.key.purged, l.key.first, l.key.last)
}

// start is the position of the first question behind a cursor. If the parts have changed, the chunk begins again.
func (l *questionList) start(c DiffCursor) (int, error) {
	if c.version != l.version() {
		return 0, nil
	}
	for len(l.starts) <= c.part {
		if l.chunk.complete {
			return 0, cluster.ErrBadCursor
		}
		if err := l.readPart(); err != nil {
			return 0, err
		}
	}
	first, end := l.starts[c.part], len(l.questions)
	if c.part+1 < len(l.starts) {
		end = l.starts[c.part+1]
	}
	return first + sort.Search(end-first, func(i int) bool { return l.questions[first+i].Compare(c.after) > 0 }), nil
}

// cursorBehind returns the cursor of the page that follows the question at a position.
func (l *questionList) cursorBehind(position int) DiffCursor {
	part := sort.SearchInts(l.starts, position+1) - 1
	return DiffCursor{chunk: l.key.chunk, after: l.questions[position], part: part, version: l.version()}
}

// mayHave reports whether a question may be at a position, without reading anything.
func (l *questionList) mayHave(position int) bool {
	return position < len(l.questions) || !l.chunk.complete
}

// reach reads parts until the list has a question at a position, and reports whether it has one.
func (l *questionList) reach(position int) (bool, error) {
	for position >= len(l.questions) && !l.chunk.complete {
		if err := l.readPart(); err != nil {
			return false, err
		}
	}
	return position < len(l.questions), nil
}

// readPart appends the questions of the next part that no earlier one had.
func (l *questionList) readPart() error {
	if err := l.chunk.readPart(); err != nil {
		return err
	}
	if !l.chunk.diff.Aliases {
		if err := l.chunk.addDecidedAliases(); err != nil {
			return err
		}
	}

	part, err := l.chunk.joined()
	if err != nil {
		return err
	}
	l.starts = append(l.starts, len(l.questions))
	for _, q := range part {
		if !l.listed[q] {
			l.listed[q] = true
			l.questions = append(l.questions, q)
		}
	}
	return nil
}

// size is about how many bytes the list keeps in use.
func (l *questionList) size() int {
	const perQuestion, perName = 128, 32
	bytes := 0
	for _, q := range l.questions {
		bytes += perQuestion + len(q.Subject) + len(q.Predicate)
	}
	for _, names := range l.chunk.Entities {
		for _, name := range names {
			bytes += perName + len(name)
		}
	}
	return bytes
}

// selects reports whether the diff is about a predicate.
func (t *chunk) selects(predicate string) bool {
	return t.diff.Filter.Predicate == "" && !assertion.IsReserved(predicate) || slices.Contains(t.predicates, predicate)
}

// joined returns the questions of the last part that are asked for, sorted, and under the names that are shown.
// If a row or a column has been merged into another, its cells are there under their earlier names too.
func (t *chunk) joined() ([]assertion.Question, error) {
	joined := make(map[assertion.Question]bool, len(t.Questions))
	for _, q := range t.merged {
		joined[q] = true
	}
	subjects, predicates := map[string]string{}, map[string][]string{}
	for q := range t.Questions {
		if !t.selects(q.Predicate) {
			continue
		}
		subject, err := lookUpOnce(subjects, q.Subject, t.shownSubject)
		if err != nil {
			return nil, err
		}
		columns, err := lookUpOnce(predicates, q.Predicate, t.shownPredicates)
		if err != nil {
			return nil, err
		}
		if subject == "" {
			continue
		}
		for _, predicate := range columns {
			joined[assertion.Question{Subject: subject, Predicate: predicate}] = true
		}
	}
	return slices.SortedFunc(maps.Keys(joined), assertion.Question.Compare), nil
}

func lookUpOnce[T any](known map[string]T, name string, lookUp func(string) (T, error)) (T, error) {
	if found, ok := known[name]; ok {
		return found, nil
	}
	found, err := lookUp(name)
	known[name] = found
	return found, err
}

// shownSubject returns "" if no name of the subject has the prefix.
func (t *chunk) shownSubject(subject string) (string, error) {
	if err := t.Step(); err != nil {
		return "", err
	}
	return t.diff.shownName(t.Reader, subject)
}

// shownPredicates returns the names of a predicate's column at both times.
func (t *chunk) shownPredicates(predicate string) ([]string, error) {
	if asked := t.diff.Filter.Predicate; asked != "" {
		return []string{asked}, nil
	}
	then, _, unread := t.before.PredicateNames(predicate)
	now, _, err := t.PredicateNames(predicate)
	if err := cmp.Or(err, unread, t.Step()); err != nil {
		return nil, err
	}
	return []string{then[0], now[0]}, nil
}
