package imported

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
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

// An event's detail has these parts, in this order. The digest is optional, and follows its label.
const (
	detail      = "an export of that database, up to this log index"
	digestLabel = "; the digest of its claims is "
)

// idPrefix begins the ids of one series of events. It has nothing of a selection, since no erasure changes an id.
func idPrefix(database, action string, byAdmin bool) string {
	hash, role := sha256.Sum256([]byte(database)), "write"
	if byAdmin {
		role = "admin"
	}
	return fmt.Sprintf("%s-%x-%s-", action, hash[:8], role)
}

// Event returns the record of an import, without its time. Within a series, the id of a newer file sorts first.
func Event(file v1.ImportedExport, byAdmin bool) *assertion.AuditEvent {
	act := &assertion.AuditEvent{
		By: assertion.Actor{Type: assertion.ActorNode, ID: file.Database}, Topic: assertion.ActExport, Action: actionImport,
		Subject: file.Subject, Predicate: file.Predicate, Target: strconv.FormatUint(file.Index, 10), Detail: detail,
	}
	if file.Refresh {
		act.Action = actionRefresh
	}
	if file.Digest != nil {
		act.Detail += digestLabel + file.Digest.String()
	}

	act.ID = fmt.Sprintf("%s%016x-%s", idPrefix(file.Database, act.Action, byAdmin), ^file.Index, strings.ToLower(rand.Text()[:16]))
	act.Fit()
	return act
}

// Walk visits the audit events whose ids have a prefix, in the order of those ids, until visit returns false.
type Walk func(prefix string, visit func(*assertion.AuditEvent) bool) error

// Find returns what is recorded of the files that had all which a file selects of its database.
func Find(walk Walk, file v1.ImportedExport, forAdmin bool) (v1.EarlierExports, error) {
	s := search{walk: walk, file: file}
	if err := s.addImportsBy(true); err != nil {
		return v1.EarlierExports{}, err
	}
	byAdmins := s.found

	if err := s.addImportsBy(false); err != nil {
		return v1.EarlierExports{}, err
	}
	byAnyone := s.found

	if !forAdmin || byAdmins.Index == 0 {
		byAnyone.Unconfirmed = forAdmin && byAnyone.Index > 0
		return byAnyone, nil
	}

	if byAnyone.Index > byAnyone.DigestIndex { // a later file may have brought claims that the digest lacks
		byAnyone.Digest = nil
	}
	byAnyone.Index = byAdmins.Index
	return byAnyone, nil
}

type search struct {
	walk  Walk
	file  v1.ImportedExport
	found v1.EarlierExports
}

// addImportsBy reads the events of administrators, or else those of all others.
func (s *search) addImportsBy(admins bool) error {
	if err := s.walk(idPrefix(s.file.Database, actionImport, admins), s.add); err != nil {
		return err
	}
	return s.walk(idPrefix(s.file.Database, actionRefresh, admins), s.add)
}

// add takes the next event of a series, and reports whether those of older files can still matter.
func (s *search) add(act *assertion.AuditEvent) bool {
	index, err := strconv.ParseUint(act.Target, 10, 64)
	if err != nil {
		return true
	}
	if index < s.found.Index || act.Action == actionRefresh && index <= s.found.DigestIndex {
		return false
	}

	if act.Action == actionImport && s.selectedBy(act) {
		s.found.Index = index
	}

	_, text, _ := strings.Cut(act.Detail, digestLabel)
	digest, err := assertion.ParseHash(text)
	if err == nil && act.Subject == s.file.Subject && act.Predicate == s.file.Predicate && index > s.found.DigestIndex {
		s.found.Digest, s.found.DigestIndex = &digest, index
	}
	return true
}

// selectedBy reports whether the file of an event had all the questions of this one.
func (s *search) selectedBy(act *assertion.AuditEvent) bool {
	prefix, isPrefix := strings.CutSuffix(act.Subject, "*")
	hasSubject := act.Subject == "" || act.Subject == s.file.Subject || isPrefix && strings.HasPrefix(s.file.Subject, prefix)
	return hasSubject && (act.Predicate == "" || act.Predicate == s.file.Predicate)
}
