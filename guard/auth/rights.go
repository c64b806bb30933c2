package auth

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Access is a right. A route demands one, and a role is a set of them.
type Access uint8

// The rights. The first, which a route demands if it names none, nobody has.
const (
	Nobody   Access = iota
	Probe           // open to everybody: load balancers have no key
	Docs            // read the API's documentation, unless the operator opens it to everybody
	Metrics         // likewise
	Status          // view the cluster
	Read            // ask questions
	Write           // store claims and other signed records
	Review          // settle questions, review the quarantine, and join names
	Describe        // describe predicates, which all subjects share
	Publish         // publish or discard what the key itself has staged
	Audit           // read who did and asked what, and check the history
	Backup          // take a backup, and see which backups an erasure has outdated
	Admin           // everything else
)

var rightsOf = map[assertion.Role][]Access{
	assertion.RoleReadOnly: {Docs, Metrics, Status, Read},
	assertion.RoleWrite:    {Docs, Metrics, Status, Read, Write, Publish},
	assertion.RoleReviewer: {Docs, Metrics, Status, Read, Review, Describe, Publish},
	assertion.RoleAuditor:  {Docs, Metrics, Status, Read, Audit},
	assertion.RoleBackup:   {Status, Backup},
	assertion.RoleAdmin:    {Docs, Metrics, Status, Read, Write, Review, Describe, Publish, Audit, Backup, Admin},
}

// Permits reports whether a role has the right.
func (a Access) Permits(role assertion.Role) bool {
	if rights, single := rightsOf[role]; single { // which allocates nothing
		return a == Probe || slices.Contains(rights, a)
	}
	return a == Probe || slices.ContainsFunc(role.Parts(), func(part assertion.Role) bool { return slices.Contains(rightsOf[part], a) })
}

// Reads reports whether the right is to an ordinary read, which is charged and keeps to a scope.
func (a Access) Reads() bool { return a == Read || a == Status }

// Writes reports whether the right is to an ordinary write, which is charged, and which package ingest keeps to a scope.
func (a Access) Writes() bool { return a == Write || a == Publish }

// Holders names the roles that have the right, as in "reviewer or admin".
func (a Access) Holders() string {
	var names []string
	for _, role := range assertion.Roles() {
		if a.Permits(role) {
			names = append(names, role.String())
		}
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " or " + names[last]
	}
	return strings.Join(names, "")
}

// May reports whether the sender of a request has a right. The key is nil on a cluster that
// requires none, where everybody has every right.
func May(key *assertion.APIKey, right Access) bool {
	if key == nil {
		return true
	}
	return right.Permits(key.Role) && (right != Read || !key.WriteOnly)
}

// BackupErrorFor returns what the sender of a request may learn of why a backup has failed. The reason
// can name a bucket, a path or an account, so those who may not take backups learn only that there is one.
func BackupErrorFor(key *assertion.APIKey, reason string) string {
	restricted := key != nil && key.SubjectPrefix != ""
	if reason == "" || May(key, Backup) && !restricted {
		return reason
	}
	return "only the roles backup and admin can see the reason"
}

// includes reports whether a role has every right of another.
func includes(role, other assertion.Role) bool {
	for right := range Admin + 1 {
		if right.Permits(other) && !right.Permits(role) {
			return false
		}
	}
	return true
}
