package table

import (
	"regexp"
	"strconv"
	"strings"
)

// codeFormat is a number format that writes a whole number as a code with leading zeros, such as
// 00000-0000 for postal codes. It has a section for each range of numbers.
type codeFormat []codeSection

type codeSection struct {
	comparison string // with bound; empty for any number
	bound      float64
	// before has the text in front of each digit. It is empty if the section shows no code.
	before []string
}

var (
	formatToken     = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|.`)
	formatCondition = regexp.MustCompile(`^\[([<>=]+) *([\d.]+)\]$`)
	currencySign    = regexp.MustCompile(`\p{Sc}`)
)

// parseCodeFormat returns nil if no section of a format shows a code.
func parseCodeFormat(code string) codeFormat {
	const longest = 255 // Excel's limit
	if len(code) > longest {
		return nil
	}
	var format codeFormat
	var tokens []string
	isCode := false
	for _, token := range append(formatToken.FindAllString(code, -1), ";") {
		if token != ";" {
			tokens = append(tokens, token)
			continue
		}
		section := parseCodeSection(tokens)
		format, tokens, isCode = append(format, section), nil, isCode || len(section.before) > 0
	}
	if !isCode {
		return nil
	}
	return format
}

// parseCodeSection takes two or more digits for a code if the first is always shown, and nothing
// suggests an amount: a decimal mark, a currency, or a unit after them.
func parseCodeSection(tokens []string) (s codeSection) {
	text, amount := "", false
	for _, token := range tokens {
		switch condition := formatCondition.FindStringSubmatch(token); {
		case condition != nil:
			s.comparison = condition[1]
			s.bound, _ = strconv.ParseFloat(condition[2], 64)
		case token == "0", token == "#" && len(s.before) > 0:
			s.before, text = append(s.before, text), ""
		case token[0] == '[': // a colour, a locale, or a currency
			amount = amount || strings.HasPrefix(token, "[$") && !strings.HasPrefix(token, "[$-")
		case token[0] == '_', token[0] == '*': // padding
		case token[0] == '"', token[0] == '\\':
			text += strings.TrimSuffix(token[1:], `"`)
		case strings.Contains("-+() 〒", token):
			text += token
		default:
			amount = true
		}
		amount = amount || currencySign.MatchString(text)
	}
	if amount || len(s.before) < 2 || strings.TrimSpace(text) != "" {
		s.before = nil
	}
	return s
}

// show returns the code that a spreadsheet shows for a number, or "" if it shows the plain number.
func (f codeFormat) show(value float64) string {
	for _, s := range f {
		has := func(sign string) bool { return strings.Contains(s.comparison, sign) }
		if s.comparison == "" || has("<") && value < s.bound || has("=") && value == s.bound || has(">") && value > s.bound {
			return s.show(strconv.FormatFloat(value, 'f', -1, 64))
		}
	}
	return ""
}

func (s codeSection) show(number string) string {
	if len(s.before) == 0 || !isDigits(number) {
		return ""
	}
	var code strings.Builder
	digits := strings.Repeat("0", max(len(s.before)-len(number), 0)) + number
	for i, text := range s.before {
		cut := len(digits) - (len(s.before) - 1 - i) // the first place takes all surplus digits
		code.WriteString(text + digits[:cut])
		digits = digits[cut:]
	}
	if code.String() == number {
		return ""
	}
	return code.String()
}
