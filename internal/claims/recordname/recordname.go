package recordname

import (
	"regexp"
	"strconv"
)

var earlierName = regexp.MustCompile(`(?s)^(.+)@before-([0-9]{1,9})$`)

// Earlier names what a record was before some load. A later load has a higher number.
func Earlier(record string, number int) string { return record + "@before-" + strconv.Itoa(number) }

// Parse takes a result of Earlier apart. It returns any other name as it is, and false.
func Parse(name string) (record string, number int, isEarlier bool) {
	parts := earlierName.FindStringSubmatch(name)
	if parts == nil {
		return name, 0, false
	}
	number, _ = strconv.Atoi(parts[2]) // nine digits always fit
	return parts[1], number, true
}

// IsEarlier reports whether a name is a result of Earlier.
func IsEarlier(name string) bool { return earlierName.MatchString(name) }
