package importer

import (
	"slices"
	"testing"
)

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

func TestAnEmptyListUnsetsWhatItsSourceHasGiven(t *testing.T) {
	u := newUser(t)
	u.options.Edition, u.mapping.Split = nil, "json"
	u.run("a,[1] b,[2] c,[3] d,[]")

	// An empty cell says nothing, c has a value in another row, and d has never had one.
	u.mapping.Timestamp = "2021-01-01"
	for _, created := range []int{2, 0} {
		if got := u.run("a,[] b, c,[4] c,[] d,[]"); got.Created != created || got.Nulls != 3 {
			t.Errorf("got %+v, want %d created", got, created)
		}
	}

	var unset []string
	for _, claim := range u.claims {
		if claim.Signed().Unsets() {
			unset = append(unset, claim.Subject)
		}
	}
	if !slices.Equal(unset, []string{"a"}) {
		t.Errorf("%q are unset", unset)
	}
}
