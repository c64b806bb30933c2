package matchtest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/importer/match"
)

// Kind is a kind of things, with the ways in which sources write them differently.
type Kind struct {
	Name    string
	columns []string
	thing   func(d dice) []string
	vary    func(d dice, values []string)
}

// Sources makes two sources of so many records each. A share of them have a partner in the other.
func (k Kind) Sources(records int, share float64, seed uint64) Set {
	d, s := dice{rand.New(rand.NewPCG(seed, 1))}, Set{Input: match.Input{Columns: k.columns}}
	for i := range records {
		values, thing := k.thing(d), i
		s.add("a", thing, values)
		if float64(i) >= share*float64(records) {
			values, thing = k.thing(d), records+i
		}
		s.add("b", thing, k.varied(d, values))
	}
	return s
}

// Duplicated makes one source of so many things. A share of them have two to four records.
func (k Kind) Duplicated(things int, share float64, seed uint64) Set {
	d, s := dice{rand.New(rand.NewPCG(seed, 2))}, Set{Input: match.Input{Columns: k.columns, Duplicates: map[string]bool{"a": true}}}
	for thing := range things {
		values := k.thing(d)
		s.add("a", thing, values)
		for n := d.IntN(3); n >= 0 && float64(thing) < share*float64(things); n-- {
			s.add("a", thing, k.varied(d, values))
		}
	}
	return s
}

func (k Kind) varied(d dice, values []string) []string {
	values = slices.Clone(values)
	k.vary(d, values)
	return values
}

func (s *Set) add(source string, thing int, values []string) {
	s.Records = append(s.Records, match.Record{Source: source, ID: strconv.Itoa(len(s.Records)), Values: values})
	s.Things = append(s.Things, thing)
}

type dice struct{ *rand.Rand }

// word draws one of so many words, of which the first are far more common, as in a language.
func (d dice) word(language, size int) string {
	rank := int(math.Pow(float64(size)/10, d.Float64())*10) - 10
	spelling, word := dice{rand.New(rand.NewPCG(uint64(language), uint64(rank)))}, ""
	for range 2 + spelling.IntN(2) {
		word += spelling.one("b br c ch d f g h j k l m n p r s st t v w z") + spelling.one("a e i o u a e an er il on ar")
	}
	return word
}

func (d dice) one(words string) string {
	all := strings.Fields(words)
	return all[d.IntN(len(all))]
}

// sometimes replaces a value in so many cases of a hundred.
func (d dice) sometimes(percent int, value *string, other string) {
	if d.IntN(100) < percent {
		*value = other
	}
}

func (d dice) mistyped(s string) string {
	r := []rune(s)
	if len(r) < 3 {
		return s
	}
	at := 1 + d.IntN(len(r)-2)
	switch d.IntN(3) {
	case 0:
		r[at], r[at+1] = r[at+1], r[at]
	case 1:
		r[at] = r[0] + 1
	default:
		r = slices.Delete(r, at, at+1)
	}
	return string(r)
}

func (d dice) moved(coordinate string, degrees float64) string {
	x, _ := strconv.ParseFloat(coordinate, 64)
	return fmt.Sprintf("%.5f", x+d.NormFloat64()*degrees)
}

// People have typing errors, initials, swapped names, other formats of dates, and move house.
func People() Kind {
	return Kind{"people", []string{"first", "last", "born", "city"}, func(d dice) []string {
		return []string{d.word(1, 1000), d.word(2, 20000), fmt.Sprintf("%d-%02d-%02d", 1940+d.IntN(65), 1+d.IntN(12), 1+d.IntN(28)), d.word(3, 300)}
	}, func(d dice, v []string) {
		d.sometimes(20, &v[0], d.mistyped(v[0]))
		d.sometimes(10, &v[0], v[0][:1]+".")
		d.sometimes(20, &v[1], d.mistyped(v[1]))
		v[2] = v[2][8:] + "/" + v[2][5:7] + "/" + v[2][:4]
		d.sometimes(10, &v[2], "")
		d.sometimes(10, &v[3], d.word(3, 300))
		if d.IntN(20) == 0 {
			v[0], v[1] = v[1], v[0]
		}
	}}
}

// Companies have only a name, whose legal form is often shortened or left out.
func Companies() Kind {
	short := strings.NewReplacer("Corporation", "Corp.", "Limited", "Ltd", "Incorporated", "Inc.", "International", "Intl")
	return Kind{"companies", []string{"name"}, func(d dice) []string {
		name := d.word(4, 1000000)
		d.sometimes(70, &name, name+" "+d.word(2, 20000))
		return []string{name + " " + d.one("Holdings Energy Foods Bank Systems International Motors Media Mining Health") + " " + d.one("Corporation Limited Incorporated")}
	}, func(d dice, v []string) {
		d.sometimes(25, &v[0], v[0][:strings.LastIndex(v[0], " ")])
		d.sometimes(60, &v[0], short.Replace(v[0]))
		d.sometimes(10, &v[0], d.mistyped(v[0]))
		d.sometimes(30, &v[0], strings.ToUpper(v[0]))
	}}
}

// Products of one brand differ in little but their model numbers.
func Products() Kind {
	return Kind{"products", []string{"title", "price"}, func(d dice) []string {
		brand := d.word(5, 60)
		return []string{fmt.Sprintf("%s %s %s %s-%d %s", brand, d.word(6, 200), d.one("camera router printer speaker kettle monitor"),
			brand[:1]+d.one("x l d s"), 100+d.IntN(9000), d.one("black white silver")), fmt.Sprintf("%.2f", 10+d.ExpFloat64()*200)}
	}, func(d dice, v []string) {
		d.sometimes(50, &v[0], strings.ReplaceAll(v[0], "-", ""))
		d.sometimes(40, &v[0], v[0][:strings.LastIndex(v[0], " ")])
		d.sometimes(40, &v[0], v[0]+" with "+d.word(6, 200)+" "+d.word(6, 200))
		v[1] = d.moved(v[1], 3)
	}}
}

// Restaurants are in one city, and many belong to chains.
func Restaurants() Kind {
	return Kind{"restaurants", []string{"name", "address", "latitude", "longitude"}, func(d dice) []string {
		name := d.word(2, 20000)
		d.sometimes(20, &name, d.word(7, 15))
		return []string{name + " " + d.one("Grill Cafe Pizzeria"), fmt.Sprintf("%d %s Street", 1+d.IntN(300), d.word(8, 500)), d.moved("48.2", 0.03), d.moved("16.4", 0.04)}
	}, func(d dice, v []string) {
		d.sometimes(30, &v[0], strings.Fields(v[0])[0])
		d.sometimes(15, &v[0], d.mistyped(v[0]))
		d.sometimes(60, &v[1], strings.Replace(v[1], "Street", "St.", 1))
		d.sometimes(10, &v[1], "")
		v[2], v[3] = d.moved(v[2], 0.0003), d.moved(v[3], 0.0003)
	}}
}

// ChineseFirms have names without spaces.
func ChineseFirms() Kind {
	return Kind{"Chinese firms", []string{"名称"}, func(d dice) []string {
		name := d.one("北京 上海 深圳 广州 杭州 成都")
		for range 3 {
			name += string(rune(0x5000 + d.IntN(400)))
		}
		return []string{name + d.one("科技 贸易 食品 电子 建设") + "有限公司"}
	}, func(d dice, v []string) {
		d.sometimes(40, &v[0], strings.TrimSuffix(v[0], "有限公司"))
		d.sometimes(30, &v[0], v[0][:6]+"市"+v[0][6:])
	}}
}

// Kinds are all of them.
func Kinds() []Kind { return []Kind{People(), Companies(), Products(), Restaurants(), ChineseFirms()} }
