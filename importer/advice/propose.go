package advice

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer/table"
)

// Proposal says what the columns of a table seem to be for. Any part may be empty.
type Proposal struct {
	// Subject names what a row is about, together with SubjectPart if it does not suffice alone.
	Subject, SubjectPart string
	// The other columns that a mapping can name.
	Predicate, Source, SourceClass, Confidence, Timestamp, ValidFrom, ValidUntil string
	// Skipped are the columns that should give no claims, such as row numbers.
	Skipped []string
}

// nameLike matches headings under which things are usually named.
var nameLike = regexp.MustCompile(`(^|[ _.$-])(name|title|key|code|id|entity|item)$`)

// lookedUp is how many of the best candidates are looked up among the stored subjects.
const lookedUp = 5

// Propose suggests a use for the offered columns. stored, if not nil, reports whether a name is a
// subject already: a column of such names is preferred, because its claims will meet others.
func (s *Survey) Propose(offered []string, stored func(subject string) bool) (p Proposal) {
	var free, context []*column // context tells the rows of one subject apart
	for _, c := range s.columns {
		switch {
		case !slices.Contains(offered, c.name):
		case table.IsRejectColumn(c.name), c.numbersRows(), 2*c.unusable > c.filled, c.unnamed && c.filled == 0:
			p.Skipped = append(p.Skipped, c.name)
		default:
			free = append(free, c)
		}
	}
	take := func(role *string, needed bool, names ...string) *column {
		for _, name := range names {
			for i, c := range free {
				// Rows that lack a needed cell are refused, so a column of occasional notes will not do.
				if strings.EqualFold(c.name, name) && (!needed || s.rows < 20 || 5*c.filled >= 4*s.rows) {
					*role, free = c.name, slices.Delete(free, i, i+1)
					return c
				}
			}
		}
		return nil
	}
	source := take(&p.Source, true, "source", "src", "source_name", "publisher", "reporter", "annotator")
	take(&p.SourceClass, true, "source_class")
	take(&p.Confidence, true, "confidence")
	take(&p.ValidUntil, false, "valid_until")
	context = slices.DeleteFunc([]*column{
		source, take(&p.Predicate, true, "predicate"), take(&p.Timestamp, true, "timestamp", "date"), take(&p.ValidFrom, false, "valid_from"),
	}, func(c *column) bool { return c == nil })
	var object string
	if p.Predicate != "" {
		take(&object, false, "value", "object")
	}
	if take(&p.Subject, true, "subject") == nil {
		p.Subject, p.SubjectPart = s.subject(free, context, source, stored)
	}
	for _, c := range free {
		if (object != "" || c.isIndex()) && c.name != p.Subject && c.name != p.SubjectPart {
			p.Skipped = append(p.Skipped, c.name)
		}
	}
	return p
}

// isIndex reports whether a column looks like the index of a data frame whose rows were filtered.
func (c *column) isIndex() bool {
	return c.unnamed && c.position == 0 && len(c.integers) == c.filled
}

// identifies is the share of a column's rows that it tells apart, together with some others.
func identifies(c *column, others ...*column) float64 {
	return float64(distinct(append([]*column{c}, others...)...)) / float64(c.filled)
}

// subject chooses the column that names what the rows are about, and a second one if it needs it.
func (s *Survey) subject(free, context []*column, source *column, stored func(string) bool) (name, part string) {
	candidates := slices.DeleteFunc(slices.Clone(free), func(c *column) bool { return 2*c.filled <= s.rows || 2*c.quantities > c.filled })
	if len(candidates) == 0 {
		return "", ""
	}
	if len(candidates) > 1 {
		candidates = slices.DeleteFunc(candidates, (*column).isIndex)
	}
	scores := map[*column]float64{}
	for i, c := range candidates {
		scores[c] = s.score(c, context, source) + 0.3/float64(i+1) // names tend to stand in front
	}
	best := func(a, b *column) int { return cmp.Compare(scores[b], scores[a]) }
	slices.SortStableFunc(candidates, best)
	for _, c := range candidates[:min(len(candidates), lookedUp)] {
		for _, example := range c.examples {
			if stored != nil && stored(example) {
				scores[c] += identifies(c, context...) / float64(len(c.examples))
			}
		}
	}
	first := slices.MinFunc(candidates, best)
	const tooFew, enough = 0.4, 0.6
	if identifies(first, context...) < tooFew && len(free) > 2 {
		for _, c := range candidates {
			if c != first && len(c.integers) == 0 && identifies(first, append([]*column{c}, context...)...) >= enough {
				if c.position < first.position {
					first, c = c, first
				}
				return first.name, c.name
			}
		}
	}
	return first.name, ""
}

// score is higher the more a column looks like the names of what the rows are about.
func (s *Survey) score(c *column, context []*column, source *column) float64 {
	const longName = 40
	unique, filled := identifies(c, context...), float64(c.filled)/float64(s.rows)
	score := 2*unique + filled
	if unique > 0.999 && filled > 0.99 { // a code, where a name would merge a few things
		score += 0.4
	}
	if source != nil && distinct(c, source) > distinct(c) { // several sources speak of the same things
		score++
	}
	named := nameLike.MatchString(strings.ToLower(c.name))
	if named {
		score += 0.1
	}
	if 2*c.amounts > c.filled && !named {
		score--
	}
	if c.letters > longName*c.filled {
		score -= 0.5
	}
	return score
}
