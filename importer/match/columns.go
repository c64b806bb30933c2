package match

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/lens/measure"
)

type kind int

const (
	text kind = iota
	date      // a text that is written in one way before it is compared
	year
	quantity
	latitude
	longitude // always the next cell after its latitude
)

// column describes one cell of each record.
type column struct {
	name string
	kind kind
	from int // among the input's columns
	// part is 1 or 2 if the input's column holds both coordinates.
	part int
	// weight is the share of a text column in the average record.
	weight float64
	// tolerance is nil unless the input has one for it.
	tolerance *measure.Tolerance
}

var (
	latitudeName  = regexp.MustCompile(`(^| )(lat|latitude|latitud|breite|breitengrad|широта|纬度|緯度)( |$)`)
	longitudeName = regexp.MustCompile(`(^| )(lon|lng|long|longitude|longitud|lange|langengrad|долгота|经度|経度)( |$)`)
	codeName      = regexp.MustCompile(`(id|code|zip|plz|phone|number|\bno|\bnr|isbn|ean|sku)$`)
	camelCase     = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)
	point         = regexp.MustCompile(`^(?i:point)? ?[(\[]?(-?\d{1,3}\.\d+)[,; ] *(-?\d{1,3}\.\d+)[)\]]?$`)
	dateLayouts   = []string{"2006-1-2", "2/1/2006", "1/2/2006", "2.1.2006", "2006/1/2", "2-1-2006", "20060102", time.RFC3339,
		"2 Jan 2006", "2 January 2006", "Jan 2, 2006", "January 2, 2006"}
)

// readColumns recognises the columns, and fills the cells of the records.
func (m *matcher) readColumns() {
	var lat, lon []column
	for i, name := range m.Columns {
		c, sample := column{name: name, from: i}, m.sample(i)
		if mostly(sample, point.MatchString) {
			// GeoJSON and WKT put the longitude first.
			first := 1
			if slices.ContainsFunc(sample, func(s string) bool { return math.Abs(coordinate(s, 1)) > 90 }) || strings.ContainsAny(sample[0], "[Pp") &&
				!slices.ContainsFunc(sample, func(s string) bool { return math.Abs(coordinate(s, 2)) > 90 }) {
				first = 2
			}
			lat, lon = append(lat, column{name: name, from: i, part: first}), append(lon, column{name: name, from: i, part: 3 - first})
			continue
		}
		c.kind = kindOf(name, sample)
		if tolerance, given := m.Tolerances[name]; given {
			c.tolerance = &tolerance
			if c.kind == text && mostly(sample, func(s string) bool { return !math.IsNaN(number(s)) }) {
				c.kind = quantity
			}
		}
		switch c.kind {
		case latitude:
			lat = append(lat, c)
		case longitude:
			lon = append(lon, c)
		default:
			m.columns = append(m.columns, c)
		}
	}
	pairs := min(len(lat), len(lon))
	for i := range pairs {
		lat[i].kind, lon[i].kind = latitude, longitude
		m.columns = append(m.columns, lat[i], lon[i])
	}
	for _, c := range slices.Concat(lat[pairs:], lon[pairs:]) {
		c.kind = quantity
		m.columns = append(m.columns, c)
	}
	for i := range m.records {
		m.readRecord(&m.records[i])
	}
	m.weigh()
}

// sample returns up to 500 values of a column, spread over all that it has.
func (m *matcher) sample(column int) []string {
	var all, sample []string
	for i := range m.records {
		if value := m.value(&m.records[i], column); !isPlaceholder(value) {
			all = append(all, value)
		}
	}
	for i := 0; i < len(all); i += len(all)/500 + 1 {
		sample = append(sample, all[i])
	}
	return sample
}

func isPlaceholder(value string) bool {
	return value == "" || measure.IsMissing(value, measure.InLikeness)
}

// mostly tolerates a few odd values, which then count as missing.
func mostly(sample []string, fits func(string) bool) bool {
	n := 0
	for _, value := range sample {
		if fits(value) {
			n++
		}
	}
	return n > 0 && n*5 >= len(sample)*4
}

func kindOf(name string, sample []string) kind {
	name = strings.Join(wordsOf(camelCase.ReplaceAllString(name, "$1 $2")), " ")
	within := func(low, high float64) bool {
		return mostly(sample, func(s string) bool { return number(s) >= low && number(s) <= high })
	}
	whole := mostly(sample, func(s string) bool { return number(s) == math.Trunc(number(s)) })
	switch {
	case latitudeName.MatchString(name) && within(-90, 90), name == "y" && !whole && within(-90, 90):
		return latitude
	case longitudeName.MatchString(name) && within(-180, 360), name == "x" && !whole && within(-180, 180):
		return longitude
	case codeName.MatchString(name):
		return text
	case mostly(sample, func(s string) bool { return plainDate(s) != "" }):
		return date
	case whole && (within(1700, 2100) || strings.Contains(name, "year") && within(-5000, 2100)):
		return year
	case !within(-math.MaxFloat32, math.MaxFloat32):
		return text
	case whole && mostly(sample, func(s string) bool { return len(s) > 3 && len(s) == len(sample[len(sample)/2]) }):
		return text // numbers of one length are codes
	}
	return quantity
}

// number is NaN if the text is none.
func number(s string) float64 {
	s = strings.Trim(s, "$€£¥%° ")
	if comma := strings.LastIndexByte(s, ','); comma >= 0 {
		if len(s)-comma == 4 || strings.LastIndexByte(s, '.') > comma {
			s = strings.ReplaceAll(s, ",", "")
		} else {
			s = strings.Replace(strings.ReplaceAll(s, ".", ""), ",", ".", 1)
		}
	}
	x, err := strconv.ParseFloat(s, 32)
	if err != nil || math.IsInf(x, 0) {
		return math.NaN()
	}
	return x
}

func coordinate(s string, part int) float64 {
	if part == 0 {
		return number(strings.Replace(s, ",", ".", 1))
	}
	if parts := point.FindStringSubmatch(s); parts != nil {
		return number(parts[part])
	}
	return math.NaN()
}

// plainDate writes a date as one word. The smaller of day and month comes first, since sources differ in their order.
func plainDate(s string) string {
	for _, layout := range dateLayouts {
		if t, err := time.Parse(layout, s); err == nil {
			return fmt.Sprintf("%d%02d%02d", t.Year(), min(int(t.Month()), t.Day()), max(int(t.Month()), t.Day()))
		}
	}
	return ""
}

func (m *matcher) readRecord(r *record) {
	r.cells = make([]float32, len(m.columns))
	for i, c := range m.columns {
		value, x := m.value(r, c.from), math.NaN()
		switch {
		case isPlaceholder(value):
		case c.kind == date && plainDate(value) != "":
			m.vocabulary.add(r, i, plainDate(value))
		case c.kind <= date:
			m.vocabulary.add(r, i, value)
		case c.kind >= latitude:
			x = coordinate(value, c.part)
		default:
			x = number(value)
		}
		r.cells[i] = float32(x)
		// Many sources write 0, 0 for a place that they do not know.
		if c.kind == longitude && (math.IsNaN(x) || !(math.Abs(float64(r.cells[i-1])) <= 90) || x == 0 && r.cells[i-1] == 0) {
			r.cells[i-1], r.cells[i] = float32(math.NaN()), float32(math.NaN())
		}
	}
}

func has(cell float32) bool { return !math.IsNaN(float64(cell)) }

// numbers returns those of two records in a column. If they lie within its tolerance, it returns one of them twice.
func (m *matcher) numbers(a, b *record, column int) (float64, float64) {
	x, y := a.cells[column], b.cells[column]
	// Each is moved towards the other by as much as it may have been rounded.
	if t := m.columns[column].tolerance; t != nil && t.Near(float64(math.Nextafter32(x, y)), float64(math.Nextafter32(y, x))) {
		y = x
	}
	return float64(x), float64(y)
}
