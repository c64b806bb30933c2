package cli

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
)

// ShareFlag declares a flag for a share between 0 and 1, which may also be written as a percentage.
func ShareFlag(flags *pflag.FlagSet, to *float64, name string, value float64, usage string) {
	*to = value
	flags.Var((*share)(to), name, usage)
}

type share float64

// shareError says how to write a share.
type shareError string

func (e shareError) Error() string { return string(e) }

const shareForms = "a number from 0 to 1 such as 0.8, or a percentage such as 80%"

// ParseShare reads a share such as 0.8 or 80%. It leaves negative numbers to the caller, since a similarity may be one.
func ParseShare(text string) (float64, error) {
	number, isPercentage := strings.CutSuffix(text, "%")
	if isPercentage {
		number = strings.TrimSpace(number) + "e-2" // a division would round differently than the decimal does
	}
	n, err := strconv.ParseFloat(number, 64)
	switch {
	case err == nil && !isPercentage && n > 1 && n <= 100:
		return 0, shareError(fmt.Sprintf("it is a share from 0 to 1, so write %v%% or %.12g", n, n/100))
	case err != nil || math.IsNaN(n) || n > 1:
		return 0, shareError("give " + shareForms)
	}
	return n, nil
}

func (s *share) Set(text string) error {
	n, err := ParseShare(text)
	*s = share(n)
	return err
}

func (s *share) Type() string { return "float64" }

func (s *share) String() string { return strconv.FormatFloat(float64(*s), 'g', -1, 64) }

// Expected says what a flag takes whose values are numbers, durations or booleans. The kind is a type of pflag.
func Expected(kind string) string {
	switch {
	case strings.HasPrefix(kind, "bool"):
		return "true or false"
	case strings.HasPrefix(kind, "float"):
		return "a number, such as 2.5"
	case strings.HasPrefix(kind, "duration"):
		return "a time such as 30s, 5m or 2h"
	case strings.HasPrefix(kind, "uint"):
		return "a whole number that is not negative, such as 10"
	}
	return "a whole number, such as 10"
}

// Advice says what to give in place of a value that one of Go's parsers has refused. It is empty for any other error.
func Advice(err error, kind string) string {
	switch {
	case errors.As(err, new(shareError)):
		return err.Error()
	case errors.Is(err, strconv.ErrRange):
		return "that is out of range; give " + Expected(kind)
	case errors.Is(err, strconv.ErrSyntax), strings.HasPrefix(err.Error(), "time: "): // which has no type of its own
		return "give " + Expected(kind)
	}
	return ""
}

// explainValue returns the text of a flag's error, without the wording of Go's parsers.
func explainValue(err error) string {
	invalid, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return err.Error()
	}
	flag := invalid.GetFlag()
	advice := Advice(causeOf(invalid), flag.Value.Type())
	if advice == "" {
		return err.Error()
	}
	return fmt.Sprintf("--%s cannot be %.60q: %s", flag.Name, invalid.GetValue(), advice)
}

// causeOf returns why a flag's value was refused. For numbers, booleans and durations, pflag replaces the
// error of Go's parser by a sentence, which does not tell a malformed number from one that is out of range.
func causeOf(invalid *pflag.InvalidValueError) error {
	cause := invalid.Unwrap()
	if !strings.HasPrefix(cause.Error(), "must be ") {
		return cause
	}

	var err error
	switch strings.TrimRight(invalid.GetFlag().Value.Type(), "0123456789") {
	case "int":
		_, err = strconv.ParseInt(invalid.GetValue(), 0, 64)
	case "uint":
		_, err = strconv.ParseUint(invalid.GetValue(), 0, 64)
	case "float":
		_, err = strconv.ParseFloat(invalid.GetValue(), 64)
	case "bool", "duration":
		return strconv.ErrSyntax
	default:
		return cause
	}
	if err == nil { // it fits 64 bits, but not the flag
		return strconv.ErrRange
	}
	return err
}

// FlagsAsGiven returns those of some flags that were given, for a command that is printed as advice.
func FlagsAsGiven(flags *pflag.FlagSet, names ...string) (line string) {
	for _, name := range names {
		flag := flags.Lookup(name)
		text := flag.Value.String()
		switch list, isList := flag.Value.(pflag.SliceValue); {
		case !flag.Changed:
		case flag.NoOptDefVal != "":
			line += strings.TrimSuffix(" --"+name+"="+text, "="+flag.NoOptDefVal)
		case flag.Value.Type() == "stringArray":
			for _, item := range list.GetSlice() {
				line += " --" + name + " " + Quote(item)
			}
		case isList: // which prints as CSV in brackets
			line += " --" + name + " " + Quote(text[1:len(text)-1])
		default:
			line += " --" + name + " " + Quote(text)
		}
	}
	return line
}
