package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/heavyread"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// The smallest node allows heavy reads 32 MiB. The history of the page has 20 MB, which a receipt holds twice.
func TestReadsOfLongValuesAreLimitedByTheirBytes(t *testing.T) {
	f, pool := querytest.Empty(t), heavyread.NewPool(8, 0)
	var versions []assertion.Entry
	for n := range uint64(400) {
		versions = append(versions, querytest.Rent("page", 0, "crawler", querytest.Now-1000+n, func(a *assertion.Assertion) {
			a.Object = assertion.Text(fmt.Sprint("v", n, strings.Repeat("x", 50_000)))
		}))
	}
	f.Write(append(versions, querytest.Rent("loft", 900, "owner", querytest.Now-10))...)

	answer := func(subject string, receipt bool, wantCode string) *heavyread.Read {
		t.Helper()
		f.Options.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader")}
		t.Cleanup(f.Options.Throttle.End)
		ask := querytest.Ask(subject, "rent")
		ask.Explain = true
		ask.Receipt = receipt

		_, err := querytest.Try(f, query.Reader.Answer, query.AnswerRequest{Ask: ask, Lens: f.Lens("consensus")})
		if (err == nil) != (wantCode == "") || err != nil && fault.Of(err).Code != wantCode {
			t.Fatalf("got %v, want the code %q", err, wantCode)
		}
		return f.Options.Throttle
	}

	first := answer("page", false, "")
	answer("page", false, v1.CodeOverloaded)
	if !answer("loft", false, "").Light() {
		t.Error("a small question has become a heavy read")
	}

	first.End()
	answer("page", true, v1.CodeInvalidParameter)
}
