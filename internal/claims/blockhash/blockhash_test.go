package blockhash

import "testing"

func TestThePrefixOfAStoredBlockKeepsItsHash(t *testing.T) {
	const stored = "543c040127756326adbd94536d825ae18414cfdaff1f68b45211fac65cf505d0"
	if got := Prefix("ward/"); got.Hash.String() != stored || got.Length != 5 {
		t.Errorf("got %+v", got)
	}
}
