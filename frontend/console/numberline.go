package console

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/console/picture"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens/measure"
)

// numberLine draws a dot for each claim. It is nil unless most claims state a number.
func (v *visit) numberLine(claims []weighedClaim, a answer) *picture.Line {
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
	scale, ok := picture.NewAxis(slices.Min(numbers), slices.Max(numbers))
	if !ok {
		return nil
	}
	line := &picture.Line{Ticks: scale.Ticks(func(n float64) string { return display.Value(assertion.Number(n)) }), Omitted: len(claims) - len(plotted)}
	for _, n := range numbers[len(plotted):] {
		line.Marks = append(line.Marks, picture.Tick{X: scale.X(n)})
	}
	if len(line.Marks) == 1 { // several labels could cover each other
		line.Marks[0].Label = "answer"
	}
	largest := max(13*math.Sqrt(picture.Crowd/float64(max(len(plotted), picture.Crowd))), 5)
	heaviest := max(plotted[0].weight, math.SmallestNonzeroFloat64)
	chosen, unfiltered := v.Param("value"), v.With("value", "", "page", "")
	for i, c := range plotted {
		key := valueKey(c.group)
		d := picture.Dot{
			X: scale.X(numbers[i]), Radius: largest * (0.35 + 0.65*math.Sqrt(c.weight/heaviest)),
			Tier: c.SourceClass.Tier(), Hollow: c.silent, Faded: chosen != "" && chosen != key,
			Title: v.value(predicate, c.Object).Text, URL: unfiltered + "&value=" + key,
		}
		if len(plotted) <= picture.Crowd {
			d.Title += " · " + clip(60, v.sourceTitle(c.Assertion))
		}
		line.Dots = append(line.Dots, d)
	}
	line.Stack()
	return line
}

func numberOf(reader *measure.Reader, object assertion.ObjectValue) (float64, bool) {
	if n, ok := object.Number(); ok {
		return n, true
	}
	reading := reader.Read(object)
	return reading.Low, reading.Type == assertion.TypeNumber && reading.Unit == "" && reading.Low == reading.High
}
