package prose

import (
	"errors"
	"strings"
	"testing"
)

func TestAHugeListInAReplyIsNotDecoded(t *testing.T) {
	reply := `{"claims":[{"subject":"a","predicate":"b","quote":"c","value":[` + strings.Repeat("0,", 100_000) + `0]}]}`
	var err error
	allocations := testing.AllocsPerRun(1, func() { _, err = ReadReply(reply) })
	if !errors.Is(err, errTooManyValues) || allocations > 1000 {
		t.Errorf("%v, after %.0f allocations", err, allocations)
	}
}
