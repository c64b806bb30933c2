package unicode15

import (
	"unicode"

	"golang.org/x/text/unicode/rangetable"
)

var assigned = rangetable.Assigned("15.0.0")

// assignedInBMP has a bit for each code point of the first plane, which saves most searches in assigned.
var assignedInBMP = func() (bits [1 << 16 / 64]uint64) {
	for _, span := range assigned.R16 {
		for r := int(span.Lo); r <= int(span.Hi); r += int(span.Stride) {
			bits[r/64] |= 1 << (r % 64)
		}
	}
	return bits
}()

// has reports whether Unicode 15.0 has a character.
func has(r rune) bool {
	if n := uint32(r); n < 1<<16 {
		return assignedInBMP[n/64]&(1<<(n%64)) != 0
	}
	return unicode.Is(assigned, r)
}

// standIn returns a code point of the same length in UTF-8, to which Go's tables give the category and the script that r had in 15.0.
func standIn(r rune) rune {
	switch {
	case r == 0x295: // a lower-case letter until Unicode 17
		return 0x296
	case r == 0x1171e: // a nonspacing mark until Unicode 16
		return 0x1171d
	case has(r):
		return r
	case r < 0x800:
		return 0x3a2 // the gap that keeps the Greek capitals in step with the small letters, which have two sigmas
	case r < 0x10000:
		return 0xffff // this and the next are noncharacters, which are never assigned
	}
	return unicode.MaxRune
}

// Is is unicode.Is for a category or a script.
func Is(table *unicode.RangeTable, r rune) bool { return unicode.Is(table, standIn(r)) }

// In is unicode.In for categories and scripts.
func In(r rune, tables ...*unicode.RangeTable) bool { return unicode.In(standIn(r), tables...) }

// IsLetter is unicode.IsLetter.
func IsLetter(r rune) bool { return unicode.IsLetter(standIn(r)) }

// IsUpper is unicode.IsUpper.
func IsUpper(r rune) bool { return unicode.IsUpper(standIn(r)) }

// IsLower is unicode.IsLower.
func IsLower(r rune) bool { return unicode.IsLower(standIn(r)) }

// IsMark is unicode.IsMark.
func IsMark(r rune) bool { return unicode.IsMark(standIn(r)) }

// IsDigit is unicode.IsDigit.
func IsDigit(r rune) bool { return unicode.IsDigit(standIn(r)) }

// IsNumber is unicode.IsNumber.
func IsNumber(r rune) bool { return unicode.IsNumber(standIn(r)) }

// IsPunct is unicode.IsPunct.
func IsPunct(r rune) bool { return unicode.IsPunct(standIn(r)) }

// ToLower is unicode.ToLower.
func ToLower(r rune) rune { return otherCase(r, unicode.ToLower(r)) }

// ToUpper is unicode.ToUpper.
func ToUpper(r rune) rune { return otherCase(r, unicode.ToUpper(r)) }

// otherCase returns other if 15.0 has both letters, or else r. Some old letters, such as ɤ, got their capitals later.
func otherCase(r, other rune) rune {
	if other != r && has(r) && has(other) {
		return other
	}
	return r
}
