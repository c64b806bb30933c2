package series

import "strings"

// Join puts a conjunction before the last word, and commas between the others.
func Join(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// Value is a shown value of an answer, in words.
type Value struct {
	Text         string
	Tied, Denied bool
}

// Answer joins the shown values of an answer. Tied values are alternatives, and a semicolon parts
// them from the values that hold in any case. If each is tied with its denial, and the denials are in
// the same order, every pair is a choice of its own. more stands for the values that were left out, if any.
func Answer(values []Value, more string) string {
	var all, holding, tied, denials []string
	for _, v := range values {
		all = append(all, v.Text)
		switch {
		case !v.Tied:
			holding = append(holding, v.Text)
		case v.Denied:
			denials = append(denials, v.Text)
		default:
			tied = append(tied, v.Text)
		}
	}
	switch {
	case more != "" && len(holding) == 0:
		return Join(append(all, more), "or")
	case more != "": // what a value is tied with may be among those left out
		return Join(append(all, more), "and")
	case len(tied)+len(denials) < 2:
		return strings.Join(all, ", ")
	}
	var parts []string
	if len(holding) > 0 {
		parts = append(parts, strings.Join(holding, ", "))
	}
	if len(tied) != len(denials) {
		return strings.Join(append(parts, Join(append(tied, denials...), "or")), "; ")
	}
	for i := range tied {
		parts = append(parts, tied[i]+" or "+denials[i])
	}
	return strings.Join(parts, "; ")
}
