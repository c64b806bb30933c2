package shell

import (
	"io"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// Unexplained returns why a write does not count, unless its status or hint says that already. A dated claim that a
// later date has replaced is normal, and needs no explanation either.
func Unexplained(stored *v1.AssertResponse) *v1.WhyNot {
	why := stored.WhyNot
	if why == nil || why.Reason == v1.ReasonLaterDate || stored.Status == v1.StatusQuarantined {
		return nil
	}
	if stored.Hint != "" && len(stored.Kept) == 0 {
		return nil
	}
	return why
}

// PrintWhyNot prints the rows of a reason, which may be nil.
func PrintWhyNot(w io.Writer, why *v1.WhyNot) {
	if why != nil {
		Row(w, "counts", "no: "+why.Detail)
		Row(w, "fix", why.Fix)
	}
}
