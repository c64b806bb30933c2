package changes

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// audience is the watches that an event may concern. It may have too many, but never too few.
type audience struct {
	// always are the kinds of which it has all watches.
	always watchKind
	// byTopic are the kinds of which it has the watches of the questions. Those are listed under all their names.
	byTopic   watchKind
	questions []assertion.Question
}

// audienceFinder finds the audiences of the events on one page of the feed.
type audienceFinder struct {
	query.Reader
	// subscribed are the kinds of watches that there were when the page was read.
	subscribed watchKind
	// subjects and predicates remember all names of a name.
	subjects, predicates map[string][]string
	// records counts the claims that were read to find out what events affect.
	records int
}

// findAudiences returns the audience of each item.
func findAudiences(r query.Reader, items []cluster.FeedItem, subscribed watchKind) ([]audience, error) {
	f := audienceFinder{Reader: r, subscribed: subscribed, subjects: map[string][]string{}, predicates: map[string][]string{}}
	audiences := make([]audience, len(items))
	for i, item := range items {
		if err := f.find(item, &audiences[i]); err != nil {
			return nil, err
		}
	}
	return audiences, nil
}

func (f *audienceFinder) find(item cluster.FeedItem, to *audience) error {
	if item.Event == nil {
		to.byTopic = allKinds
		return f.addQuestion(item.Question, to)
	}

	switch entry := item.Event.Entry.(type) {
	case *assertion.Cosignature:
		to.byTopic = allKinds
		return f.addQuestion(assertion.Question{Subject: entry.Assertion.Subject, Predicate: entry.Assertion.Predicate}, to)
	case *assertion.Settlement:
		to.byTopic = allKinds
		return f.addQuestion(assertion.Question{Subject: entry.Subject, Predicate: entry.Predicate}, to)
	case *assertion.Vote, *assertion.Supersession, *assertion.QuarantineReview: // each belongs to the question of one claim
		to.byTopic = allKinds &^ claimsWatch
		return f.addAffected(item.Event, to)
	}

	to.always = feedWatch
	switch entry := item.Event.Entry; {
	case (effects.Names | effects.Keys | effects.Erasures).ChangedBy(entry): // no list of questions is enough for these
		to.always |= copyKinds | answerKinds
	case compared.ChangedBy(entry):
		to.always |= customAnswerWatch // the questions are those of answers without filters, and with the default decay
		to.byTopic = copyKinds | answerWatch
		return f.addAffected(item.Event, to)
	case effects.Trust.ChangedBy(entry):
		to.always |= answerKinds
	}
	return nil
}

// addAffected adds the questions that an event may affect. Where they are unknown, or this page has already cost a
// chunk of claims, it leaves the event to each watch, so that no other watch has to wait long.
func (f *audienceFinder) addAffected(e *assertion.Event, to *audience) error {
	if to.byTopic&f.subscribed == 0 || f.records >= f.Engine.Limits.ChunkSize {
		to.always |= to.byTopic // also for one that subscribes while the page is read
		return nil
	}

	touched := touchedByEvents(f.Reader)
	if err := touched.Event(e); err != nil {
		return err
	}
	f.records += touched.Records
	if step, ok := e.Entry.(*assertion.ImportStep); ok {
		f.records += len(step.Hashes)
	}

	if touched.Everything || touched.Unread != "" {
		to.always |= to.byTopic
		return nil
	}
	if len(touched.filters) > 0 { // within a scope the search for those claims may give up, and the client is told so
		to.always |= scopedCopyWatch
	}
	for q := range touched.Questions {
		if err := f.addQuestion(q, to); err != nil {
			return err
		}
	}
	return nil
}

// addQuestion adds a question under all of its names.
func (f *audienceFinder) addQuestion(q assertion.Question, to *audience) error {
	subjects, err := lookUpOnce(f.subjects, q.Subject, f.subjectNames)
	if err != nil {
		return err
	}
	if len(subjects) >= assertion.MaxEntityNames { // the list was cut, so it may lack a name whose own list has this subject
		to.always |= to.byTopic
		return nil
	}

	predicates, err := lookUpOnce(f.predicates, q.Predicate, f.predicateNames)
	if err != nil {
		return err
	}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			to.questions = append(to.questions, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	return nil
}

func (f *audienceFinder) subjectNames(subject string) ([]string, error) {
	names, _, err := f.View.Aliases(subject)
	return names, err
}

func (f *audienceFinder) predicateNames(predicate string) ([]string, error) {
	names, _, err := f.PredicateNames(predicate)
	return names, err
}
