package assertion

import "fmt"

// SourceClass says what kind of source a claim rests on. The classes are ordered from the
// strongest, tier 0, to the weakest, tier 5.
//
// Its number is its tier.
type SourceClass uint8

// The source classes, strongest first. Anecdotal is the default of the JSON
// form; in Go the zero value is Regulatory, so set the field.
const (
	Regulatory SourceClass = iota
	Clinical
	Observational
	Expert
	Community
	Anecdotal
)

// NumTiers is the number of source classes.
const NumTiers = 6

const secondsPerDay = 86400

// SourceClasses returns every class, strongest first.
func SourceClasses() []SourceClass {
	return []SourceClass{Regulatory, Clinical, Observational, Expert, Community, Anecdotal}
}

// ParseSourceClass reads a class by its name, as String writes it;
// "PeerReviewed" is an alias of Clinical. The error is an *Error with the code
// source_class_invalid.
func ParseSourceClass(s string) (SourceClass, error) {
	switch s {
	case "Regulatory":
		return Regulatory, nil
	case "Clinical", "PeerReviewed":
		return Clinical, nil
	case "Observational":
		return Observational, nil
	case "Expert":
		return Expert, nil
	case "Community":
		return Community, nil
	case "Anecdotal":
		return Anecdotal, nil
	}
	return 0, &Error{Code: CodeSourceClassInvalid,
		Detail: fmt.Sprintf("%s is no source class", quoted(s)),
		Fix:    "use Regulatory, Clinical (or PeerReviewed), Observational, Expert, Community or Anecdotal"}
}

func (c SourceClass) String() string {
	switch c {
	case Regulatory:
		return "Regulatory"
	case Clinical:
		return "Clinical"
	case Observational:
		return "Observational"
	case Expert:
		return "Expert"
	case Community:
		return "Community"
	case Anecdotal:
		return "Anecdotal"
	}
	return fmt.Sprintf("SourceClass(%d)", uint8(c))
}

// MarshalText returns the name; a value that is no class is an error.
func (c SourceClass) MarshalText() ([]byte, error) {
	if !c.valid() {
		return nil, &Error{Code: CodeSourceClassInvalid, Detail: fmt.Sprintf("%d is no source class", uint8(c))}
	}
	return []byte(c.String()), nil
}

// UnmarshalText reads a name as ParseSourceClass does.
func (c *SourceClass) UnmarshalText(text []byte) error {
	parsed, err := ParseSourceClass(string(text))
	if err != nil {
		return err
	}
	*c = parsed
	return nil
}

func (c SourceClass) valid() bool { return c < NumTiers }

// Tier returns 0 (strongest) to 5.
func (c SourceClass) Tier() int { return int(c) }

// Weight is what one unit of effective confidence in this class adds to a
// value's support, 0.10 to 1.
func (c SourceClass) Weight() float64 {
	switch c {
	case Regulatory:
		return 1.00
	case Clinical:
		return 0.85
	case Observational:
		return 0.65
	case Expert:
		return 0.45
	case Community:
		return 0.25
	case Anecdotal:
		return 0.10
	}
	return 0
}
