package assertion

import (
	"encoding/hex"
	"fmt"
	"strings"
)

const (
	// shortHashDigits is the length of a short hash. Among a hundred million
	// hashes, about one in three million shares its short form with another.
	shortHashDigits = 12
	// MinHashDigits is the length of the shortest prefix that may stand for a hash.
	MinHashDigits = 6
)

// Short returns the first 12 digits, for display. What is signed or
// stored always names the full hash.
func (h Hash) Short() string { return hex.EncodeToString(h[:shortHashDigits/2]) }

// Short returns the first 12 digits, for display.
func (a AgentID) Short() string { return Hash(a).Short() }

// HashPrefix is the first digits of a hash, as the range of the hashes that
// begin with them. Both ends are included; they are equal for a full hash.
type HashPrefix struct{ First, Last Hash }

// ParseHashPrefix reads MinHashDigits to 64 lower-case hexadecimal digits; the
// error is an *Error with the code hash_invalid.
func ParseHashPrefix(s string) (p HashPrefix, err error) {
	const full = 2 * len(Hash{})
	if len(s) < MinHashDigits || len(s) > full || strings.Trim(s, lowerHex) != "" {
		return p, &Error{Code: CodeHashInvalid,
			Detail: fmt.Sprintf("%s is not %d to %d lower-case hexadecimal digits", quoted(s), MinHashDigits, full),
			Fix:    fmt.Sprintf("give the hash, or at least its first %d digits", MinHashDigits)}
	}
	if p.First, err = ParseHash(s + strings.Repeat("0", full-len(s))); err != nil {
		return p, err
	}
	p.Last, err = ParseHash(s + strings.Repeat("f", full-len(s)))
	return p, err
}

// Full reports whether the prefix is a whole hash.
func (p HashPrefix) Full() bool { return p.First == p.Last }
