package mcp

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// parseValue turns the arguments value and type into the value of a claim. Without a
// type, a text becomes a number or boolean only if that prints the same characters:
// "4.2" does, the postcode "01234" and the version "1.10" do not.
func parseValue(text, valueType string) (assertion.ObjectValue, error) {
	switch strings.ToLower(valueType) {
	case "":
		if n, err := parseNumber(text); err == nil && valueText(assertion.Number(n)) == text {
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
		n, err := parseExactNumber(text)
		return assertion.Number(n), err
	case "boolean":
		b, err := parseBoolean(text)
		return assertion.Boolean(b), err
	}
	return assertion.ObjectValue{}, fmt.Errorf("unknown type %.40q; use Text, Number, Boolean or Reference", valueType)
}

// parseExactNumber refuses integers that would be rounded; most of them are identifiers.
func parseExactNumber(text string) (float64, error) {
	n, err := parseNumber(text)
	if err != nil || n == 0 {
		return 0, err
	}
	if !strings.ContainsAny(text, ".eE") && strconv.FormatFloat(math.Abs(n), 'f', -1, 64) != strings.TrimLeft(text, "+-0") {
		return 0, fmt.Errorf("%.40s would lose digits as a number; use the type Text", text)
	}
	return n, nil
}

// formatNumber prints a number as the API does.
func formatNumber(n float64) string {
	text, _ := json.Marshal(n) // finite numbers always encode
	return string(text)
}

// valueText is a value as an agent would state it.
func valueText(v assertion.ObjectValue) string {
	if n, ok := v.Number(); ok {
		return formatNumber(n)
	}
	if entity, ok := v.Reference(); ok {
		return entity
	}
	return v.String()
}
