package disputes

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
)

// logPosition is how far the list has followed the log. Moving it on marks the questions that the events bear on.
type logPosition struct {
	read tail.Position
	// handledClaims estimates how many claims the list need not read from the log any more. If the list has started
	// during a publication, this includes the hidden claims, so the list follows them instead of starting again.
	handledClaims uint64
	// unseenStates lies between two states that the list was used with, one right after the other. No question
	// was resolved in between, so an edition there need not name the claims that came with it.
	unseenStates indexRange
	// unfinishedEvent, unless it is nil, has further claims that the last event bears on. Until they are
	// marked, only the progress beforeEvent may be saved.
	unfinishedEvent *changes.Remainder
	beforeEvent     logProgress
	// renamed and described are the names and predicates of the events that were followed since the list was
	// last at the end of the log. They bear on all known questions, which are gone through only there.
	renamed, described map[string]bool
}

type indexRange struct{ from, to uint64 }

// logProgress is what the file has of a logPosition.
type logProgress struct {
	read          tail.Position
	handledClaims uint64
	unseenStates  indexRange
	// namesPending says that names were waiting for the end of the log.
	namesPending bool
}

func (p logProgress) resume() logPosition {
	return logPosition{read: p.read, handledClaims: p.handledClaims, unseenStates: p.unseenStates, renamed: map[string]bool{}, described: map[string]bool{}}
}

func endOfLog(r query.Reader) logPosition {
	return logProgress{read: tail.At(assertion.EndOf(r.Index()), r.View.PublishedThrough()), handledClaims: r.View.CountWithExpired()}.resume()
}

func (p *logPosition) progress() logProgress {
	if p.unfinishedEvent != nil {
		return p.beforeEvent
	}
	return logProgress{p.read, p.handledClaims, p.unseenStates, len(p.renamed)+len(p.described) > 0}
}

// behind reports whether anything up to a log index has yet to be followed.
func (p *logPosition) behind(index uint64) bool {
	return p.unfinishedEvent != nil || p.read.After.Compare(assertion.EndOf(index)) < 0
}

// noteState notes that the list goes from the state at lastIndex to that of a Reader. The position goes
// back if a publication has ended whose records were still hidden when it passed them.
func (p *logPosition) noteState(r query.Reader, lastIndex uint64) {
	if p.read.After.Compare(assertion.EndOf(p.unseenStates.to)) >= 0 {
		p.unseenStates = indexRange{lastIndex, r.Index()}
	}
	if resumed, back := p.read.Resumed(r.View); back {
		p.read = resumed
		p.unseenStates = indexRange{resumed.After.Index, r.Index()}
	}
}

// continueEvent marks the next chunk of the questions that one event bears on.
func (p *logPosition) continueEvent(r query.Reader, stale staleSet) error {
	t := changes.Touched{Reader: r, Questions: stale}
	if err := t.Continue(p.unfinishedEvent); err != nil {
		return err
	}
	p.unfinishedEvent = t.Remainder()
	return nil
}

// follow marks the questions that the next events bear on. It stops with allStale if one may bear on any question.
func (p *logPosition) follow(r query.Reader, needs lens.Needs, known map[uint32]*dispute, stale staleSet) (allStale bool, _ error) {
	if p.unfinishedEvent != nil {
		return false, p.continueEvent(r, stale)
	}
	wanted := effects.Answers
	if needs&needsOpinions != 0 {
		wanted |= effects.Opinions
	}
	followed := wanted
	if needs&needsLearning != 0 {
		followed |= effects.Trust
	}
	page, err := r.Engine.Tail.Next(r.View, tail.Follower{Name: "disputes", Wanted: followed}, p.read, r.Engine.Limits.Events)
	if err != nil {
		return false, err
	}
	t := changes.Touched{Reader: r, Wanted: wanted, Renews: changes.Renewing(r.Engine, nil), Questions: stale}
	if slices.ContainsFunc(page.Items, func(item cluster.FeedItem) bool {
		return item.Event != nil && effects.Trust.ChangedBy(item.Event.Entry)
	}) {
		for _, d := range known {
			if d.needs&needsLearning != 0 {
				stale[d.Question] = true
			}
		}
	}
	before := p.progress()
	read := page.End()
	more := page.More
	for _, item := range page.Items {
		if item.Event == nil {
			stale[item.Question] = true
			p.handledClaims++
			continue
		}
		t.Since = 0
		if item.Position.Index <= p.unseenStates.to {
			t.Since = p.unseenStates.from
		}
		if err := t.Event(item.Event); err != nil {
			return false, err
		}
		if t.Everything {
			return true, nil
		}
		if t.Unread != "" || t.Records >= r.Engine.Limits.Stale {
			read = page.Through(item)
			more = true
			break
		}
	}
	if err := p.markRenamed(&t, more, known, stale); err != nil {
		return false, err
	}
	p.read = read
	p.unfinishedEvent = t.Remainder()
	p.beforeEvent = before
	if !more && !r.Publishing() {
		p.handledClaims = r.View.CountWithExpired()
	}
	return false, nil
}

// markRenamed marks the questions whose subject, predicate or values have gained or lost a name.
// While there are more events, it marks only the subjects, since a load may bring an alias for every record.
func (p *logPosition) markRenamed(t *changes.Touched, more bool, known map[uint32]*dispute, stale staleSet) error {
	names := query.SortedSet(slices.Concat(t.Entities...))
	for _, name := range names {
		p.renamed[name] = true
	}
	for _, predicate := range t.Predicates {
		p.described[predicate] = true
	}
	if err := stale.markSubjects(t.Reader, names); err != nil || more || len(p.renamed)+len(p.described) == 0 {
		return err
	}
	var filter nameFilter
	for name := range p.renamed {
		filter.add(name)
	}
	for _, d := range known {
		if p.renamed[d.Subject] || p.described[d.Predicate] || d.values&filter != 0 {
			stale[d.Question] = true
		}
	}
	t.Predicates = slices.Collect(maps.Keys(p.described))
	if err := t.AddDecisions(); err != nil {
		return err
	}
	p.renamed = map[string]bool{}
	p.described = map[string]bool{}
	return nil
}
