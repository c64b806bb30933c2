package console

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
)

// What a person has seen of the review desk is kept in cookies, not in the cluster.
const (
	visitCookie     = "stemedb_visit"
	dismissedCookie = "stemedb_dismissed"
	seenLifetime    = 365 * 24 * time.Hour
	// visitGap is the pause, in seconds, that ends a visit. Without it, finishing one
	// entry would make all others old.
	visitGap = 30 * 60
	// maxDismissed keeps the cookie well below the 4 KB that browsers store.
	maxDismissed = 200
)

// lastVisit records this visit, and returns when the previous one ended.
func (v *visit) lastVisit() uint64 {
	since, latest := advanceVisit(cookie(v.r, visitCookie), uint64(v.now.Unix()))
	v.setCookie(visitCookie, fmt.Sprintf("%d-%d", since, latest), seenLifetime)
	return since
}

func advanceVisit(stored string, now uint64) (since, latest uint64) {
	seen := now - 1 // more may be written in the current second
	_, err := fmt.Sscanf(stored, "%d-%d", &since, &latest)
	switch {
	case err != nil:
		since = seen
	case latest+visitGap < now:
		since = latest
	}
	return min(since, now), seen
}

func markSeen(v *visit, _ url.Values) error {
	v.setCookie(visitCookie, fmt.Sprintf("%d-%[1]d", v.now.Unix()), seenLifetime)
	return nil
}

func namesKey(names []string) string {
	return fmt.Sprintf("%.5x", sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(names)), "\x00"))))
}

func (v *visit) dismissed() []string { return strings.Split(cookie(v.r, dismissedCookie), "-") }

func dismissNames(v *visit, form url.Values) error {
	keys := append([]string{namesKey(form["name"])}, v.dismissed()...)
	v.setCookie(dismissedCookie, strings.Join(first(maxDismissed, keys), "-"), seenLifetime)
	return nil
}
