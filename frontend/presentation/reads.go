package presentation

import (
	"net/url"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ReadKind selects the audited reads where a kind of audit event is chosen.
const ReadKind = "read"

// Request is what an audited read has asked for, without percent-encoding.
func Request(read v1.AuditRecord) string {
	if read.Query == "" {
		return read.Path
	}
	if plain, err := url.QueryUnescape(read.Query); err == nil {
		return read.Path + "?" + plain
	}
	return read.Path + "?" + read.Query
}

var gapCauses = map[string]string{
	v1.GapDropped:     "they came too fast or the disk was in trouble",
	v1.GapInterrupted: "the node was killed",
	v1.GapDamaged:     "the log was damaged",
}

// AuditGap says when reads may be missing, and why. moment formats Unix seconds.
func AuditGap(gap *v1.AuditGap, moment func(uint64) string) string {
	period := "up to " + moment(gap.Until)
	if gap.From != 0 {
		period = "from " + moment(gap.From) + " to " + moment(gap.Until)
	}
	return "reads " + period + " may be missing, because " + gapCauses[gap.Cause]
}
