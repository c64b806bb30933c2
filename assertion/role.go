package assertion

import (
	"fmt"
	"slices"
)

// Role names a set of rights that the holder of an API key has. Roles have no order: their
// numbers only identify them in the log.
type Role uint8

// The roles.
const (
	RoleReadOnly Role = 1 + iota // asks
	RoleWrite                    // asks, and states claims, votes, epochs and sources
	RoleAdmin                    // does everything
	RoleReviewer                 // asks, settles questions, reviews the quarantine, joins names and describes predicates
	RoleBackup                   // takes backups
	RoleAuditor                  // asks, and reads the audits and the proofs of the history
)

// RolesFormat is the first command format with the roles reviewer, backup and auditor, and with
// people as the authority of an entry.
const RolesFormat uint16 = 5

const useARole = "use read-only, write, reviewer, auditor, backup or admin"

// Roles returns every role, in the order in which people are offered them.
func Roles() []Role {
	return []Role{RoleReadOnly, RoleWrite, RoleReviewer, RoleAuditor, RoleBackup, RoleAdmin}
}

var roleNames = map[Role]string{
	RoleReadOnly: "read-only", RoleWrite: "write", RoleAdmin: "admin", RoleReviewer: "reviewer", RoleBackup: "backup", RoleAuditor: "auditor",
}

func (r Role) String() string {
	if name, known := roleNames[r]; known {
		return name
	}
	return fmt.Sprintf("Role(%d)", uint8(r))
}

// MarshalText returns the name of the role.
func (r Role) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText reads the name of a role. The error is an *Error with the code
// api_key_invalid.
func (r *Role) UnmarshalText(text []byte) error {
	for _, role := range Roles() {
		if role.String() == string(text) {
			*r = role
			return nil
		}
	}
	return &Error{Code: CodeAPIKeyInvalid, Field: "role", Detail: quoted(string(text)) + " is no role", Fix: useARole}
}

// Restrictable reports whether the role can be restricted to a prefix of subjects.
func (r Role) Restrictable() bool {
	return r == RoleReadOnly || r == RoleWrite || r == RoleReviewer
}

// format is the command format from which on the log may hold an API key with the role.
func (r Role) format() uint16 {
	if slices.Contains([]Role{RoleReviewer, RoleBackup, RoleAuditor}, r) {
		return RolesFormat
	}
	return 1
}
