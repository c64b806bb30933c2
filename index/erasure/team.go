package erasure

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
)

// team keeps an erasure of names to one prefix. Without a prefix, it has all records and no names.
type team struct {
	prefix string
	// names are the erased ones without the prefix. They never become names of the plan, because the log's
	// names hold for every team.
	names *names
	// scope is that of the prefix in the current view.
	scope *scope.Scope
	// hasRecord says that the record which is being examined is the team's.
	hasRecord bool
}

// newTeam takes subjects that have the prefix.
func newTeam(prefix string, subjects []string) team {
	var short []string
	for _, subject := range subjects {
		if name := strings.TrimPrefix(subject, prefix); name != subject {
			short = append(short, name)
		}
	}
	t := team{prefix: prefix, names: newNames(short)}
	t.names.makeMatchers()
	return t
}

// turnTo finds out whose the next record is. It takes a copy, since a scope removes what it must not see.
func (t *team) turnTo(e assertion.Event) (err error) {
	switch entry := e.Entry.(type) {
	case *assertion.Assertion:
		t.hasRecord = t.scope.HasSubject(entry.Subject)
	case *assertion.AuditEvent:
		t.hasRecord = t.scope.HasSubject(entry.Subject)
	case *assertion.Computed: // it is learnt from the claims of all teams
		t.hasRecord = true
	default:
		t.hasRecord, err = t.scope.Tells(&e)
	}
	return err
}

// spares keeps the mentions of a subject that stays although it contains one of the names. It reports
// whether that is such a subject of the team.
func (t *team) spares(subject string) bool {
	name, own := strings.CutPrefix(subject, t.prefix)
	if !t.names.anywhere.Mentions(name) {
		return false
	}
	t.names.inTexts.Except(assertion.HashName(name))
	return own
}
