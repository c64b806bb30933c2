package doctor

import (
	"fmt"
	"regexp"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

var namedRunbook = regexp.MustCompile(`docs/runbooks/([a-z-]+)\.md`)

var runbookByCheck = map[string]string{
	"answer":      "node-down",
	"status":      "node-down",
	"ready":       "node-down",
	"members":     "node-down",
	"certificate": "certificate-expiry",
	"backup":      "backup",
	"clocks":      "clock",
	"disk":        "slow-fsync",
	"space":       "disk-space",
	"lag":         "lag",
	"quorum":      "quorum-at-risk",
}

// Runbook is the name of the page in docs/runbooks that deals with a finding, "" if
// there is none or nothing is wrong.
func (f Finding) Runbook() string {
	switch named := namedRunbook.FindStringSubmatch(f.Fix); {
	case f.Verdict == OK:
		return ""
	case f.Check == "leader": // its fix names the runbook for the worst case only
		return "no-leader"
	case named != nil:
		return named[1]
	case f.Unknown: // the runbook of a check is about its failure
		return ""
	}
	return runbookByCheck[f.Check]
}

// FormatText says what the cluster version is, and what raising it waits for.
func FormatText(f *v1.CommandFormat) string {
	if f.Possible <= f.Current {
		return fmt.Sprint(f.Current)
	}
	when := "not by itself"
	if f.RaisedAt > 0 {
		when = "by itself at " + time.Unix(int64(f.RaisedAt), 0).UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf("%d; %d is possible, and is raised %s; until then nodes can be downgraded", f.Current, f.Possible, when)
}

func orNone(s string) string {
	if s == "" {
		return "(none)"
	}
	return s
}
