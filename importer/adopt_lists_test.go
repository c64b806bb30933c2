package importer

import "testing"

func TestOnlyANewListOfAPlainImportIsComplete(t *testing.T) {
	u := newUser(t)
	u.mapping.Split = ";"
	u.run("a,x;y")

	u.options.Edition = nil
	for _, created := range []int{1, 0} {
		if got := u.run("a,x;y b,z"); got.Created != created {
			t.Errorf("got %+v, want %d created", got, created)
		}
	}
	for _, claim := range u.claims {
		if complete := claim.Signed().Complete(); complete != (claim.Subject == "b") {
			t.Errorf("the list of %s is complete: %t", claim.Subject, complete)
		}
	}
}
