package measure

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// The hedges say that a figure is rounded, but not in which direction. "Almost" and "over" do, so
// they are not among them.
var (
	hedgesBefore = []string{"~", "about ", "around ", "roughly ", "approximately ", "approx.", "approx ", "circa ", "ca.", "c. ", "an estimated ", "estimated "}
	hedgesAfter  = []string{" or so", " (approx.)", " (approx)", " approx.", " approx", " (estimated)"}
)

// IsHedged reports whether a text has a word such as "about", which its reading leaves out.
func IsHedged(text string) bool {
	s := tidy(text)
	return new(Reader).unhedged(s) != s
}

// unhedged takes a word such as "about" off a tidy text.
func (r *Reader) unhedged(s string) string {
	if r.literal {
		return s
	}
	for _, hedge := range hedgesBefore {
		if rest, found := cutWord(s, hedge); found {
			return strings.TrimLeft(rest, " ")
		}
	}
	for _, hedge := range hedgesAfter {
		if end := len(s) - len(hedge); end > 0 && strings.EqualFold(s[end:], hedge) {
			return strings.TrimRight(s[:end], " ")
		}
	}
	return s
}

// plainly returns the usual spelling of a folded text that is a boolean, a number or a time of day
// in everyday words. It returns any other text as it is.
func (r *Reader) plainly(folded string) string {
	if r.literal || strings.Trim(folded, "0123456789.-") == "" {
		return folded
	}
	switch folded {
	case "yes":
		return "true"
	case "no":
		return "false"
	}
	if !mayHaveNumber(folded) && !strings.HasSuffix(folded, "noon") && !strings.Contains(folded, "mid") {
		return folded
	}
	hedged := tidy(folded)
	s := r.unhedged(hedged)
	if time, ok := readClock(s); ok {
		return time
	}
	if s == "" || !strings.Contains("0123456789.+-", s[:1]) {
		return withPlainClocks(folded)
	}
	p := parser{Reader: plainNumbers}
	switch low, high, ok := p.interval(s); {
	case ok && low == high && isSurelyNumber(s):
		return spelling(assertion.Number(low))
	case ok && s != hedged:
		return s
	}
	if m := countShape.FindStringSubmatch(unicode15.ForRegexp(s)); m != nil {
		switch low, _, ok := p.interval(m[1]); {
		case ok && isSurelyNumber(m[1]):
			return spelling(assertion.Number(low)) + s[len(m[1]):]
		case ok && s != hedged:
			return s
		}
	}
	return withPlainClocks(folded)
}

var (
	// countShape is a number of things, such as "1.2 million people".
	countShape = regexp.MustCompile(`^([\d.,]+(?: ?(?:thousand|million|billion|bn|trillion))?)((?: \pL{3,})+)$`)
	// halfDayShape is a time with am or pm in a longer text, with what stands before it.
	halfDayShape = regexp.MustCompile(`(^|[ (–-])(\d\d?(?::\d\d)? ?[ap](?:m\b|\.m\.))`)
)

// withPlainClocks spells the times in a text such as "Monday 2 pm" on the 24-hour clock.
func withPlainClocks(folded string) string {
	if len(folded) > maxText || !strings.Contains(folded, "am") && !strings.Contains(folded, "pm") && !strings.Contains(folded, ".m.") {
		return folded
	}
	return halfDayShape.ReplaceAllStringFunc(folded, func(found string) string {
		m := halfDayShape.FindStringSubmatch(found)
		if time, ok := readClock(m[2]); ok {
			return m[1] + time
		}
		return found
	})
}

// plainNumbers reads numbers without a unit.
var plainNumbers = &Reader{kind: assertion.TypeNumber}

// isSurelyNumber reports whether a text that reads as a number cannot be a code or another number.
// That is so for 1.2 million and 1,200,000, but not for 1,200, 007 or 1.10.
func isSurelyNumber(s string) bool {
	digits := 0
	for i := range len(s) {
		if isDigit(s, i) {
			digits++
		}
	}
	commas := strings.Count(s, ",")
	return digits <= maxDigits && (letters(s[len(s)-1:]) > 0 || commas > 1 || commas == 1 && strings.Contains(s, "."))
}

var clockShape = regexp.MustCompile(`^(\d\d?)(?:([:.])([0-5]\d)(:[0-5]\d)?)? ?(?:([ap])\.? ?m\.?)?$`)

// readClock spells a time of day as 14:30 or 14:30:15. Without am or pm, it needs a colon, and is
// taken to be on the 24-hour clock.
func readClock(s string) (time string, ok bool) {
	switch s {
	case "noon", "12 noon", "midday":
		return "12:00", true
	case "midnight", "12 midnight":
		return "00:00", true
	}
	if !isDigit(s, 0) || !strings.ContainsAny(s, ":m") {
		return "", false
	}
	m := clockShape.FindStringSubmatch(s)
	if m == nil {
		return "", false
	}
	hour, _ := strconv.Atoi(m[1])
	mark, minutes, seconds, half := m[2], m[3], m[4], m[5]
	switch {
	case half == "" && (mark != ":" || hour > 23), half != "" && (hour < 1 || hour > 12):
		return "", false
	case half == "a":
		hour %= 12
	case half == "p":
		hour = hour%12 + 12
	}
	return fmt.Sprintf("%02d:%s%s", hour, cmp.Or(minutes, "00"), strings.TrimSuffix(seconds, ":00")), true
}
