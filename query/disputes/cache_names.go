package disputes

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes/compact"
)

// nameEntries goes through some of the links from a position on. For each one whose entry is wanted, it
// reads the record and, unless that was erased, passes on its names. It returns where to continue.
func nameEntries(r query.Reader, records *compact.Links, from assertion.Position, wanted func(entry uint32) bool,
	named func(entry uint32, q assertion.Question) error) (next assertion.Position, more bool, _ error) {
	links := 0
	reads := 0
	last := from
	for at, n := range records.From(from) {
		if at != last && (links >= linksPerStep || reads >= r.Engine.Limits.Claims) {
			return at, true, nil
		}
		links++
		last = at
		if !wanted(n) {
			continue
		}
		reads++
		record, err := r.View.EntryAt(at)
		switch record := record.(type) {
		case *assertion.Assertion:
			err = named(n, assertion.Question{Subject: record.Subject, Predicate: record.Predicate})
		case *assertion.Settlement:
			err = named(n, assertion.Question{Subject: record.Subject, Predicate: record.Predicate})
		}
		if err != nil {
			return from, true, err
		}
	}
	return assertion.Position{Index: last.Index + 1}, false, nil
}

// marksPerDispute bounds how many questions with several values are looked at to name one dispute. Where
// few of them are disputed, reading the disputes' records costs less.
const marksPerDispute = 16

// namingProgress is how far a loaded list has come with reading its names.
type namingProgress struct {
	// marks counts the questions with several values that were looked at, and nextMark continues with them.
	marks     int
	nextMark  string
	marksDone bool
	// nextRecord continues with the links.
	nextRecord assertion.Position
}

// readNames is a step in giving a loaded list the names that its file lacks: those of its disputes, and
// those of the predicates that have answers. It reports whether there is more to do.
//
// Most disputes are questions with several values, whose names the index has side by side. Only the rest
// are named by their records, which may cost a read of the disk for each.
func (l *savedList) readNames(r query.Reader) (more bool, err error) {
	descriptions := map[string]*assertion.Recorded[*assertion.Schema]{}
	named := func(n uint32, q assertion.Question) error { return l.nameEntry(r, n, q, descriptions) }
	if !l.naming.marksDone {
		return true, l.readMarks(r, named)
	}
	l.naming.nextRecord, more, err = nameEntries(r, &l.ledger.records, l.naming.nextRecord, l.lacksName, named)
	return more, err
}

// readMarks names the entries of the next questions with several values.
func (l *savedList) readMarks(r query.Reader, named func(entry uint32, q assertion.Question) error) error {
	most := marksPerDispute * len(l.known)
	limit := min(r.Engine.Limits.Claims, most-l.naming.marks)
	next, err := r.View.WalkSeveralValues(l.naming.nextMark, limit, func(q assertion.Question, first assertion.Position) error {
		if n, linked := l.ledger.records.First(first); linked && l.lacksName(n) {
			return named(n, q)
		}
		return nil
	})
	if err != nil {
		return err
	}
	l.naming.marks += limit
	l.naming.nextMark = next
	l.naming.marksDone = next == "" || l.naming.marks == most
	return nil
}

func (l *savedList) lacksName(n uint32) bool {
	e := l.ledger.entries.At(n)
	return e.flags&watched != 0 && l.known[n].names == nil || e.verdict != 0 && l.ledger.predicates[e.predicate].name == ""
}

// nameEntry gives an entry's predicate and its dispute their names, and keeps the descriptions that it reads.
func (l *savedList) nameEntry(r query.Reader, n uint32, q assertion.Question, descriptions map[string]*assertion.Recorded[*assertion.Schema]) (err error) {
	e := l.ledger.entries.At(n)
	if p := &l.ledger.predicates[e.predicate]; p.name == "" {
		p.name = q.Predicate
		l.ledger.numbers[q.Predicate] = e.predicate
	}
	if e.flags&watched == 0 || l.known[n].names != nil {
		return nil
	}
	description, ok := descriptions[q.Predicate]
	if !ok {
		description, err = r.View.Predicate(q.Predicate)
		if err != nil {
			return err
		}
		descriptions[q.Predicate] = description
	}
	return l.nameDispute(r, n, q.Subject, description)
}

// nameDispute gives a dispute its main names. These may come from aliases and a description that are newer
// than the file. The log will tell of those unless they are erased first, so they are linked too.
func (l *savedList) nameDispute(r query.Reader, n uint32, subject string, description *assertion.Recorded[*assertion.Schema]) error {
	e := l.ledger.entries.At(n)
	names := []string{subject}
	if e.flags&joined != 0 {
		_, joins, err := r.View.Aliases(subject)
		if err != nil {
			return err
		}
		for _, join := range joins {
			l.ledger.uses.Add(join.Commit.Position, e.entity)
		}
		names, err = query.SubjectField.Joined(r, subject)
		if err != nil {
			return err
		}
	}
	d := l.known[n]
	d.names = names
	d.Subject = names[0]
	d.Predicate = l.ledger.predicates[e.predicate].name
	if description != nil {
		d.Predicate = description.Entry.Name
		l.ledger.descriptions.Add(description.Commit.Position, e.predicate)
	}
	return nil
}
