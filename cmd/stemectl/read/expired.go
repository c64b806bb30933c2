package read

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

const (
	// expiredText stands for an answer at a time whose history has expired.
	expiredText = "(expired)"

	expiredDiffNote = "the history of some questions at that time has expired, so changes may be missing"
)

func sayNote(w io.Writer, note string) { shell.Remark(w, "note: "+note, shell.AsSentence(note)) }

func expiredEventsNote(completeFrom string) string {
	return "note: replaced claims up to position " + completeFrom + " have expired, and are left out"
}

// isBefore reports whether a feed that starts after a position may lack claims that have expired.
func isBefore(start, completeFrom string) bool {
	from, err := v1.ParsePosition(cmp.Or(start, "0"))
	if err != nil {
		return false
	}

	complete, err := v1.ParsePosition(completeFrom)
	return err == nil && from.Compare(complete) < 0
}

// sayThinned tells the reader of a list of claims that it lacks expired ones.
func sayThinned(w io.Writer, thinned []v1.ThinnedQuestion) {
	if len(thinned) == 0 {
		return
	}

	latest := slices.MaxFunc(thinned, func(a, b v1.ThinnedQuestion) int { return cmp.Compare(a.Horizon.AsOf, b.Horizon.AsOf) })
	sayNote(w, fmt.Sprintf("some replaced claims from before %s have expired, and are not listed", shell.Moment(latest.Horizon.AsOf)))
}

// joinThinned returns the thinned questions of two pages, each once.
func joinThinned(first, second []v1.ThinnedQuestion) []v1.ThinnedQuestion {
	order := func(a, b v1.ThinnedQuestion) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Predicate, b.Predicate))
	}

	all := append(first, second...)
	slices.SortStableFunc(all, order)
	return slices.CompactFunc(all, func(a, b v1.ThinnedQuestion) bool { return order(a, b) == 0 })
}
