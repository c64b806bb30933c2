package readiness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// notableSteal is the share of one window's CPU time from which the summary names a row.
const notableSteal = 0.1

// figure is a target of one scenario in a load row.
type figure struct {
	loadtest.Target
	row, scenario string
}

func (f figure) red() bool { return !f.Met && !f.Reported }

// String leaves out the limit of a figure that is only reported, since the figure is not held to it.
func (f figure) String() string {
	remark := f.Spread.String()
	if !f.Met && f.Spread == nil {
		remark = cmp.Or(f.Note, remark) // it may not have been measured at all
	}

	if f.Reported {
		return fmt.Sprintf("%s: %s is %s (%s)", f.scenario, f.Name, f.Measured(), remark)
	}
	return fmt.Sprintf("%s: %s is %s against `%s` (%s)", f.scenario, f.Name, f.Measured(), f.Bound(), remark)
}

// headline chooses the figure that stands beside the colour of some rows. That is the first one that makes a
// row red, or else the slowest of those that are judged.
func headline(outcomes ...*Outcome) (figure, bool) {
	var judged []figure
	for _, o := range outcomes {
		for _, f := range o.figures() {
			if f.red() {
				return f, true
			}
			if !f.Reported {
				judged = append(judged, f)
			}
		}
	}
	return slowest(judged)
}

// slowest returns the time or ratio of times that uses most of its limit, if there is any.
func slowest(figures []figure) (figure, bool) {
	timed := slices.DeleteFunc(slices.Clone(figures), func(f figure) bool { return f.Unit != "ms" && f.Unit != "x" })
	if len(timed) == 0 {
		return figure{}, false
	}
	return slices.MaxFunc(timed, func(a, b figure) int { return cmp.Compare(a.Value/a.Limit, b.Value/b.Limit) }), true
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

// stolen returns the share of the CPU time that the host took away in a row's worst scenario,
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

// judged describes what decided a row's colour: its headline, or its lost claims and failed requests if
// it judges no speed. It is empty for a row that only passes or fails.
func (o *Outcome) judged() string {
	if len(o.scenarios()) == 0 {
		return ""
	}
	if f, found := headline(o); found {
		return f.String()
	}

	var acknowledged, lost, failed uint64
	for _, s := range o.scenarios() {
		acknowledged += s.Verification.Acknowledged
		lost += s.Verification.Lost
		for _, p := range s.Phases {
			if p.Writes != nil {
				failed += p.Writes.Failed
			}
			if p.Reads != nil {
				failed += p.Reads.Failed
			}
		}
	}
	return fmt.Sprintf("%d of %d acknowledged claims were lost, and %d requests failed", lost, acknowledged, failed)
}

// reported describes what changes no colour: the rates that were not reached or else the slowest figure that is only
// reported, the CPU time that the host took, and for a red row how busy the CPUs were.
func (o *Outcome) reported() string {
	var parts []string
	unjudged := slices.DeleteFunc(o.figures(), func(f figure) bool { return !f.Reported })
	for _, f := range unjudged {
		if f.Unit == "/s" && !f.Met {
			parts = append(parts, fmt.Sprintf("%s: %s is %s", f.scenario, f.Name, f.Measured()))
		}
	}
	if f, found := slowest(unjudged); found && len(parts) == 0 {
		parts = append(parts, f.String())
	}

	if share, peak, known := o.stolen(); known {
		parts = append(parts, fmt.Sprintf("the host took %.1f %% of the CPU time, and %.0f %% at worst", 100*share, 100*peak))
	}
	for _, s := range o.scenarios() {
		if !o.Passed && len(s.Processors) > 0 { // the usual cause, since the nodes and the tester share them
			busy, _, _ := loadtest.ProcessorShares(s.Processors)
			parts = append(parts, fmt.Sprintf("the CPUs were %.0f %% busy during %s", 100*busy, s.Scenario))
		}
	}
	return strings.Join(parts, "; ")
}

// stolenSentence says in which rows the host took CPU time away. It is empty if that was not measured.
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
		return "The host took CPU time away during " + strings.Join(rows, ", ") + "."
	case known:
		return fmt.Sprintf("The host took less than %.0f %% of the CPU time throughout the loads.", 100*notableSteal)
	}
	return ""
}
