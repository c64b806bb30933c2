package table

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Quote makes text from a file safe and short enough for a message.
func Quote(text string) string {
	const longest = 60
	if utf8.RuneCountInString(text) > longest {
		return fmt.Sprintf("%.*q…", longest, text)
	}
	return strconv.Quote(text)
}

// Name is like Quote, but leaves an ordinary name as it is.
func Name(name string) string {
	if quoted := Quote(name); name == "" || quoted != `"`+name+`"` || strings.Contains(name, ",") {
		return quoted
	}
	return name
}

// List joins the first of some names for a message.
func List(names []string) string {
	const most = 30
	var shown []string
	for _, name := range names[:min(len(names), most)] {
		shown = append(shown, Name(name))
	}
	if len(names) > most {
		shown = append(shown, fmt.Sprintf("and %d more", len(names)-most))
	}
	return strings.Join(shown, ", ")
}

// Count puts a number before a noun with a regular plural.
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// tally counts occurrences of something and remembers the first.
type tally struct {
	count int
	line  int
	text  string
}

func (t *tally) add(line int, text string) {
	t.count++
	if t.count == 1 {
		// A copy, so that the example does not keep its whole line in memory.
		t.line, t.text = line, strings.Clone(text[:min(len(text), 256)])
	}
}

func (t *tally) example() string { return fmt.Sprintf("%s in line %d", Quote(t.text), t.line) }

func (t *tally) exampleIfAny() string {
	if t.count == 0 {
		return ""
	}
	return t.example()
}

// notes counts irregularities by their description.
type notes []note

type note struct {
	tally
	// warning says that wrong values are likely to be stored.
	warning bool
}

func (n *notes) add(line int, text string) {
	for i := range *n {
		if (*n)[i].text == text {
			(*n)[i].count++
			return
		}
	}
	*n = append(*n, note{tally: tally{count: 1, line: line, text: text}})
}

func (n *notes) addWarning(line int, text string) {
	*n = append(*n, note{tally{count: 1, line: line, text: text}, true})
}

func (n *notes) lines() (lines []string) {
	for _, note := range *n {
		where := fmt.Sprintf("line %d", note.line)
		if note.count > 1 {
			where += fmt.Sprintf(" and %d more", note.count-1)
		}
		if note.warning {
			where = "warning: " + where
		}
		lines = append(lines, where+": "+note.text)
	}
	return lines
}
