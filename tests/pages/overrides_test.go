package pages

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAFirstEditionCannotEndOverrides(t *testing.T) {
	s := start(t, 1)
	s.must(s.api.SetRules(t.Context(), "price", []string{"staff"}, ""))
	form, err := s.api.Writer("staff", assertion.Observational, claimtest.Key("form"))
	s.must(nil, err)
	s.must(form.Set(t.Context(), "kettle", "price", 45))

	const sheet = "sku,price\ntoaster,9\n"
	b := s.signIn(rootKey)
	b.upload("/console/import", sheet, "source", "staff", "edition", "on").shows("would end 1 override").lacks("Sign and import")
	b.upload("/console/import", sheet, "source", "staff sheet", "edition", "on").shows("Sign and import")
}
