package measure

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// currencies gives the currency for a code of ISO 4217, a sign or a name, in lower case. Codes
// that usually mean something else (ALL, AMD, PHP, RON, TOP) are left out. Many countries have a
// dollar and two write ¥, so these signs stand only for themselves.
var currencies = func() map[string]string {
	all := map[string]string{
		"€": "EUR", "euro": "EUR", "euros": "EUR", "£": "GBP", "₹": "INR", "₩": "KRW", "¥": "¥", "yen": "JPY",
		"$": "$", "dollar": "$", "dollars": "$", "us$": "USD", "ca$": "CAD", "a$": "AUD", "au$": "AUD", "nz$": "NZD", "hk$": "HKD", "r$": "BRL",
	}
	for code := range strings.FieldsSeq(`AED ARS AUD BDT BGN BHD BRL BTC CAD CHF CLP CNY COP CZK DKK EGP EUR GBP GHS HKD HUF IDR ILS INR ISK JOD JPY KES KRW
		KWD KZT LKR MAD MXN MYR NGN NOK NZD OMR PEN PKR PLN QAR RSD RUB SAR SEK SGD THB TND TRY TWD TZS UAH UGX USD UYU VND XAF XOF ZAR`) {
		all[unicode15.Lower(code)] = code
	}
	return all
}()

// sharedSigns lists the currencies that are written with a sign which by itself names none of them.
var sharedSigns = map[string][]string{
	"$": {"USD", "CAD", "AUD", "NZD", "HKD", "SGD", "TWD", "MXN", "ARS", "CLP", "COP", "UYU"},
	"¥": {"JPY", "CNY"},
}

// IsSharedSign reports whether the unit of a reading is a sign of several currencies, as $ is.
func IsSharedSign(unit string) bool { return sharedSigns[unit] != nil }

// InCurrency reports whether the unit of a reading is a currency's code, or a sign that it shares with others.
func InCurrency(unit, code string) bool {
	return unit == code || slices.Contains(sharedSigns[unit], code)
}

// readMoney reads a tidy text as a sum of money or a range of sums, which may be per something:
// 150k EUR, $10-$20, €0.30/kWh, 3 USD per 1M tokens.
func (p *parser) readMoney(s string) (out Reading, ok bool) {
	s, per, hasPer := strings.Cut(strings.Replace(s, " per ", "/", 1), "/")
	s, currency := cutCurrency(s)
	per = strings.TrimSpace(per)
	if currency == "" || hasPer && per == "" {
		return out, false
	}
	*p = parser{Reader: p.Reader, free: true, money: true, written: unit{factor: 1}, symbol: currency}
	out = Reading{Type: assertion.TypeNumber, Unit: currency}
	if hasPer {
		p.symbol += "/" + per
		if u, ok := p.usualUnit(per); ok && u.offset == 0 {
			p.written.factor, per = u.base().factor/u.factor, u.base().name()
		} else {
			per = foldText(per)
		}
		out.Unit += "/" + per
	}
	if !p.asInVersion5 && InCurrency(out.Unit, strings.Trim(p.code, "{}")) { // UCUM writes {USD}
		out.Unit = ""
	}
	out.Low, out.High, ok = p.interval(strings.TrimSpace(s))
	return out, ok
}

// cutCurrency takes the currency out of a text. There is none if the text names two.
func cutCurrency(s string) (rest, currency string) {
	for i := 0; i < len(s); {
		end := i + letters(s[i:])
		for _, sign := range []string{"$", "€", "£", "¥", "₹", "₩"} {
			if strings.HasPrefix(s[end:], sign) {
				if _, whole := currencies[unicode15.Lower(s[i:end])+sign]; whole {
					end += len(sign)
				}
				break
			}
		}
		found := currencies[unicode15.Lower(s[i:end])]
		switch {
		case found == "":
			i = max(end, i+1)
			continue
		case i > 0 && isDigit(s, i-1) && isDigit(s, end): // 5€50
			return "", ""
		case currency == "" || currency == "$" && strings.HasSuffix(found, "D"): // $5 USD
			currency = found
		case found != currency:
			return "", ""
		}
		s = s[:i] + s[end:]
	}
	return s, currency
}
