package index

import (
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestNamesAreNotReadFromARecordThatEndsEarly(t *testing.T) {
	claim := claimtest.Claim(1)
	record, err := claim.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for n := range len(record) + 1 {
		subject, predicate, ok := recordNames(record[:n])
		if ok && (string(subject) != claim.Subject || string(predicate) != claim.Predicate) {
			t.Errorf("the first %d bytes gave %q and %q", n, subject, predicate)
		}
		if ok {
			found++
		}
	}
	if found == 0 || found > len(record)-len(claim.Subject+claim.Predicate) {
		t.Errorf("%d of %d beginnings have the names", found, len(record))
	}
}
