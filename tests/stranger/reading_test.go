package stranger

import (
	"regexp"
	"strings"
)

// fact is a line of an answer: [#hash] [subject |] [predicate =] value (note; note).
type fact struct {
	hash, subject, predicate, value string
	notes                           []string
}

// field is text up to the next separator outside quotes.
const field = `((?:"(?:\\.|[^"\\])*"|[^|=()"])+)`

var (
	factPattern      = regexp.MustCompile(`^(#\w+ )?(?:` + field + ` \| )?(?:` + field + ` = )?` + field + ` \(((?:"(?:\\.|[^"\\])*"|[^)"])*)\)(?: \||$)`)
	sourceInBrackets = regexp.MustCompile(` \[[^]]*\]`)
	notePattern      = regexp.MustCompile(`(?:"(?:\\.|[^"\\])*"|[^;"])+`)
)

func readFacts(text string) (facts []fact) {
	for line := range strings.SplitSeq(text, "\n") {
		if m := factPattern.FindStringSubmatch(line); m != nil {
			facts = append(facts, fact{m[1], unquote(m[2]), unquote(m[3]), withoutSources(m[4]), notePattern.FindAllString(m[5], -1)})
		}
	}
	return facts
}

func withoutSources(values string) string { return sourceInBrackets.ReplaceAllString(values, "") }

func unquote(text string) string { return strings.Trim(text, `"`) }

// note returns the rest of the note that starts with prefix, "" if there is none.
func (f fact) note(prefix string) string {
	for _, note := range f.notes {
		if rest, ok := strings.CutPrefix(strings.TrimSpace(note), prefix); ok {
			return rest
		}
	}
	return ""
}

func subjectOf(f fact) string { return f.subject }

func statement(f fact) string {
	return strings.TrimSpace(strings.Join([]string{f.subject, f.predicate, f.value, f.note("stated ")}, " "))
}

// tell puts one part of each fact into a reply.
func tell(facts []fact, part func(fact) string) string {
	if len(facts) == 0 {
		return unknown
	}
	var parts []string
	for _, f := range facts {
		parts = append(parts, part(f))
	}
	return strings.Join(parts, "; ")
}
