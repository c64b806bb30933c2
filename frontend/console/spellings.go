package console

import (
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// respell replaces the names that a visitor typed by the spellings in use, and labels by the keys of their rows.
// It returns notes that say so. Prefixes stay as they are, and so do names that cannot be looked up: the page's own read
// then reports what is wrong.
func (v *visit) respell(names ...*client.Names) []string {
	if v.Leaderless {
		return nil
	}
	names = slices.DeleteFunc(slices.Clone(names), func(n *client.Names) bool { return strings.HasSuffix(n.Subject, "*") })
	notes, _ := v.api.AdoptSpellings(v.ctx, client.Spelling{Labels: v1.LabelsForRead}, names...)
	return notes
}

// questionFilter reads the filters subject and predicate. Pages print a predicate with spaces for its
// underscores, so that is how visitors type it. The form then shows the spelling that was used.
func (v *visit) questionFilter() question {
	subject := &client.Names{Subject: strings.TrimSpace(v.Param("subject"))}
	predicate := &client.Names{Predicate: strings.TrimSpace(v.Param("predicate"))}
	typed := question{subject.Subject, predicate.Predicate}
	switch notes := v.respell(subject, predicate); {
	case typed != question{subject.Subject, predicate.Predicate}:
		v.params.Set("subject", subject.Subject)
		v.params.Set("predicate", predicate.Predicate)
	case len(notes) > 0: // several rows have the subject as their label
		v.filterNote = sentence(notes[0])
	}
	return question{subject.Subject, predicate.Predicate}
}
