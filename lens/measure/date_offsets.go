package measure

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// timeWithOffset matches a time of ISO 8601 with an offset as programs write it: Z, UTC, +01, +0100, GMT+1, and
// any of them before the name of a zone. A name alone is no offset, since CST is several zones.
var timeWithOffset = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[Tt ](\d\d?):(\d\d)(:\d\d(?:[.,]\d+)?)? ?` +
	`(?:(?i:z|utc|gmt)|(?i:z|utc|gmt)?([+-])([01]?\d):?([0-5]\d)?)(?: utc| [A-Z]{3,5}| \(.+\)|\[.+\])?$`)

// inRFC3339 returns a tidy text that is a time with an offset in the form of RFC 3339, and any other as it is.
func (r *Reader) inRFC3339(s string) string {
	if r.asInVersion9 || len(s) < len("2006-01-02T3:04Z") || s[4] != '-' {
		return s
	}
	parts := timeWithOffset.FindStringSubmatch(s)
	if parts == nil {
		return s
	}

	day, hour, minute, second := parts[1], parts[2], parts[3], strings.Replace(cmp.Or(parts[4], ":00"), ",", ".", 1)
	offset := "Z"
	if sign := parts[5]; sign != "" {
		offset = fmt.Sprintf("%s%02d:%02d", sign, natural(parts[6], 2), natural(parts[7], 2))
	}
	return fmt.Sprintf("%sT%02d:%s%s%s", day, natural(hour, 2), minute, second, offset)
}

// moment returns the time that a value gives together with an offset.
func (r *Reader) moment(v assertion.ObjectValue) (time.Time, bool) {
	if r.asInVersion9 {
		return time.Time{}, false
	}
	moment, err := time.Parse(time.RFC3339, r.inRFC3339(r.unhedged(tidy(spelling(v)))))
	return moment, err == nil
}

// OnItsClock turns the reading of a time into what its own clock shows, for comparing it with a day, a month or a
// year. An evening in California then lies in the day that is written, and not in the next. Other readings stay as they are.
func (r *Reader) OnItsClock(v assertion.ObjectValue, reading Reading) Reading {
	if reading.Type != assertion.TypeDate || reading.Low != reading.High {
		return reading
	}
	if moment, ok := r.moment(v); ok {
		_, offset := moment.Zone()
		reading.Low += float64(offset)
		reading.High = reading.Low
	}
	return reading
}

// Within returns the reading of a value for comparing it with another one, outer, which may be a longer date. A time
// is then read on its own clock. Midnight stands for its whole day, so the same instant in another zone lies in it too.
func (r *Reader) Within(outer, v assertion.ObjectValue, ofOuter, reading Reading) Reading {
	if !ofOuter.Comparable(reading) || reading.Type != assertion.TypeDate || ofOuter.Low == ofOuter.High || reading.Low != reading.High {
		return reading
	}
	if midnight, ok := r.moment(outer); ok && float64(midnight.Unix()) == reading.Low {
		reading.Low, reading.High = ofOuter.Low, ofOuter.Low
		return reading
	}
	return r.OnItsClock(v, reading)
}
