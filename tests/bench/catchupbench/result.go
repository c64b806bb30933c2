package catchupbench

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// The goals: the time as a multiple of what the link needs, and the bytes as a multiple of the size.
const mostTime, mostBytes = 1.5, 1.2

// result is how a follower has caught up.
type result struct {
	link       relay.Link
	size, sent int64
	took       time.Duration
	elections  int
}

func (r result) timeRatio() float64 { return r.took.Seconds() / r.link.Time(r.sent).Seconds() }
func (r result) byteRatio() float64 { return float64(r.sent) / float64(r.size) }

// check returns the goals that were missed.
func (r result) check() error {
	var missed []error
	if r.timeRatio() > mostTime {
		missed = append(missed, fmt.Errorf("it took %.2f times what the link needs, and the goal is %g", r.timeRatio(), mostTime))
	}
	if r.byteRatio() > mostBytes {
		missed = append(missed, fmt.Errorf("%.2f times the size was sent, and the goal is %g", r.byteRatio(), mostBytes))
	}
	return errors.Join(missed...)
}

var heading = []string{"by", "size", "sent", "sent / size", "took", "the link needs", "took / needs", "elections"}

func (r result) row(way string) []string {
	return []string{
		way, fmt.Sprintf("%.1f MB", float64(r.size)/megabyte), fmt.Sprintf("%.1f MB", float64(r.sent)/megabyte), fmt.Sprintf("%.2f", r.byteRatio()),
		fmt.Sprintf("%.1f s", r.took.Seconds()), fmt.Sprintf("%.1f s", r.link.Time(r.sent).Seconds()), fmt.Sprintf("%.2f", r.timeRatio()),
		strconv.Itoa(r.elections),
	}
}
