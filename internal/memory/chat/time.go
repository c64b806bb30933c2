package chat

import (
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// MetaDate is the name in the source_metadata of a passage of the speaker's own date, if that was not the date in UTC.
const MetaDate = "stemedb:date"

var (
	zonedLayouts    = []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04Z07:00"}
	zonelessLayouts = []string{"2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly}
)

// Zone is what a time says of where it was written. It is zero for Unix seconds, and for a time in UTC,
// which libraries write wherever their user is.
type Zone struct {
	// Offset is in seconds east of UTC.
	Offset int
	// Missing says that the time was written without a zone.
	Missing bool
}

// ZoneOf returns the zone of an ISO 8601 time. It is zero for any other text.
func ZoneOf(written string) Zone {
	_, zone, _ := ParseTime(written)
	return zone
}

// ParseTime reads an ISO 8601 time, which is in UTC unless it has a zone.
func ParseTime(written string) (_ time.Time, _ Zone, ok bool) {
	written = strings.Replace(written, " ", "T", 1)
	for _, layout := range zonedLayouts {
		if t, err := time.Parse(layout, written); err == nil {
			_, offset := t.Zone()
			return t, Zone{Offset: offset}, true
		}
	}
	for _, layout := range zonelessLayouts {
		if t, err := time.Parse(layout, written); err == nil {
			return t, Zone{Missing: true}, true
		}
	}
	return time.Time{}, Zone{}, false
}

// Resolve returns when something with a time in this zone was said, and the speaker's date. local is the offset of
// the caller's zone. A time without a zone is in UTC, unless that puts it into the future. It is then local time.
func (z Zone) Resolve(given, now uint64, local int) (at uint64, date string) {
	switch {
	case z.Missing && local > 0 && given > now+assertion.MaxFutureSeconds:
		return given - min(given, uint64(local)), Date(given, 0)
	case z.Missing || z.Offset != 0:
		return given, Date(given, z.Offset)
	}
	return given, Date(given, local)
}

// Date is the day of a time in the zone with an offset.
func Date(unix uint64, offset int) string {
	return time.Unix(int64(unix)+int64(offset), 0).UTC().Format(time.DateOnly)
}

// seconds reads Unix seconds, the milliseconds of JavaScript, or an ISO 8601 time, which is in UTC
// unless it has a zone. It returns nil for anything else.
func seconds(given any) *uint64 {
	const latest = 1e11 // in the year 5138
	at, isNumber := given.(float64)
	if written, ok := given.(string); ok {
		t, _, isTime := ParseTime(written)
		at, isNumber = float64(t.Unix()), isTime
	} else if at > latest {
		at /= 1000
	}
	if !isNumber || at < 0 || at > latest {
		return nil
	}
	return new(uint64(at))
}
