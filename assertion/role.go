package assertion

import (
	"fmt"
	"slices"
	"strings"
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

// RoleWriteAndReviewer is the one combination of roles that an API key can have. A job needs both.
const RoleWriteAndReviewer = combined | 1<<RoleWrite | 1<<RoleReviewer

// rolesFormat is the first cluster version with the roles reviewer, backup and auditor, and with
// people as the authority of an entry.
const rolesFormat uint16 = 5

const useARole = "use read-only, write, reviewer, auditor, backup or admin, or write+reviewer for both"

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
	if parts := r.Parts(); len(parts) > 1 {
		names := make([]string, len(parts))
		for i, part := range parts {
			names[i] = part.String()
		}
		return strings.Join(names, " and ")
	}
	return fmt.Sprintf("Role(%d)", uint8(r))
}

// MarshalText returns the name of the role.
func (r Role) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText reads the name of a role, or write and reviewer with a comma, a plus or "and" between
// them. The error is an *Error with the code api_key_invalid.
func (r *Role) UnmarshalText(text []byte) error {
	for _, role := range Roles() {
		if role.String() == string(text) {
			*r = role
			return nil
		}
	}
	both := strings.Fields(strings.NewReplacer(",", " ", "+", " ", " and ", " ").Replace(string(text)))
	slices.Sort(both)
	if slices.Equal(both, []string{RoleReviewer.String(), RoleWrite.String()}) {
		*r = RoleWriteAndReviewer
		return nil
	}
	return &Error{Code: CodeAPIKeyInvalid, Field: "role", Detail: quoted(string(text)) + " is no role", Fix: useARole}
}

// combined marks a Role that stands for several. Its lower bits say which.
const combined Role = 0x80

// With returns a role that has the rights of both. A person in several groups has such a role.
func (r Role) With(other Role) Role {
	both := combined
	for _, part := range append(r.Parts(), other.Parts()...) {
		both |= 1 << part
	}
	if len(both.Parts()) > 1 {
		both &^= 1 << RoleReadOnly // it adds nothing to a role that can sign in
	}
	if parts := both.Parts(); len(parts) == 1 {
		return parts[0]
	}
	return both
}

// Parts returns the roles that With has combined, or the role itself. It is empty for an unknown role.
func (r Role) Parts() []Role {
	return slices.DeleteFunc(Roles(), func(part Role) bool { return part != r && (r&combined == 0 || r&(1<<part) == 0) })
}

// Restrictable reports whether the role can be restricted to a prefix of subjects.
func (r Role) Restrictable() bool {
	return r == RoleReadOnly || r == RoleWrite || r == RoleReviewer || r == RoleWriteAndReviewer
}

// fitsKey reports whether an API key can have the role.
func (r Role) fitsKey() bool { return roleNames[r] != "" || r == RoleWriteAndReviewer }

// format is the cluster version from which on the log may hold an API key with the role.
func (r Role) format() uint16 {
	if r == RoleWriteAndReviewer {
		return TeamFormat
	}
	if slices.Contains([]Role{RoleReviewer, RoleBackup, RoleAuditor}, r) {
		return rolesFormat
	}
	return 1
}
