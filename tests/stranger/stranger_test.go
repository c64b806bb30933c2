package stranger

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

const unknown = "unknown"

// The budgets that the stranger asks for: for the first few lines, and for a whole list.
const (
	glance = 90
	whole  = 1000
)

type arguments map[string]any

// stranger knows only what the tools have told it.
type stranger struct {
	call       func(tool string, args arguments) string
	predicates []predicate
	subjects   []string
}

// predicate is an entry of the directory.
type predicate struct{ name, meaning, example string }

// fit says how well some words name the predicate; 0 if they do not.
func (p predicate) fit(asked []string) int {
	name := words(p.name)
	return max(10*shared(name, asked)+4*shared(without(asked, name), words(p.meaning))-min(len(without(name, asked)), 3), 0)
}

// newStranger starts as the tool list suggests, with the directory of predicates.
func newStranger(call func(string, arguments) string) *stranger {
	s := &stranger{call: call}
	for _, f := range readFacts(call("describe", arguments{"max_tokens": whole})) {
		subject, example, _ := strings.Cut(f.note("e.g. "), " = ")
		s.predicates = append(s.predicates, predicate{unquote(f.value), f.note("means ") + " " + f.note("in "), example})
		s.subjects = append(s.subjects, unquote(subject))
	}
	return s
}

// read makes a call. If the answer suggests another spelling of the argument retry, it tries that.
func (s *stranger) read(tool string, args arguments, retry string) []fact {
	text := s.call(tool, args)
	if near := mcptest.After(text, "Did you mean: "); near != "" && retry != "" {
		args[retry] = unquote(near)
		text = s.call(tool, args)
	}
	facts := readFacts(text)
	for _, f := range facts {
		s.subjects = append(s.subjects, f.subject)
	}
	return facts
}

// The forms of questions.
var (
	sinceForm    = regexp.MustCompile(`(?i)\b(?:since|after) (\d{4}-\d\d-\d\dT\S+)`)
	overviewForm = regexp.MustCompile(`(?i)(?:\bknown? (?:of|about)|^tell me (?:\w+ )?about|^describe) (?:the )?(.+)`)
	restsOnForm  = regexp.MustCompile(`(?i)^(?:what|which)(?: claims| facts| answers)?(?: is| are)? (?:rests?|rel(?:y|ies)|based|comes?) (?:on|from) (?:the )?(?:source )?(.+)`)
	saysForm     = regexp.MustCompile(`(?i)^what (?:does|did) (?:the )?(?:source )?(.+) (?:say|state|claim|report)$`)
	whoSaysForm  = regexp.MustCompile(`(?i)^(?:who (?:says|said|claims|states)|(?:which|what) (?:is the |are the )?sources?(?: (?:say|state|claim|report|give)s?)?|according to whom)\b(.+)`)
	disputeWords = regexp.MustCompile(`(?i)\b(agree|unanimous|disagree|disput|contest|conflict|contradict)\w*`)
	disputeNouns = words("sources questions facts claims answers values things anything most still each other right")
)

func (s *stranger) answer(question string) string {
	question = strings.TrimRight(strings.ReplaceAll(question, `"`, ""), "?. ")
	part := func(form *regexp.Regexp) string {
		if m := form.FindStringSubmatch(question); m != nil {
			return m[1]
		}
		return ""
	}
	if since := part(sinceForm); since != "" {
		return tell(s.read("changes", arguments{"since": since, "max_tokens": whole}, ""), statement)
	}
	if name := part(overviewForm); name != "" {
		if known, ok := s.knownSubject(words(name)); ok && mentions(words(known), name) {
			name = known
		}
		return tell(s.read("describe", arguments{"subject": name, "max_tokens": whole}, "subject"), statement)
	}
	if source := cmp.Or(part(restsOnForm), part(saysForm)); source != "" {
		return tell(s.read("search", arguments{"source": source, "max_tokens": whole}, "source"), statement)
	}
	if claim := part(whoSaysForm); claim != "" {
		return s.sources(words(claim))
	}
	if verb := part(disputeWords); verb != "" {
		return s.dispute(strings.ToLower(verb), without(words(disputeWords.ReplaceAllString(question, "")), disputeNouns))
	}
	if reply := s.selection(question); reply != unknown {
		return reply
	}
	return s.lookUp(words(question))
}

// lookUp replies with the value of the question asked, or else with the subjects that have
// the value asked for.
func (s *stranger) lookUp(asked []string) string {
	hits := s.search(asked)
	if f, ok := s.pick(hits, asked); ok {
		return cmp.Or(map[string]string{"true": "yes, true", "false": "no, false"}[f.value], f.value)
	}
	for _, f := range hits {
		for value := range strings.SplitSeq(f.value, ", ") {
			if mentions(asked, value) && s.predicate(f.predicate).fit(asked) > 0 {
				return tell(s.read("find", arguments{"where": []string{f.predicate + ":" + unquote(value)}}, ""), subjectOf)
			}
		}
	}
	return unknown
}

func (s *stranger) search(asked []string) []fact {
	return s.read("search", arguments{"query": strings.Join(asked, " "), "max_tokens": glance}, "")
}

// pick chooses the hit whose subject and predicate were both asked for.
func (s *stranger) pick(hits []fact, asked []string) (fact, bool) {
	return best(hits, func(f fact) int {
		name, p := words(f.subject), s.predicate(f.predicate)
		rest, missing := without(asked, name), len(without(name, asked))
		namesAnother := missing > 0 && slices.ContainsFunc(without(rest, words(p.name+" "+p.meaning+" "+f.value+" "+f.note("vs "))), proper)
		if missing == len(name) || namesAnother || p.fit(rest) == 0 {
			return 0
		}
		return 20*shared(name, asked) - 5*missing + p.fit(rest)
	})
}

func (s *stranger) predicate(name string) predicate {
	if i := slices.IndexFunc(s.predicates, func(p predicate) bool { return p.name == name }); i >= 0 {
		return s.predicates[i]
	}
	return predicate{name: name}
}

// knownSubject is the longest subject of an earlier answer that was asked for.
func (s *stranger) knownSubject(asked []string) (string, bool) {
	return best(s.subjects, func(subject string) int {
		if !mentions(asked, subject) {
			return 0
		}
		return len(subject)
	})
}

// sources replies with the sources of a question, or of the one value that was asked for.
func (s *stranger) sources(asked []string) string {
	subject, known := s.knownSubject(asked)
	p, named := best(s.predicates, func(p predicate) int { return p.fit(without(asked, words(subject))) })
	if !known || !named || slices.ContainsFunc(s.subjects, func(other string) bool { return other != subject && mentions(asked, other) }) {
		f, ok := s.pick(s.search(asked), asked)
		if !ok {
			return unknown
		}
		subject, p.name = f.subject, f.predicate
	}
	claims := slices.DeleteFunc(s.read("ask", arguments{"subject": subject, "predicate": p.name}, ""), func(f fact) bool { return f.hash == "" })
	if some := slices.DeleteFunc(slices.Clone(claims), func(f fact) bool { return !mentions(asked, f.value) }); len(some) > 0 {
		claims = some
	}
	return tell(claims, func(f fact) string { return f.note("from ") })
}

// dispute says whether sources differ on one question, or lists all on which they do.
func (s *stranger) dispute(verb string, asked []string) string {
	if len(asked) == 0 {
		return tell(s.read("conflicts", arguments{"max_tokens": whole}, ""), statement)
	}
	f, ok := s.pick(s.search(asked), asked)
	if !ok {
		return unknown
	}
	reply, rivals := "no", withoutSources(f.note("vs "))
	if asksForAgreement := verb == "agree" || verb == "unanimous"; asksForAgreement == (rivals == "" && f.notes[0] != "tied") {
		reply = "yes"
	}
	return strings.TrimRight(reply+": "+f.value+", "+rivals, ", ")
}
