package measure

import (
	"slices"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// UCUM lets any prefix stand before any metric unit, so it reads mt as a millitonne and pm as a
// picometre. This file has the spellings that people use, and what they mean by them.

// usualPrefixes are the prefixes that people put before a unit.
var usualPrefixes = map[string]string{
	"m": "kdcmun", "g": "kmunp", "s": "mun", "L": "khdcmunpf", "mol": "kmunp", "eq": "m", "osm": "m", "bit": "kMGT",
	"W": "umkMGT", "V": "umkM", "A": "umk", "Ohm": "mkM", "J": "mkMG", "cal": "k", "eV": "mkMGT", "N": "k",
	"Hz": "mkMGT", "Pa": "mhkMG", "bar": "m", "Bq": "kMG", "Gy": "mc", "Sv": "um",
}

// moreSymbols add to symbols, which the readings of version 0.2 depend on.
var moreSymbols = map[string]string{
	"%": "%", "t": "t", "K": "K", "h": "h", "d": "d", "min": "min", "wk": "wk", "mo": "mo", "deg": "deg", "Cel": "Cel", "atm": "atm", "dB": "dB",
	"mIU": "m[IU]", "uIU": "u[IU]", "mWh": "mW.h", "Ah": "A.h", "msec": "ms", "kilo": "kg", "micron": "um",
	"mhz": "MHz", "mpa": "MPa", "mv": "mV", "mwh": "MW.h", "mm": "mm", "um": "um", "nm": "nm",
	"sq m": "m2", "sqm": "m2", "sq km": "km2", "sq mi": "[mi_i]2", "square meter": "m2", "square metre": "m2", "square feet": "[ft_i]2",
}

// caseMatters has the spellings that mean something else in another case, so that Gb is never
// taken for GB. Those that are no usual spellings are not read at all.
var caseMatters = func() map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq("mW mWh mV mJ mHz mPa meV mOhm mN mS mT mG mM uM nM pM mIU mU mBq pA Mg Mm Mt Nm Kb Mb Gb Tb Pb KBps kBps MBps GBps") {
		set[word] = true
	}
	return set
}()

// unclear are spellings with several usual meanings: 5 M may be molar or million, 5 NM nautical
// miles or newton metres.
var unclear = []string{"M", "B", "MA", "Ma", "NM", "MIU", "MBQ"}

// usualWords has the units by their usual spellings. anyCaseWords has them in lower case, unless
// two then look alike.
var usualWords, anyCaseWords = defineWords()

func defineWords() (exact, anyCase map[string]unit) {
	exact, anyCase = map[string]unit{}, map[string]unit{}
	for code, prefixes := range usualPrefixes {
		exact[code], _ = unitOfCode(code)
		for _, prefix := range prefixes {
			exact[string(prefix)+code], _ = unitOfCode(string(prefix) + code)
		}
	}
	for _, table := range []map[string]string{symbols, moreSymbols} {
		for word, code := range table {
			exact[word], _ = unitOfCode(code)
		}
	}
	ambiguous := []string{"a", "b", "d", "j", "k", "m", "n", "t", "y", "pm", "fl", "pl"}
	for word, u := range exact {
		lower := unicode15.Lower(word)
		if other, ok := anyCase[lower]; ok && other != u {
			ambiguous = append(ambiguous, lower)
		}
		anyCase[lower] = u
	}
	for _, lower := range ambiguous {
		delete(anyCase, lower)
		if u, ok := exact[lower]; ok && len(lower) > 1 {
			anyCase[lower] = u
		}
	}
	return exact, anyCase
}

// usualUnit reads a unit that is written in usual spellings only.
func (p *parser) usualUnit(text string) (unit, bool) {
	if strings.HasPrefix(text, "ML") && !p.free { // a described volume may well be in megalitres
		return unit{}, false
	}
	if u, ok := usualWord(text); ok {
		return u, true
	}
	for i := range len(text) {
		// A number is no unit: 120/80 is no quotient, and 10 mg-20 no power.
		startsFactor := i == 0 || text[i-1] == '/' || text[i-1] == '.'
		if text[i] == '{' || isDigit(text, i) && (startsFactor || isDigit(text, i+1) || text[i] > '3' || text[i] == '0' || text[i] == '1' && text[i-1] != '-') {
			return unit{}, false
		}
	}
	return unitOfText(text, usualWord)
}

// usualWord reads one factor of a unit, one or many of it.
func usualWord(word string) (u unit, ok bool) {
	word = strings.TrimSpace(word)
	if strings.HasPrefix(word, "[") {
		return atomOf(word, atoms)
	}
	if slices.Contains(unclear, word) {
		return unit{}, false
	}
	lower := unicode15.Lower(word)
	if u, ok = usualWords[word]; !ok && !caseMatters[word] {
		if u, ok = anyCaseWords[lower]; !ok {
			u, ok = unitOfName(lower)
		}
		if !ok && len(word) > 2 && strings.HasSuffix(lower, "s") && !strings.HasSuffix(lower, "ss") {
			return usualWord(word[:len(word)-1])
		}
	}
	// A sievert has the dimension of a gray, and a becquerel that of a hertz, but they measure other things.
	for _, name := range []string{"sv", "sievert", "bq", "becquerel"} {
		if strings.HasSuffix(lower, name) {
			u.dim[len(u.dim)-1] = 1
		}
	}
	return u, ok
}

// describedWord reads one factor of a unit where the description says what is measured. That
// allows rarer codes, but none that people write for something else, such as mt, ct and Mg.
func (p *parser) describedWord(word string) (unit, bool) {
	word = strings.TrimSpace(word)
	_, plain := atoms[word]
	_, symbol := symbols[word]
	_, name := unitOfName(strings.TrimSuffix(word, "s"))
	small := len(word) > 1 && strings.Contains("kmunpf", word[:1]) && word[1:] != "t"
	large := len(word) > 2 && strings.Contains("KMGTP", word[:1]) && word != unicode15.Upper(word) && word[1:] != unicode15.Lower(word[1:])
	described := slices.Contains(strings.FieldsFunc(p.code, func(c rune) bool { return c == '/' || c == '.' }), word)
	if symbol || name {
		return unitOfWord(word)
	}
	if plain || small || large || described || word == "Mt" || word == "Gt" {
		if u, ok := atomOf(word, atoms); ok {
			return u, true
		}
	}
	if word == "ML" {
		return unit{}, false
	}
	return usualWord(word)
}

// foldKeepingUnits folds a text, except for the units after numbers whose case matters.
func foldKeepingUnits(s string) string {
	var out strings.Builder
	done := 0
	keep := func(end int) { // folding drops the white space at both ends of a part
		part := s[done:end]
		if done > 0 && strings.TrimSpace(part) != "" && strings.TrimLeftFunc(part, unicode.IsSpace) != part {
			out.WriteByte(' ')
		}
		out.WriteString(foldText(part))
	}
	for i := range len(s) {
		if !isDigit(s, i) {
			continue
		}
		rest := strings.TrimLeftFunc(s[i+1:], unicode.IsSpace)
		word := rest[:letters(rest)]
		if word == "m" && strings.HasPrefix(rest, "mΩ") {
			word = "mΩ"
		} else if !caseMatters[word] {
			continue
		}
		keep(i + 1)
		if len(rest) < len(s[i+1:]) {
			out.WriteByte(' ')
		}
		out.WriteString(word)
		done = len(s) - len(rest) + len(word)
	}
	if done == 0 {
		return foldText(s)
	}
	keep(len(s))
	return out.String()
}
