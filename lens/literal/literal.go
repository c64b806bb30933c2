package literal

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/lens/measure"
)

// Value reads the value of a claim. Without a type, a text becomes a number or boolean only if that
// prints the same characters: "4.2" does, the postcode "01234" and the version "1.10" do not.
func Value(text, valueType string) (assertion.ObjectValue, error) {
	switch unicode15.Lower(valueType) {
	case "":
		if n, err := Number(text); err == nil && display.Value(assertion.Number(n)) == text && text != "-0" {
			return assertion.Number(n), nil
		}
		if text == "true" || text == "false" {
			return assertion.Boolean(text == "true"), nil
		}
		return assertion.Text(text), nil
	case "text", "string":
		return assertion.Text(text), nil
	case "reference", "entity":
		return assertion.Reference(text), nil
	case "number":
		n, err := ExactNumber(text)
		return assertion.Number(n), err
	case "boolean":
		b, ok := measure.Boolean(text)
		if !ok {
			return assertion.ObjectValue{}, fmt.Errorf("%.40q is neither true nor false", text)
		}
		return assertion.Boolean(b), nil
	}
	return assertion.ObjectValue{}, fmt.Errorf("unknown type %.40q; use Text, Number, Boolean or Reference", valueType)
}

// Number reads a finite number.
func Number(text string) (float64, error) {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
		return 0, fmt.Errorf("%.40q is not a number", text)
	}
	return n, nil
}

// ExactNumber refuses integers that would be rounded; most of them are identifiers.
func ExactNumber(text string) (float64, error) {
	n, err := Number(text)
	if err != nil || n == 0 {
		return 0, err
	}
	if !strings.ContainsAny(text, ".eE") && strconv.FormatFloat(math.Abs(n), 'f', -1, 64) != strings.TrimLeft(text, "+-0") {
		return 0, fmt.Errorf("%.40s would lose digits as a number; use the type Text", text)
	}
	return n, nil
}

// Boolean reads an option that is true or false.
func Boolean(text string) (bool, error) {
	b, err := strconv.ParseBool(text)
	if err != nil {
		return false, fmt.Errorf("%.40q is neither true nor false", text)
	}
	return b, nil
}

// Class reads a source class in any letter case.
func Class(text string) (assertion.SourceClass, error) {
	for _, class := range assertion.SourceClasses() {
		if strings.EqualFold(text, class.String()) {
			return class, nil
		}
	}
	switch unicode15.Lower(text) {
	case "peerreviewed", "peer reviewed", "peer-reviewed":
		text = "PeerReviewed"
	}
	return assertion.ParseSourceClass(text)
}
