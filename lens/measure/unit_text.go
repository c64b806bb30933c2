package measure

import "strings"

// unitOfText reads a unit as people write it: a UCUM code, a usual symbol or an
// English name, in products and quotients.
func unitOfText(text string, unitOfWord func(string) (unit, bool)) (unit, bool) {
	if _, ok := symbols[text]; ok {
		return unitOfWord(text)
	}
	if strings.Contains(text, "^") {
		text = strings.ReplaceAll(strings.ReplaceAll(text, "10^", "10*"), "^", "")
	}
	if rest, ok := strings.CutPrefix(text, "per "); ok {
		text = "/" + rest
	}
	return parse(strings.ReplaceAll(text, " per ", "/"), unitOfWord)
}

// unitOfWord reads one factor of a unit as people write it, one or many of it.
func unitOfWord(word string) (unit, bool) {
	word = strings.TrimSpace(word)
	if u, ok := unitOfSingular(word); ok {
		return u, true
	}
	singular, ok := strings.CutSuffix(word, "s")
	if !ok {
		return unit{}, false
	}
	return unitOfSingular(singular)
}

func unitOfSingular(word string) (unit, bool) {
	if code, ok := symbols[word]; ok {
		return unitOfCode(code)
	}
	if u, ok := atomOf(word, atoms); ok {
		return u, true
	}
	return unitOfName(word)
}

// unitOfName reads a metric name, such as gram or milligram.
func unitOfName(name string) (unit, bool) {
	if code, ok := metricNames[name]; ok {
		return unitOfCode(code)
	}
	for _, p := range prefixes {
		rest, ok := strings.CutPrefix(name, p.name)
		if !ok {
			continue
		}
		if code, ok := metricNames[rest]; ok {
			u, ok := unitOfCode(code)
			u.factor *= p.factor
			return u, ok
		}
	}
	return unit{}, false
}

// metricNames are the English names that take the prefixes' names.
var metricNames = map[string]string{
	"gram": "g", "gramme": "g", "meter": "m", "metre": "m", "liter": "L", "litre": "L", "mole": "mol", "molar": "mol/L", "second": "s",
	"watt": "W", "volt": "V", "ampere": "A", "amp": "A", "ohm": "Ohm", "joule": "J", "newton": "N", "pascal": "Pa", "hertz": "Hz", "tesla": "T",
	"byte": "By", "bit": "bit", "kelvin": "K", "becquerel": "Bq", "gray": "Gy", "sievert": "Sv", "electronvolt": "eV", "equivalent": "eq", "osmole": "osm",
}

// symbols are the usual English spellings that are no UCUM codes, or mean
// something else there (ft, B). They go before the codes. Receipts of version 0.2
// depend on this table and on the others, so new spellings belong in moreSymbols.
var symbols = map[string]string{
	"percent": "%", "per cent": "%", "pct": "%", "ppm": "[ppm]", "ppb": "[ppb]", "mcg": "ug", "gm": "g", "hz": "Hz", "khz": "kHz", "mhz": "MHz", "ghz": "GHz", "kpa": "kPa",
	"sec": "s", "minute": "min", "hr": "h", "hour": "h", "day": "d", "week": "wk", "month": "mo", "year": "a", "yr": "a", "y": "a",
	"in": "[in_i]", "inch": "[in_i]", "inches": "[in_i]", "ft": "[ft_i]", "foot": "[ft_i]", "feet": "[ft_i]", "yd": "[yd_i]", "yard": "[yd_i]",
	"mi": "[mi_i]", "mile": "[mi_i]", "nmi": "[nmi_i]", "nautical mile": "[nmi_i]", "nautical miles": "[nmi_i]", "knot": "[kn_i]",
	"mph": "[mi_i]/h", "kph": "km/h", "kmh": "km/h", "ha": "har", "hectare": "har", "acre": "[acr_us]", "sq ft": "[ft_i]2", "sqft": "[ft_i]2",
	"lb": "[lb_av]", "pound": "[lb_av]", "oz": "[oz_av]", "ounce": "[oz_av]", "stone": "[stone_av]", "grain": "[gr]", "tonne": "t", "metric ton": "t", "metric tons": "t",
	"gallon": "[gal_us]", "gal": "[gal_us]", "quart": "[qt_us]", "pint": "[pt_us]", "cup": "[cup_us]", "fl oz": "[foz_us]", "fluid ounce": "[foz_us]",
	"fluid ounces": "[foz_us]", "tbsp": "[tbs_us]", "tablespoon": "[tbs_us]", "tsp": "[tsp_us]", "teaspoon": "[tsp_us]", "cc": "cm3",
	"degC": "Cel", "degc": "Cel", "deg C": "Cel", "deg c": "Cel", "c": "Cel", "celsius": "Cel", "degrees celsius": "Cel",
	"degF": "[degF]", "degf": "[degF]", "deg F": "[degF]", "deg f": "[degF]", "f": "[degF]", "fahrenheit": "[degF]", "degrees fahrenheit": "[degF]", "degree": "deg",
	"mmHg": "mm[Hg]", "mm Hg": "mm[Hg]", "mmhg": "mm[Hg]", "mm hg": "mm[Hg]", "cmH2O": "cm[H2O]", "cmh2o": "cm[H2O]", "psi": "[psi]", "hp": "[HP]", "btu": "[Btu_IT]",
	"IU": "[IU]", "iu": "[IU]", "unit": "[IU]", "u": "[IU]", "international unit": "[IU]", "international units": "[IU]", "CFU": "[CFU]", "cfu": "[CFU]",
	"M": "mol/L", "mM": "mmol/L", "uM": "umol/L", "nM": "nmol/L", "pM": "pmol/L", "Cal": "[Cal]", "kilocalorie": "kcal",
	"Wh": "W.h", "kWh": "kW.h", "kwh": "kW.h", "MWh": "MW.h", "GWh": "GW.h", "TWh": "TW.h", "mAh": "mA.h", "rpm": "/min", "bpm": "/min",
	"B": "By", "kB": "kBy", "KB": "kBy", "MB": "MBy", "GB": "GBy", "TB": "TBy", "PB": "PBy", "KiB": "KiBy", "MiB": "MiBy", "GiB": "GiBy", "TiB": "TiBy",
	"kbps": "kbit/s", "Mbps": "Mbit/s", "Gbps": "Gbit/s",
	"mL/min/1.73m^2": "mL/min/{1.73_m2}", "mL/min/1.73 m^2": "mL/min/{1.73_m2}", "mL/min/1.73m2": "mL/min/{1.73_m2}", "mL/min/1.73 m2": "mL/min/{1.73_m2}",
}
