package changes

import (
	"cmp"

	"github.com/stemedb/stemedb/query"
)

// watchKind is a set of the kinds of watches, which differ in the events that concern them.
type watchKind uint8

const (
	// claimsWatch has filters, and gets only claims and decisions.
	claimsWatch watchKind = 1 << iota
	// feedWatch has no filter, and gets every event of its scope.
	feedWatch
	// copyWatch has filters and Watch.All. scopedCopyWatch also has a scope.
	copyWatch
	scopedCopyWatch
	// answerWatch has a lens. customAnswerWatch also has a decay of its own, or filters other than names.
	answerWatch
	customAnswerWatch
	endOfWatchKinds

	copyKinds   = copyWatch | scopedCopyWatch
	answerKinds = answerWatch | customAnswerWatch
	allKinds    = endOfWatchKinds - 1
)

func kindOf(w *Watch, scope string) watchKind {
	switch {
	case w.Lens != nil && (w.Ask.Decay != nil || query.Narrowed(w.Ask.Filter)):
		return customAnswerWatch
	case w.Lens != nil:
		return answerWatch
	case w.Claims == nil:
		return feedWatch
	case !w.All:
		return claimsWatch
	case scope != "":
		return scopedCopyWatch
	}
	return copyWatch
}

// topic is the questions that a watch is about. An empty predicate stands for all.
type topic struct {
	subject   string
	isPrefix  bool
	predicate string
}

func topicOf(w *Watch, scope string) topic {
	f := w.Claims
	if w.Lens != nil {
		f = &w.Ask.Filter
	}
	if f == nil {
		return topic{subject: scope, isPrefix: true}
	}
	return topic{subject: cmp.Or(f.Subject, scope), isPrefix: f.SubjectPrefix || f.Subject == "", predicate: f.Predicate}
}

// subscriptions finds the subscriptions of an audience without looking at any others.
type subscriptions struct {
	byKind  groups[watchKind]
	byTopic groups[topic]
	// byPrefixLength has those of prefixes, so that only those beginnings of a subject are looked up.
	byPrefixLength groups[int]
}

func newSubscriptions() subscriptions {
	return subscriptions{byKind: groups[watchKind]{}, byTopic: groups[topic]{}, byPrefixLength: groups[int]{}}
}

func (all subscriptions) add(s *subscription) {
	all.byKind.add(s.kind, s)
	all.byTopic.add(s.topic, s)
	if s.topic.isPrefix {
		all.byPrefixLength.add(len(s.topic.subject), s)
	}
}

func (all subscriptions) remove(s *subscription) {
	all.byKind.remove(s.kind, s)
	all.byTopic.remove(s.topic, s)
	all.byPrefixLength.remove(len(s.topic.subject), s)
}

// kinds returns the kinds that have a subscription.
func (all subscriptions) kinds() (kinds watchKind) {
	for kind := range all.byKind {
		kinds |= kind
	}
	return kinds
}

// each visits the subscriptions of some kinds. visit may remove them.
func (all subscriptions) each(kinds watchKind, visit func(*subscription)) {
	for kind, group := range all.byKind {
		if kind&kinds == 0 {
			continue
		}
		for s := range group {
			visit(s)
		}
	}
}

// eachOf visits the subscriptions of an audience, some of them more than once. visit may remove them.
func (all subscriptions) eachOf(to audience, visit func(*subscription)) {
	if to.always != 0 {
		all.each(to.always, visit)
	}

	visitTopic := func(t topic) {
		for s := range all.byTopic[t] {
			if s.kind&to.byTopic != 0 {
				visit(s)
			}
		}
	}
	for _, q := range to.questions {
		for _, predicate := range []string{q.Predicate, ""} {
			visitTopic(topic{subject: q.Subject, predicate: predicate})
			for length := range all.byPrefixLength {
				if length <= len(q.Subject) {
					visitTopic(topic{subject: q.Subject[:length], isPrefix: true, predicate: predicate})
				}
			}
		}
	}
}

// groups holds sets of subscriptions by a key. None of the sets is empty.
type groups[Key comparable] map[Key]map[*subscription]struct{}

func (g groups[Key]) add(key Key, s *subscription) {
	if g[key] == nil {
		g[key] = map[*subscription]struct{}{}
	}
	g[key][s] = struct{}{}
}

func (g groups[Key]) remove(key Key, s *subscription) {
	delete(g[key], s)
	if len(g[key]) == 0 {
		delete(g, key)
	}
}
