package readiness

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// target is a figure of a load, as a report has written it.
type target struct {
	scenario, name, value string
	// sign and limit are its bound, such as ">=" and "99 %".
	sign, limit string
	// note says how a missed figure came about, if the report does.
	note           string
	judged, missed bool
}

var (
	// targetLine matches a line in a report's table of load targets.
	targetLine = regexp.MustCompile(`(?m)^\| (\S+) \| \d+ \| (\S+) \| ([^|\n]+) \| ` + boundPattern + ` \| ([^|\n]*) \| ([^|\n]*) \| [^|\n]* \| ([^|\n]+) \|$`)
	// headlineText matches what figure.String writes, and spreadText a remark in it that is only the figure's spread.
	headlineText = regexp.MustCompile(`^(\S+): (.+) is (.+) against ` + boundPattern + ` \((.*)\)$`)
	spreadText   = regexp.MustCompile(`^(measured once|\S+ to \S+ in \d+ \w+)$`)

	placeholder = regexp.MustCompile(`\{[^}]+\}`)
)

const boundPattern = "`([<>]=?) ([^`\n]+)`"

// readTargets returns the figures of a row. Counts are in no table, but are its headline if they have made it red.
func readTargets(tables, row, headline string) (targets []target) {
	for _, m := range targetLine.FindAllStringSubmatch(tables, -1) {
		if m[1] == row {
			judged, reported := m[6], m[7] // one of them is empty
			targets = append(targets, target{scenario: m[2], name: m[3], sign: m[4], limit: m[5], value: judged + reported,
				judged: judged != "", missed: m[8] == "MISSED"})
		}
	}

	m := headlineText.FindStringSubmatch(headline)
	if m == nil {
		return targets
	}

	at := slices.IndexFunc(targets, func(t target) bool { return t.scenario == m[1] && t.name == m[2] })
	if at < 0 {
		count := target{scenario: m[1], name: "number of " + strings.TrimPrefix(m[2], "number of "), value: m[3], sign: m[4], limit: m[5],
			judged: true, missed: true}
		targets, at = slices.Insert(targets, 0, count), 0
	}
	if targets[at].missed && !spreadText.MatchString(m[6]) {
		targets[at].note = m[6]
	}
	return targets
}

// inWords gives a figure as a clause. A name with a slash is that of a ratio.
func (t target) inWords() string {
	name := t.name
	if above, below, isRatio := strings.Cut(name, " / "); isRatio {
		name = above + ", compared with " + below + ","
	}

	text := fmt.Sprintf("the %s was %s", name, t.value)
	if t.note != "" {
		text += " (" + t.note + ")"
	}
	if t.missed {
		relations := map[string]string{"<": "below", "<=": "at most", ">=": "at least"}
		text += fmt.Sprintf(", and must be %s %s", relations[t.sign], t.limit)
	}
	return text
}

// clauses gives some figures of a run in words.
func (r result) clauses(wanted func(target) bool) string {
	var texts []string
	for _, t := range r.targets {
		if wanted(t) {
			texts = append(texts, t.inWords())
		}
	}
	return strings.Join(texts, "; ")
}

// fill puts the values into a Row.Figure. It returns nothing if the run lacks one of them.
func (r result) fill(figure string) string {
	for _, marked := range placeholder.FindAllString(figure, -1) {
		name := strings.Trim(marked, "{}")
		at := slices.IndexFunc(r.targets, func(t target) bool { return name == t.name || name == t.scenario+": "+t.name })
		if at < 0 {
			return ""
		}
		figure = strings.ReplaceAll(figure, marked, r.targets[at].value)
	}
	return figure
}
