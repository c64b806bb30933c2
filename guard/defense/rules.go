package defense

import (
	"bytes"
	"fmt"
	"regexp"
	"sync"
)

// maxMatchBytes bounds the text of one claim that goes through expressions, which
// is slow where their automata have not learnt it. A claim that is full of cues beyond it is flagged.
const maxMatchBytes = 1 << 18

// rule is a compiled pattern or injection rule.
type rule struct {
	name   string
	code   Code
	action Action
	detail string
	expr   *automaton
	// within is how many bytes on either side of a cue are read; 0 is all.
	within int
	// second says that a cue of the second list must be within as well.
	second bool
	// minBytes is the length of the shortest text worth trying.
	minBytes int
	// minRun is the run of bytes above the space that such a text has.
	minRun int
	// writtenOnly keeps a pattern from folded texts and skeletons.
	writtenOnly bool
}

// form is what was done to a text before the rules read it.
type form uint8

const (
	asWritten form = iota
	asFolded
	asSkeleton
)

// reads reports whether the rule is tried on texts of that form.
func (r *rule) reads(f form) bool {
	if r.code == CodePattern {
		return f == asWritten || !r.writtenOnly
	}
	return f != asWritten
}

// ruleSet finds the rules that a text matches. A rule is tried only where one of
// its cues occurs; those without cues are tried on every text.
type ruleSet struct {
	rules  []rule
	cues   *cueFinder
	always []int
	// operators are the names of the patterns that are not built in.
	operators map[string]bool
	// attacks has the attackRules, which are compiled when a passage first needs them.
	attacks func() *ruleSet
	// matchers are *matcher, to use again.
	matchers sync.Pool
}

func newRuleSet(c Config) (*ruleSet, error) {
	s := emptyRuleSet()
	var cues []cue
	for _, p := range c.Patterns {
		expr, err := p.compile()
		if err != nil {
			return nil, err
		}
		s.operators[p.Name] = !p.builtIn
		cues = s.add(cues, rule{name: p.Name, code: CodePattern, action: p.Action, expr: newAutomaton(expr),
			within: p.Within, minBytes: p.MinBytes, minRun: p.MinRun, writtenOnly: p.AsWritten,
			detail: fmt.Sprintf("matches the known pattern %q", p.Name)}, p.Cues, nil)
	}
	if c.InjectionRule {
		cues = s.addInjections(cues, injectionRules())
	}
	s.cues = newCueFinder(cues)
	s.attacks = sync.OnceValue(func() *ruleSet {
		attacks := emptyRuleSet()
		attacks.cues = newCueFinder(attacks.addInjections(nil, attackRules()))
		return attacks
	})
	return s, nil
}

func emptyRuleSet() *ruleSet {
	s := &ruleSet{operators: map[string]bool{}}
	s.matchers.New = func() any { return newMatcher(s) }
	return s
}

func (s *ruleSet) addInjections(cues []cue, rules []injectionRule) []cue {
	for _, i := range rules {
		cues = s.add(cues, rule{name: i.name, code: CodePromptInjection, action: Flag, expr: newAutomaton(regexp.MustCompile(i.expr)),
			within: injectionWindow, second: len(i.with) > 0,
			detail: "tries to instruct whoever reads the claim: " + i.name}, i.cues, i.with)
	}
	return cues
}

func (s *ruleSet) add(cues []cue, r rule, first, second []string) []cue {
	n := len(s.rules)
	s.rules = append(s.rules, r)
	if len(first) == 0 {
		s.always = append(s.always, n)
	}
	for _, text := range first {
		cues = append(cues, cue{text, cueOf{n, false}})
	}
	for _, text := range second {
		cues = append(cues, cue{text, cueOf{n, true}})
	}
	return cues
}

// isOperators reports whether a reason comes from a pattern that the operator has added.
func (s *ruleSet) isOperators(r *Reason) bool { return r.Code == CodePattern && s.operators[r.Rule] }

// match returns a reason for each rule that the text matches as written, folded
// or as a skeleton: patterns in the order of the configuration, then injection.
func (s *ruleSet) match(t claimText) []Reason {
	m := s.matchers.Get().(*matcher)
	defer m.release()
	m.written = t.appendLines(m.written[:0])
	m.folded = appendFolded(m.folded[:0], m.written)
	// Cues are lower-case: in a text as written they are looked for in its folded
	// form, unless it is not ASCII; then only the cues that are invisible
	// characters or parts of other alphabets count.
	if isASCII(m.written) {
		m.find(m.folded)
		m.read(m.written, asWritten)
	} else {
		m.find(m.written)
		m.read(m.written, asWritten)
		if !bytes.Equal(m.written, m.folded) {
			m.find(m.folded)
		}
	}
	m.read(m.folded, asFolded)
	m.decomposed = appendDecomposed(m.decomposed[:0], m.folded)
	m.bare = appendSkeleton(m.bare[:0], m.decomposed)
	m.find(m.bare)
	m.read(m.bare, asSkeleton)
	return m.reasons()
}
