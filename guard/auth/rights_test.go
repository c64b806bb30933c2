package auth

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// Otherwise a session would keep a right that its key has lost.
func TestNeitherOfTwoRolesIncludesBoth(t *testing.T) {
	for _, part := range assertion.RoleWriteAndReviewer.Parts() {
		if includes(part, assertion.RoleWriteAndReviewer) || !includes(assertion.RoleWriteAndReviewer, part) {
			t.Errorf("%s and both roles are compared wrongly", part)
		}
	}
}
