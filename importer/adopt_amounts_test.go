package importer

import (
	"testing"

	"github.com/stemedb/stemedb/importer/compare"
)

// newPriceUser returns a user whose source has stated amounts as they are written, as version 0.7 always did.
func newPriceUser(t *testing.T, rows string) *user {
	u := newPlainUser(t)
	u.mapping.Split, u.mapping.ObjectType = "|", "text" // which respells nothing without a decimal mark
	u.run(rows)
	u.mapping.DecimalMark = "point"
	return u
}

func TestAPlainImportKeepsTheAmountsThatItsSourceHasStated(t *testing.T) {
	const rows = "a,$3.459 b,$3.50 c,$1.125|$2.25|$2.500"
	u := newPriceUser(t, rows)

	if got := u.run(rows); got.Created != 0 {
		t.Errorf("the same file again: %+v", got)
	}
	u.expectWarnings(`amounts such as "$3.459" in the column v stay`)

	if got := u.run("new,$3.459 " + rows); got.Created != 1 || u.claims[0].Object.String() != "$3.4590" {
		t.Errorf("with a new row: %+v, and the claim %+v", got, u.claims[0])
	}

	u.refuse = map[string]string{"predicate=v": "broken"}
	_, err := u.try(rows)
	u.expectError(err, nil, "look for an earlier import of the column v")
}

func TestALaterFileAndAnEditionRespellAmounts(t *testing.T) {
	u := newPriceUser(t, "a,$3.459")
	u.mapping.Timestamp = "2020-01-02"
	u.run("a,$3.459")
	u.expectClaims("a=$3.459 a=$3.4590")
	u.expectWarnings()

	u = newPriceUser(t, "a,$3.459")
	u.options.Edition = new(compare.Options)
	u.run("a,$3.459")
	u.expectClaims("a=$3.4590")

	u.options.Edition = nil
	u.run("a,$3.459")
	u.expectClaims("a=$3.4590")
}
