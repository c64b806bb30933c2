package defense

import (
	"encoding/binary"
	"regexp"
	"regexp/syntax"
	"slices"
	"sync"
	"unicode"
	"unicode/utf8"
)

const (
	// maxAutomatonBytes bounds what an automaton remembers. Beyond it, it starts to learn anew.
	maxAutomatonBytes = 1 << 19
	// stateOverhead is about what a state takes besides its row and its threads.
	stateOverhead = 64
	// A text may teach leastLessons transitions, and one more for each bytesPerLesson. A lesson costs what
	// a few bytes cost package regexp, so a text that is made to be new costs little more than it does there.
	leastLessons   = 8
	bytesPerLesson = 8
)

// What a cell of the table holds, if not the start of a row.
const (
	unknown int32 = -iota - 1
	matched
	failed
)

// automaton says whether an expression matches a text, exactly as package regexp does. That takes
// up to a microsecond for each byte with our expressions, because it follows every alternative. This
// is a deterministic automaton, which takes one step in a table, and whose states are worked out
// when a text first needs them (Cox, Regular Expression Matching in the Wild, 2010).
// It is safe for concurrent use.
type automaton struct {
	expr string
	// slowly decides on a text that needs too many new transitions.
	slowly func(text []byte) bool

	mu      sync.RWMutex
	program *syntax.Prog // nil until the first text
	classes runeClasses
	// table has a row for each state, and in it a cell for each class.
	table []int32
	// states are those of the rows. A state is the contextOf the last character, and then
	// the instructions at which threads wait, in order.
	states []string
	rows   map[string]int32
	bytes  int
}

func newAutomaton(expr *regexp.Regexp) *automaton {
	return &automaton{expr: expr.String(), slowly: expr.Match}
}

// match reports whether the expression matches anywhere in text.
func (a *automaton) match(text []byte) bool {
	a.mu.RLock()
	result := a.run(text, 0)
	a.mu.RUnlock()
	if result == unknown {
		result = a.learnFrom(text)
	}
	return result == matched || result == unknown && a.slowly(text)
}

func (a *automaton) learnFrom(text []byte) int32 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.program == nil {
		parsed, _ := syntax.Parse(a.expr, syntax.Perl)   // package regexp has done the same without an error
		a.program, _ = syntax.Compile(parsed.Simplify()) // and this too
		a.classes = classesOf(a.program)
	}
	if a.table == nil || a.bytes > maxAutomatonBytes {
		a.table, a.states, a.rows, a.bytes = nil, nil, map[string]int32{}, 0
		a.rowOf(-1, nil)
	}
	return a.run(text, leastLessons+len(text)/bytesPerLesson)
}

// run returns matched or failed, or unknown if that needs more than so many new transitions.
func (a *automaton) run(text []byte, lessons int) int32 {
	table, row := a.table, int32(0)
	if table == nil {
		return unknown
	}
	for i := 0; row >= 0; {
		class := endOfText
		if i < len(text) {
			if c := text[i]; c < utf8.RuneSelf {
				class, i = a.classes.ascii[c], i+1
			} else {
				r, size := utf8.DecodeRune(text[i:])
				class, i = a.classes.of(r), i+size
			}
		}
		cell := row + class
		if table[cell] == unknown && lessons > 0 && a.bytes <= maxAutomatonBytes {
			next := a.step(a.states[int(row)/len(a.classes.examples)], a.classes.examples[class])
			table, lessons = a.table, lessons-1
			table[cell] = next
		}
		row = table[cell]
	}
	return row
}

// step works out what follows a state if the next character is r, which is -1 at the end of the text.
func (a *automaton) step(state string, r rune) int32 {
	holds := syntax.EmptyOpContext(rune(int8(state[0])), r)
	todo := []uint32{uint32(a.program.Start)} // a match may start anywhere
	for threads := []byte(state[1:]); len(threads) > 0; threads = threads[4:] {
		todo = append(todo, binary.LittleEndian.Uint32(threads))
	}
	var waiting []uint32
	for seen := make([]bool, len(a.program.Inst)); len(todo) > 0; {
		at := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		switch inst := &a.program.Inst[at]; inst.Op {
		case syntax.InstMatch:
			return matched
		case syntax.InstFail:
		case syntax.InstAlt, syntax.InstAltMatch:
			todo = append(todo, inst.Out, inst.Arg)
		case syntax.InstCapture, syntax.InstNop:
			todo = append(todo, inst.Out)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(inst.Arg)&^holds == 0 {
				todo = append(todo, inst.Out)
			}
		default:
			if inst.MatchRune(r) {
				waiting = append(waiting, inst.Out)
			}
		}
	}
	if r < 0 {
		return failed
	}
	slices.Sort(waiting)
	return a.rowOf(r, slices.Compact(waiting))
}

// rowOf returns where the row of a state starts, and adds the state if it is new.
func (a *automaton) rowOf(last rune, threads []uint32) int32 {
	key := []byte{byte(contextOf(last))}
	for _, at := range threads {
		key = binary.LittleEndian.AppendUint32(key, at)
	}
	row, ok := a.rows[string(key)]
	if !ok {
		state, columns := string(key), len(a.classes.examples)
		row = int32(len(a.table))
		a.rows[state], a.states = row, append(a.states, state)
		a.table = append(a.table, slices.Repeat([]int32{unknown}, columns)...)
		a.bytes += stateOverhead + len(state) + 4*columns
	}
	return row
}

// contextOf returns one character for all that ^, $ and \b take alike.
func contextOf(r rune) rune {
	switch {
	case r < 0, r == '\n':
		return r
	case syntax.IsWordChar(r):
		return 'a'
	}
	return ' '
}

// endOfText is the class of no character.
const endOfText int32 = 0

// runeClasses divides the characters into the classes that a program cannot tell apart.
type runeClasses struct {
	// starts are the first characters of ranges, in order, and classes has the class of each range.
	starts  []rune
	classes []int32
	ascii   [utf8.RuneSelf]int32
	// examples has a character of each class.
	examples []rune
}

func classesOf(program *syntax.Prog) runeClasses {
	c := runeClasses{starts: []rune{0, '\n', '\n' + 1, '0', '9' + 1, 'A', 'Z' + 1, '_', '_' + 1, 'a', 'z' + 1}, examples: []rune{-1}}
	var tests []*syntax.Inst // that differ
	for i := range program.Inst {
		inst := &program.Inst[i]
		if len(inst.Rune) == 0 || slices.ContainsFunc(tests, func(t *syntax.Inst) bool { return t.Arg == inst.Arg && slices.Equal(t.Rune, inst.Rune) }) {
			continue
		}
		tests = append(tests, inst)
		for pair := range slices.Chunk(inst.Rune, 2) {
			c.starts = append(c.starts, pair[0], pair[len(pair)-1]+1)
		}
		for r := unicode.SimpleFold(inst.Rune[0]); r != inst.Rune[0]; r = unicode.SimpleFold(r) { // it may ignore case
			c.starts = append(c.starts, r, r+1)
		}
	}
	slices.Sort(c.starts)
	c.starts = slices.Compact(c.starts)
	known := map[string]int32{}
	for _, r := range c.starts {
		passed := []byte{byte(contextOf(r))}
		for i, t := range tests {
			if t.MatchRune(r) {
				passed = binary.AppendUvarint(passed, uint64(i))
			}
		}
		if known[string(passed)] == 0 {
			known[string(passed)], c.examples = int32(len(c.examples)), append(c.examples, r)
		}
		c.classes = append(c.classes, known[string(passed)])
	}
	for r := range c.ascii {
		c.ascii[r] = c.of(rune(r))
	}
	return c
}

func (c *runeClasses) of(r rune) int32 {
	low, high := 0, len(c.starts)
	for high-low > 1 {
		if middle := (low + high) >> 1; c.starts[middle] <= r {
			low = middle
		} else {
			high = middle
		}
	}
	return c.classes[low]
}
