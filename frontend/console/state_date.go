package console

import (
	"fmt"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// evidenceDate is the date in the form for a new claim, as the script must sign it.
type evidenceDate struct {
	Timestamp uint64 `json:"timestamp"`
	// Problem says why the date is refused. Nothing may be signed then.
	Problem string `json:"problem,omitempty"`
}

// answerDate reads the parameter date for the script, which has no reader of times of its own. The parameter
// utc_offset is that of the browser in minutes, and decides which day is today.
func answerDate(v *visit) (*page, error) {
	const minutesPerDay = 24 * 60
	offset, err := strconv.Atoi(v.Param("utc_offset"))
	if err != nil || offset <= -minutesPerDay || offset >= minutesPerDay {
		return nil, badRequest("The parameter utc_offset must be the minutes by which the browser's time is ahead of UTC.")
	}
	return v.sendJSON(readEvidenceDate(v.Param("date"), v.now.In(time.FixedZone("", offset*60))))
}

func readEvidenceDate(text string, now time.Time) evidenceDate {
	at, err := unixtime.Read(text, now, unixtime.Span.Timestamp)
	if err != nil {
		return evidenceDate{Problem: fmt.Sprintf("the date of the evidence cannot be read: %v", err)}
	}
	if claim := (assertion.Assertion{Timestamp: at}); claim.CheckTimestamp(uint64(now.Unix())) != nil {
		return evidenceDate{Problem: fmt.Sprintf("the date of the evidence, %.40q, is in the future: give the time at which the source said it", text)}
	}
	return evidenceDate{Timestamp: at}
}
