package console

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// Pictures place x in percent and y in pixels, so that text and dots keep their size on a phone.
const (
	axisMargin = 5.0 // percent on either side
	axisSteps  = 5
	// Dots closer than columnReach percent are stacked, and stacks are squeezed to tallestStack pixels.
	columnReach  = 2.0
	tallestStack = 120.0
	// crowd is the number of dots from which they shrink and lose the source in their tooltip.
	crowd = 60
)

type numberLine struct {
	Baseline, Height float64
	Ticks            []tick
	Dots             []dot
	// Marks are the numbers that the answer shows.
	Marks []tick
	// Omitted counts claims without a place on the line, such as ranges and denials.
	Omitted int
}

type tick struct {
	X     float64
	Label string
}

type dot struct {
	X, Y, Radius  float64
	Tier          int
	Hollow, Faded bool
	Title, URL    string
}

// Attributes hold no stored text. A template takes several times as long to write them.
func (d dot) Attributes() template.HTMLAttr {
	class := "tier" + strconv.Itoa(d.Tier)
	if d.Hollow {
		class += " hollow"
	}
	if d.Faded {
		class += " faded"
	}
	return template.HTMLAttr(fmt.Sprintf(`cx="%.2f%%" cy="%.0f" r="%.1f" class=%q`, d.X, d.Y, d.Radius, class))
}

// numberLine draws a dot for each claim. It is nil unless most claims state a number.
func (v *visit) numberLine(claims []weighedClaim, a answer) *numberLine {
	predicate := a.Predicate
	reader := measure.NewReader(v.description(predicate))
	var plotted []weighedClaim
	var numbers []float64
	for _, c := range claims {
		n, ok := numberOf(reader, c.Object)
		if !ok {
			n, ok = numberOf(reader, c.group)
		}
		if ok && !qualifiers(c.Assertion).Denies {
			plotted, numbers = append(plotted, c), append(numbers, n)
		}
	}
	if 2*len(plotted) <= len(claims) {
		return nil
	}
	for _, x := range a.Shown {
		if n, ok := numberOf(reader, x.Value); ok && !x.Denied {
			numbers = append(numbers, n)
		}
	}
	scale, ok := newAxis(slices.Min(numbers), slices.Max(numbers))
	if !ok {
		return nil
	}
	line := &numberLine{Ticks: scale.ticks(), Omitted: len(claims) - len(plotted)}
	for _, n := range numbers[len(plotted):] {
		line.Marks = append(line.Marks, tick{X: scale.x(n)})
	}
	if len(line.Marks) == 1 { // several labels could cover each other
		line.Marks[0].Label = "answer"
	}
	largest := max(13*math.Sqrt(crowd/float64(max(len(plotted), crowd))), 5)
	heaviest := max(plotted[0].weight, math.SmallestNonzeroFloat64)
	chosen, unfiltered := v.Param("value"), v.With("value", "", "page", "")
	for i, c := range plotted {
		key := valueKey(c.group)
		d := dot{
			X: scale.x(numbers[i]), Radius: largest * (0.35 + 0.65*math.Sqrt(c.weight/heaviest)),
			Tier: c.SourceClass.Tier(), Hollow: c.silent, Faded: chosen != "" && chosen != key,
			Title: v.value(predicate, c.Object).Text, URL: unfiltered + "&value=" + key,
		}
		if len(plotted) <= crowd {
			d.Title += " · " + clip(60, v.sourceTitle(c.Assertion))
		}
		line.Dots = append(line.Dots, d)
	}
	line.stack()
	return line
}

// stack piles up dots that would cover each other, and sizes the picture to fit.
func (line *numberLine) stack() {
	const labelSpace, gap = 26, 4
	type column struct{ x, height float64 }
	var columns []column
	tallest := 0.0
	for i := range line.Dots {
		d := &line.Dots[i]
		x := d.X
		if len(line.Dots) > crowd { // columns of equal width, so that the shape is a histogram
			x = math.Round(x/columnReach) * columnReach
		}
		at := slices.IndexFunc(columns, func(c column) bool { return math.Abs(c.x-x) < columnReach })
		if at < 0 {
			at, columns = len(columns), append(columns, column{x: x})
		}
		d.Y = columns[at].height
		columns[at].height += 2 * d.Radius
		tallest = max(tallest, columns[at].height)
	}
	squeeze := min(tallestStack/tallest, 1)
	line.Baseline = math.Ceil(labelSpace + tallest*squeeze + gap)
	line.Height = line.Baseline + labelSpace
	for i := range line.Dots {
		d := &line.Dots[i]
		d.Y = line.Baseline - gap - d.Radius - d.Y*squeeze
	}
}

func numberOf(reader *measure.Reader, object assertion.ObjectValue) (float64, bool) {
	if n, ok := object.Number(); ok {
		return n, true
	}
	reading := reader.Read(object)
	return reading.Low, reading.Type == assertion.TypeNumber && reading.Unit == "" && reading.Low == reading.High
}

// axis is a linear scale from first×step to last×step, where step is a round number.
type axis struct{ first, last, step float64 }

// newAxis spans low to high. It fails for numbers at the limits of a float64.
func newAxis(low, high float64) (axis, bool) {
	size := max(math.Abs(low), math.Abs(high))
	switch {
	case size == 0:
		low, high = -1, 1
	case size < 1e-280 || size > 1e280:
		return axis{}, false
	case high-low < size*1e-10:
		low, high = low-size/10, high+size/10
	}
	rough := (high - low) / axisSteps
	power := math.Pow(10, math.Floor(math.Log10(rough)))
	step := 10 * power
	for _, factor := range []float64{5, 2, 1} {
		if factor*power >= rough {
			step = factor * power
		}
	}
	return axis{math.Floor(low / step), math.Ceil(high / step), step}, true
}

func (a axis) x(n float64) float64 {
	return axisMargin + (100-2*axisMargin)*(n/a.step-a.first)/(a.last-a.first)
}

func (a axis) ticks() (ticks []tick) {
	for i := a.first; i <= a.last; i++ {
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(i*a.step, 'g', 13, 64), 64) // 3 × 0.1 is not 0.3
		ticks = append(ticks, tick{a.x(i * a.step), number(rounded)})
	}
	return ticks
}
