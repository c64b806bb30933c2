package assertion

import (
	"strings"
	"testing"
)

// Version 0.2 stops at a role that it does not know, and at a longer name of who has acted.
func TestNewRolesAndPeopleNeedTheirFormat(t *testing.T) {
	for role, want := range map[Role]uint16{RoleReadOnly: 1, RoleWrite: 1, RoleAdmin: 1, RoleReviewer: 5, RoleBackup: 5, RoleAuditor: 5} {
		if got := FormatOf(&APIKey{Role: role}); got != want {
			t.Errorf("a key with the role %s needs format %d, want %d", role, got, want)
		}
	}
	for length, want := range map[int][2]uint16{32: {1, 1}, 33: {5, 1}, 64: {5, 1}, 65: {5, 5}} {
		who := strings.Repeat("a", length)
		got := [2]uint16{FormatOf(&Admitted{Entry: &Alias{}, Admission: Admission{Authority: who}}), FormatOf(&QuarantineReview{Reviewer: who})}
		if got != want {
			t.Errorf("an authority and a reviewer of %d bytes need the formats %d, want %d", length, got, want)
		}
	}
}

func TestOnlyWriteAndReviewerCombineInAKey(t *testing.T) {
	for text, valid := range map[string]bool{"write,reviewer": true, "reviewer+write": true, "write and reviewer": true, "write, reviewer": true,
		"write,admin": false, "write,write": false, "write,reviewer,auditor": false, ",": false} {
		var role Role
		if err := role.UnmarshalText([]byte(text)); (err == nil) != valid || valid && role != RoleWrite.With(RoleReviewer) {
			t.Errorf("%q is read as %s (%v)", text, role, err)
		}
	}
	other := &APIKey{ID: "a", Role: RoleWrite.With(RoleAdmin)}
	if record, _ := other.MarshalBinary(); other.Validate() == nil || new(APIKey).UnmarshalBinary(record) == nil {
		t.Errorf("a key can have the role %s", other.Role)
	}
}
