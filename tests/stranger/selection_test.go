package stranger

import (
	"regexp"
	"slices"
	"strings"
)

// The parts of a question that selects subjects.
var (
	opening     = regexp.MustCompile(`(?i)^(?:which|what|who|list|of|among)(?: (?:of|all|the|our))* (\S+)`)
	inversion   = regexp.MustCompile(`(?i)\b(?:does|do|did) (\w+)`)
	clauseBreak = regexp.MustCompile(`(?i),? (?:and|but|that|which|who|whose|with|has|have|is|are|among) |, `)
	negation    = regexp.MustCompile(`(?i)\b(not|no|without)\b|n't`)
	comparison  = regexp.MustCompile(`(?i)\b(\w+ than|under|below|before|over|above|after|at least|at most|up to) \p{Sc}?(-?\d[\d,.-]*)`)
	downwards   = regexp.MustCompile(`(?i)^(less|fewer|lower|smaller|shorter|lighter|cheaper|earlier|under|below|before|at most|up to)`)
	superlative = regexp.MustCompile(`(?i)\b(?:(lowest|least|fewest|smallest|shortest|lightest|cheapest|earliest)|highest|most|largest|biggest|greatest|longest|heaviest|latest)\b`)
	quantity    = regexp.MustCompile(`^"?-?\d`)
)

// selection answers "which X are ..." with find. It replies unknown to other questions.
func (s *stranger) selection(question string) string {
	head := opening.FindStringSubmatch(question)
	if m := inversion.FindStringSubmatch(question); head == nil || m != nil && m[1] != "not" {
		return unknown // "which X does Y have" asks for a value of Y
	}
	noun := ""
	if first := strings.ToLower(head[0]); !strings.HasPrefix(first, "what") && !strings.HasPrefix(first, "who") {
		noun, question = head[1], question[len(head[0]):]
	}
	var where []string
	args, ranks := arguments{}, false
	for _, clause := range clauseBreak.Split(question, -1) {
		if m := comparison.FindStringSubmatch(clause); m != nil {
			if p, ok := s.measure(clause, question); ok {
				where, ranks = append(where, p.name+operator(m[1])+strings.ReplaceAll(m[2], ",", "")), true
				clause, _, _ = strings.Cut(clause, m[0])
				clause = remainder(clause, p)
			}
		} else if m := superlative.FindStringSubmatch(clause); m != nil {
			if p, ok := s.measure(clause, question); ok && !mentions(words(p.name), m[0]) {
				args["sort"], args["max_tokens"], ranks = "-"+p.name, glance, true
				if m[1] != "" {
					args["sort"] = p.name
				}
				clause = remainder(strings.Replace(clause, m[0], "", 1), p)
			}
		}
		if condition := s.condition(clause); condition != "" {
			where = append(where, condition)
		}
	}
	if plural := strings.HasSuffix(noun, "s"); !ranks && (len(where) == 0 || len(where) == 1 && !plural || noun == "") {
		return unknown
	}
	args["where"] = where
	matches := s.read("find", args, "")
	if args["sort"] != nil {
		matches = matches[:min(len(matches), 1)]
	}
	return tell(matches, subjectOf)
}

func operator(phrase string) string {
	op := ">"
	if downwards.MatchString(phrase) {
		op = "<"
	}
	if strings.HasPrefix(phrase, "at ") || phrase == "up to" {
		op += "="
	}
	return op
}

// measure is the numeric predicate that a clause names, or else the whole question.
func (s *stranger) measure(clause, question string) (predicate, bool) {
	return best(s.predicates, func(p predicate) int {
		if !quantity.MatchString(p.example) {
			return 0
		}
		return 10*p.fit(words(clause)) + p.fit(words(question))
	})
}

// condition reads a clause such as "made in Italy"; "" if it names no predicate and value.
func (s *stranger) condition(clause string) string {
	p, ok := best(s.predicates, func(p predicate) int { return p.fit(words(clause)) })
	if !ok {
		return ""
	}
	for _, pair := range [][]string{{"true", "false"}, {"yes", "no"}} {
		if slices.Contains(pair, strings.ToLower(p.example)) {
			if negation.MatchString(clause) {
				return p.name + ":" + pair[1]
			}
			return p.name + ":" + pair[0]
		}
	}
	// The value is the name in the clause if there is one, else all that is left of it.
	left := strings.Fields(remainder(clause, p))
	named := slices.ContainsFunc(words(strings.Join(left, " ")), proper)
	filler := func(token string) bool {
		return len(words(token)) == 0 || named && !slices.ContainsFunc(words(token), proper)
	}
	for len(left) > 0 && filler(left[0]) {
		left = left[1:]
	}
	for len(left) > 0 && filler(left[len(left)-1]) {
		left = left[:len(left)-1]
	}
	switch value := strings.Join(left, " "); {
	case value == "":
		return ""
	case negation.MatchString(clause):
		return p.name + "!=" + value
	case quantity.MatchString(value):
		return p.name + ":" + value
	default:
		return p.name + "~" + value
	}
}

// remainder is a clause without the words that name a predicate.
func remainder(clause string, p predicate) string {
	names := func(token string) bool { return mentions(words(p.name+" "+p.meaning), token) }
	return strings.Join(slices.DeleteFunc(strings.Fields(clause), names), " ")
}
