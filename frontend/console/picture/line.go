package picture

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"strconv"
)

// Pictures place x in percent and y in pixels, so that text and dots keep their size on a phone.
const (
	axisMargin = 5.0 // percent on either side
	axisSteps  = 5
	// Dots closer than columnReach percent are stacked, and stacks are squeezed to tallestStack pixels.
	columnReach  = 2.0
	tallestStack = 120.0
	// Crowd is the number of dots from which they shrink and lose the source in their tooltip.
	Crowd = 60
)

// Line is a number line with a dot for each claim.
type Line struct {
	Baseline, Height float64
	Ticks            []Tick
	Dots             []Dot
	// Marks are the numbers that the answer shows.
	Marks []Tick
	// Omitted counts claims without a place on the line, such as ranges and denials.
	Omitted int
}

// Tick is a labelled place on the line.
type Tick struct {
	X     float64
	Label string
}

// Dot is a claim. Stack sets its Y.
type Dot struct {
	X, Y, Radius  float64
	Tier          int
	Hollow, Faded bool
	Title, URL    string
}

// Attributes hold no stored text. A template takes several times as long to write them.
func (d Dot) Attributes() template.HTMLAttr {
	class := "tier" + strconv.Itoa(d.Tier)
	if d.Hollow {
		class += " hollow"
	}
	if d.Faded {
		class += " faded"
	}
	return template.HTMLAttr(fmt.Sprintf(`cx="%.2f%%" cy="%.0f" r="%.1f" class=%q`, d.X, d.Y, d.Radius, class))
}

// Stack piles up dots that would cover each other, and sizes the picture to fit.
func (line *Line) Stack() {
	const labelSpace, gap = 26, 4
	type column struct{ x, height float64 }
	var columns []column
	tallest := 0.0
	for i := range line.Dots {
		d := &line.Dots[i]
		x := d.X
		if len(line.Dots) > Crowd { // columns of equal width, so that the shape is a histogram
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

// Axis is a linear scale from first×step to last×step, where step is a round number.
type Axis struct{ first, last, step float64 }

// NewAxis spans low to high. It fails for numbers at the limits of a float64.
func NewAxis(low, high float64) (Axis, bool) {
	size := max(math.Abs(low), math.Abs(high))
	switch {
	case size == 0:
		low, high = -1, 1
	case size < 1e-280 || size > 1e280:
		return Axis{}, false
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
	return Axis{math.Floor(low / step), math.Ceil(high / step), step}, true
}

// X is the place of a number, in percent.
func (a Axis) X(n float64) float64 {
	return axisMargin + (100-2*axisMargin)*(n/a.step-a.first)/(a.last-a.first)
}

// Ticks are the round numbers, in the words that label gives them.
func (a Axis) Ticks(label func(float64) string) (ticks []Tick) {
	for i := a.first; i <= a.last; i++ {
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(i*a.step, 'g', 13, 64), 64) // 3 × 0.1 is not 0.3
		ticks = append(ticks, Tick{a.X(i * a.step), label(rounded)})
	}
	return ticks
}
