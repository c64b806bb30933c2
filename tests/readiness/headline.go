package readiness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// notableSteal is the share of one window's processor time from which the summary names a row.
const notableSteal = 0.1

// figure is a target of one scenario in a load row.
type figure struct {
	loadtest.Target
	row, scenario string
}

func (f figure) red() bool { return !f.Met && !f.Reported }

func (f figure) String() string {
	remark := f.Spread.String()
	if !f.Met && f.Spread == nil {
		remark = cmp.Or(f.Note, remark) // it may not have been measured at all
	}
	if f.Reported {
		remark += "; only reported"
	}
	return fmt.Sprintf("%s: %s is %s against `%s` (%s)", f.scenario, f.Name, f.Measured(), f.Bound(), remark)
}

// headline chooses the figure that stands beside the colour of some rows. That is the first one that makes a
// row red, or else the time or ratio of times that uses most of its limit. One that is only reported comes last.
func headline(outcomes ...*Outcome) (figure, bool) {
	var deciding, reported []figure
	for _, o := range outcomes {
		for _, f := range o.figures() {
			timed := f.Unit == "ms" || f.Unit == "x"
			switch {
			case f.red():
				return f, true
			case timed && f.Reported:
				reported = append(reported, f)
			case timed:
				deciding = append(deciding, f)
			}
		}
	}
	for _, figures := range [][]figure{deciding, reported} {
		if len(figures) > 0 {
			return slices.MaxFunc(figures, func(a, b figure) int { return cmp.Compare(a.Value/a.Limit, b.Value/b.Limit) }), true
		}
	}
	return figure{}, false
}

func (o *Outcome) scenarios() []*loadtest.Result {
	if o.Load == nil {
		return nil
	}
	return o.Load.Results
}

func (o *Outcome) figures() (all []figure) {
	for _, s := range o.scenarios() {
		for _, t := range s.Targets {
			all = append(all, figure{t, o.Row, s.Scenario})
		}
	}
	return all
}

// missed describes the figures that make a row red.
func (o *Outcome) missed() (texts []string) {
	for _, f := range o.figures() {
		if f.red() {
			texts = append(texts, f.String())
		}
	}
	return texts
}

// stolen returns the share of the processor time that the host took away in a row's worst scenario,
// and in its worst window. It is false if that was not measured.
func (o *Outcome) stolen() (share, peak float64, measured bool) {
	for _, s := range o.scenarios() {
		if len(s.Processors) > 0 {
			_, stolen, most := loadtest.ProcessorShares(s.Processors)
			share = max(share, stolen)
			peak = max(peak, most)
			measured = true
		}
	}
	return share, peak, measured
}

// measured is what stands beside a row's colour. It is empty for a row that only passes or fails.
func (o *Outcome) measured() string {
	f, found := headline(o)
	if !found {
		return ""
	}
	share, peak, known := o.stolen()
	if !known {
		return f.String()
	}
	return fmt.Sprintf("%s; the host took %.1f %% of the processor time, and %.0f %% at worst", f, 100*share, 100*peak)
}

// stolenSentence says in which rows the host took processor time away. It is empty if that was not measured.
func stolenSentence(outcomes []*Outcome) string {
	var rows []string
	var known bool
	for _, o := range outcomes {
		_, peak, measured := o.stolen()
		known = known || measured
		if peak >= notableSteal {
			rows = append(rows, fmt.Sprintf("%s (up to %.0f %%)", o.Row, 100*peak))
		}
	}
	switch {
	case len(rows) > 0:
		return "The host took processor time away during " + strings.Join(rows, ", ") + "."
	case known:
		return fmt.Sprintf("The host took less than %.0f %% of the processor time throughout the loads.", 100*notableSteal)
	}
	return ""
}
