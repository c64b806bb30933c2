package overload

import "time"

const (
	// turnsPerGain says how fast a line must shrink to count as a backlog that is being worked off: by one
	// request for every so many turns. At half of a node's capacity, it shrinks by one for every two.
	turnsPerGain = 8
	// minRises is at how many checks in a row a line must have grown to be judged before anybody has waited long.
	minRises = 4
	// rateMemory is how much of a high rate is remembered at the next check. A stall then looks like an overload only
	// when it is as long as a pause.
	rateMemory = 0.95
	// minPause is how far apart two checks must be to show that the process was paused. A CPU limit stops it for less.
	minPause = 700 * time.Millisecond
	// graceFactor is how many times as long as a pause the node may take to catch up with it. At half of its
	// capacity it needs as long as the pause, and more if the clients have opened new connections meanwhile.
	graceFactor = 3
	// maxGrace bounds that time. By then the node has taken in the backlog, and the line shows whether it shrinks.
	maxGrace = 30 * time.Second
)

// trend tells an overload from a backlog. A long wait alone cannot: after an election, the reads of several
// seconds join the line at once, and the node serves them all if it is left to. But such a line shrinks
// steadily from its peak, whereas that of an overloaded node keeps growing or stays as long as it is.
type trend struct {
	// peak is the greatest length of the line since it was last empty.
	peak   int
	peakAt time.Time
	// turnsSincePeak counts the requests that have been admitted since the line last grew to that length.
	turnsSincePeak int
	// lastLength is that at the last check, and rises counts the checks in a row at which it had grown.
	lastLength, rises int
	// begun counts the requests that have begun since that check. bestRate is the most a second between two
	// recent checks.
	begun    int
	bestRate float64
	// overloaded stays true until the line is empty, because refusals shorten it too.
	overloaded bool
	// graceUntil is the end of the time in which the line may grow, because the node is still reading the
	// requests that were sent while it was paused.
	graceUntil time.Time
}

func (t *trend) noteLength(length int, now time.Time) {
	if length > t.peak {
		t.peak, t.peakAt, t.turnsSincePeak = length, now, 0
	}
}

func (t *trend) noteTurn() {
	t.turnsSincePeak++
	t.begun++
}

func (t *trend) noteEmpty() {
	*t = trend{graceUntil: t.graceUntil, begun: t.begun, bestRate: t.bestRate}
}

// noteGap takes the time between two checks.
func (t *trend) noteGap(gap time.Duration, now time.Time) {
	until := now.Add(min(graceFactor*gap, maxGrace))
	if gap >= minPause && until.After(t.graceUntil) {
		t.graceUntil = until
	}
}

// noteCheck takes the length of the line, and the time since the last check. A line is overloaded if it keeps growing
// beyond what the node has lately begun in maxWait. To wait for more proof would make clients that do not wait open
// a connection for each request.
func (t *trend) noteCheck(length int, gap time.Duration, now time.Time) {
	if gap < checkInterval/2 { // a late timer
		return
	}
	t.begun, t.bestRate = 0, max(float64(t.begun)/gap.Seconds(), rateMemory*t.bestRate)

	t.rises++
	if length <= t.lastLength || now.Before(t.graceUntil) {
		t.rises = 0
	}
	t.lastLength = length

	if t.rises >= minRises && length > max(2*shortLine, int(t.bestRate*maxWait.Seconds())) {
		t.overloaded = true
	}
}

// isOverloaded judges a line by its length, and by since when its oldest request has waited.
func (t *trend) isOverloaded(length int, oldest, now time.Time) bool {
	if t.overloaded || now.Sub(oldest) < maxWait || now.Before(t.graceUntil) {
		return t.overloaded
	}

	// A line that was still growing a second after its oldest request joined is overloaded even if it shrinks now,
	// as it does between two bursts.
	peakedLate := t.peakAt.Sub(oldest) >= maxWait && t.peakAt.After(t.graceUntil)
	shrinking := (t.peak-length)*turnsPerGain > t.turnsSincePeak

	t.overloaded = peakedLate || !shrinking
	return t.overloaded
}
