package measure

import (
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// maxDigits is how many digits survive a conversion. A longer number is no amount, since it
// could come out equal to its neighbour.
const maxDigits = 14

// parser holds what is learnt while one text is read as a number or a range.
type parser struct {
	*Reader
	// free says that the text must bring its own unit, since no description gives one.
	free bool
	// money says that a currency was taken out of the text.
	money bool
	// count says that the unit is a word such as "employees".
	count bool
	// target is the unit of the result. In a free text, the first unit decides it.
	target    unit
	hasTarget bool
	// written is the unit of the last number, symbol its spelling, and step the value of that
	// number's last digit.
	written unit
	symbol  string
	step    float64
}

// read reads a tidy text as a number in the description's unit, or else as an amount.
func (p *parser) read(s string) (out Reading, ok bool) {
	out.Type = assertion.TypeNumber
	if p.kind == assertion.TypeNumber {
		p.target, p.hasTarget, p.written = p.unit, p.hasUnit, p.unit
		if out.Low, out.High, ok = p.interval(s); ok || p.legacy {
			if !p.asInVersion5 && out.Low == out.High {
				out.Text = unroundedDigits(s, out.Low)
			}
			return out, ok
		}
	}
	if strings.Trim(s, "0123456789.,+- ") == "" {
		return out, false
	}
	*p = parser{Reader: p.Reader, free: true}
	if out.Low, out.High, ok = p.interval(s); ok {
		out.Unit = p.target.name()
		return out, true
	}
	return p.readMoney(s)
}

// unroundedDigits returns the digits of a whole number that was rounded when it was read, so that it still differs
// from its neighbours. For any other text, it returns "".
func unroundedDigits(text string, read float64) string {
	if math.Abs(read) < 1<<53 {
		return ""
	}
	digits := strings.Join(strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune("+,.' ", c) }), "")
	whole, ok := new(big.Int).SetString(digits, 10)
	if !ok {
		return ""
	}
	// Another number comes out if one of the marks was a decimal one.
	if nearest, _ := whole.Float64(); nearest != read || whole.String() == strconv.FormatFloat(read, 'f', -1, 64) {
		return ""
	}
	return whole.String()
}

// baseNames are the codes of the base units, in the order of a dimension.
var baseNames = func() (names []string) {
	for _, row := range unitTable {
		if row.of == "" {
			names = append(names, row.code)
		}
	}
	return append(names, "{radiation}")
}()

// base is the unit in which amounts of u's dimension are compared.
func (u unit) base() unit {
	if u.dim == (dimension{}) {
		return atoms["%"].unit
	}
	return unit{factor: 1, dim: u.dim}
}

// name spells a unit that base returned.
func (u unit) name() string {
	var factors []string
	for i, power := range u.dim {
		if power == 1 {
			factors = append(factors, baseNames[i])
		} else if power != 0 {
			factors = append(factors, baseNames[i]+strconv.Itoa(int(power)))
		}
	}
	if len(factors) == 0 {
		return "%"
	}
	return strings.Join(factors, ".")
}

// isAmount reports whether a number can be that of an amount, by its digits and the text after it.
func (p *parser) isAmount(mantissa, rest string) bool {
	digits := 0
	for i := range len(strings.TrimRight(mantissa, "0.,' ")) {
		if isDigit(mantissa, i) && (digits > 0 || mantissa[i] != '0') {
			digits++
		}
	}
	if digits > maxDigits || mantissa[0] == '0' && isDigit(mantissa, 1) { // 09L is a runway
		return false
	}
	if p.money { // 1.200 EUR is a thousand times more in Berlin than in Dublin
		factor, _ := cutMultiplier(rest, true)
		return p.comma || p.point || factor != 1 || strings.Count(mantissa, ".") != 1 || !groups(mantissa, '.')
	}
	// Letters directly after a number often make a code (4K, 12A, 63IN, 8G3) or a decade.
	switch word := rest[:letters(rest)]; {
	case word == "":
		return true
	case word == unicode15.Upper(word):
		return slices.Contains(attachedCapitals, word) && !isDigit(rest, len(word))
	case len(word) == 1:
		return strings.Contains("mghlvw", word) || word == "s" && len(mantissa) < 4
	}
	return true
}

// attachedCapitals are the units that people write in capitals directly after a number.
var attachedCapitals = strings.Fields("G H L V W MG MCG KG LB LBS OZ ML IU MM CM KM FT KB MB GB TB KV MV KW MW GW KWH MAH HZ KHZ MHZ GHZ")

// letters counts the ASCII letters that s begins with.
func letters(s string) (n int) {
	for n < len(s) && 'a' <= s[n]|0x20 && s[n]|0x20 <= 'z' {
		n++
	}
	return n
}

// cutMultiplier takes a word such as million off the beginning of s. The short ones count
// only if asked for, as in sums of money, since 5 m is otherwise a length.
func cutMultiplier(s string, short bool) (factor float64, rest string) {
	s = strings.TrimLeft(s, " ")
	n := letters(s)
	if n < len("million") && !short {
		return 1, s
	}
	if factor, ok := multipliers[unicode15.Lower(s[:n])]; ok {
		return factor, strings.TrimLeft(s[n:], " ")
	}
	return 1, s
}

var multipliers = map[string]float64{
	"k": 1e3, "thousand": 1e3, "m": 1e6, "mn": 1e6, "mio": 1e6, "million": 1e6, "b": 1e9, "bn": 1e9, "billion": 1e9, "tn": 1e12, "trillion": 1e12,
}

// UnitOf returns the unit or currency of an amount in a spelling that may follow another
// number. It is empty for other values, and for those in the unit of a description.
func (r *Reader) UnitOf(v assertion.ObjectValue) string {
	p := parser{Reader: r}
	if p.plainValue(v).Unit == "" {
		return ""
	}
	return p.symbol
}

// IsCount reports whether the unit of a value is a word that no table has, as in 7,500 employees.
func (r *Reader) IsCount(v assertion.ObjectValue) bool {
	p := parser{Reader: r}
	return p.plainValue(v).Unit != "" && p.count
}

// LooksLikeAmount reports whether a text begins with a number, or has a number and a currency. Such a text is meant as
// an amount even if it cannot be read, as "7 MT" and "from $5 a day" are, and "call 555 0100" is not.
func LooksLikeAmount(v assertion.ObjectValue) bool {
	text, isText := v.Text()
	if !isText || len(text) > maxText || !mayHaveNumber(text) {
		return false
	}

	text = new(Reader).unhedged(tidy(text))
	if _, currency := cutCurrency(text); currency != "" {
		return true
	}

	for _, b := range bounds {
		text, _ = cutWord(text, b.word)
	}
	return isDigit(strings.TrimLeft(text, " +-.,("), 0)
}
