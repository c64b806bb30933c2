package imported

import (
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// The actions of an event, whose topic is assertion.ActExport. v1.ImportedExport says what a refresh is.
const (
	actionImport  = "import"
	actionRefresh = "refresh"
)

// An event's detail has these parts, in this order. The last two are optional, and the digest follows its label.
const (
	detail      = "an export of that database, up to this log index"
	notByAdmin  = "; no administrator has imported it"
	digestLabel = "; the digest of its claims is "
)

// Event returns the record of an import, without its id and time.
func Event(file v1.ImportedExport, byAdmin bool) *assertion.AuditEvent {
	act := &assertion.AuditEvent{
		By: assertion.Actor{Type: assertion.ActorNode, ID: file.Database}, Topic: assertion.ActExport, Action: actionImport,
		Subject: file.Subject, Predicate: file.Predicate, Target: strconv.FormatUint(file.Index, 10), Detail: detail,
	}
	if file.Refresh {
		act.Action = actionRefresh
	}
	if !byAdmin {
		act.Detail += notByAdmin
	}
	if file.Digest != nil {
		act.Detail += digestLabel + file.Digest.String()
	}

	act.Fit()
	return act
}

// Search finds what is recorded of the files that had all which a file selects of its database.
type Search struct {
	File     v1.ImportedExport
	ForAdmin bool
	Found    v1.EarlierExports
}

// Note takes any audit event, in any order.
func (s *Search) Note(act *assertion.AuditEvent) {
	if act.Topic != assertion.ActExport || act.By.ID != s.File.Database || !s.selectedBy(act) {
		return
	}
	if s.ForAdmin && strings.Contains(act.Detail, notByAdmin) {
		return
	}
	index, err := strconv.ParseUint(act.Target, 10, 64)
	if err != nil {
		return
	}

	if act.Action == actionImport {
		s.Found.Index = max(s.Found.Index, index)
	}

	_, text, _ := strings.Cut(act.Detail, digestLabel)
	digest, err := assertion.ParseHash(text)
	if err == nil && act.Subject == s.File.Subject && act.Predicate == s.File.Predicate && index > s.Found.DigestIndex {
		s.Found.Digest, s.Found.DigestIndex = &digest, index
	}
}

// selectedBy reports whether the file of an event had all the questions of this one.
func (s *Search) selectedBy(act *assertion.AuditEvent) bool {
	prefix, isPrefix := strings.CutSuffix(act.Subject, "*")
	hasSubject := act.Subject == "" || act.Subject == s.File.Subject || isPrefix && strings.HasPrefix(s.File.Subject, prefix)
	return hasSubject && (act.Predicate == "" || act.Predicate == s.File.Predicate)
}
