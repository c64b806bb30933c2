package writerules

import (
	"flag"
	"slices"
	"testing"
)

var inPython = flag.Bool("python", false, "run the ways that need Python and pandas instead of the others, as make test-sdk-writers does")

// The columns. A column with several calls has a way for each, and one of those may have a cell of its own.
const (
	set     = "set"
	batch   = "batch"
	assert  = "assert"
	plain   = "plain import"
	edition = "edition"
	job     = "job"
	frame   = "DataFrame"
	memory  = "memory"
	agent   = "MCP"
	console = "console"
	export  = "export"
	backup  = "backup"
)

type outcome int

const (
	_ outcome = iota // of an empty cell
	isRight
	isRefused
	isExempt
	isExcluded
)

// cell is what a rule means for a way.
type cell struct {
	outcome outcome
	// reason is a pattern for the error of a refusal, or else says why the rule does not hold.
	reason string
}

// right is a write that succeeds, with the answer that the rule demands.
var right = cell{outcome: isRight}

// refused is a write that fails with such an error, and changes neither the claims of its question nor the schema.
func refused(pattern string) cell { return cell{isRefused, pattern} }

// exempt is a write that the rule deliberately lets through. It is run, so that the reason cannot go out of date.
func exempt(reason string) cell { return cell{isExempt, reason} }

// excluded is a write that the way cannot express.
func excluded(reason string) cell { return cell{isExcluded, reason} }

var (
	noSchema  = excluded("it writes no schema")
	noList    = excluded("it states one value at a time")
	noText    = excluded("its time is a number, and not a text to read")
	noMistake = excluded("it needs an earlier claim of the agent to correct")

	plainClaim = exempt("a plain claim records what somebody has said, and replaces nothing of others")
	otherAgent = exempt("an agent's claim is a rival of what other agents have said")
	corrected  = exempt("a correction says that the newer value was wrong")
	adds       = exempt("plain claims add to a predicate with many values, until a correction or an update drops one")
	newText    = exempt("a text that is sent again is a new one, and only the messages of a chat are kept out")
	copied     = exempt("signed claims are copied as they are")

	invalid      = refused("predicate_invalid")
	rereads      = refused("would then be read as")
	fileRereads  = refused("a schema would change what values mean")
	comesBack    = refused("replaced")
	misfit       = refused("whole number|integer")
	notAllowed   = refused("allow")
	otherSigner  = refused("other_signer")
	keptByKey    = refused("another signing key keeps values")
	otherKey     = refused("signing key|another key")
	lostKey      = refused("no fact was stored")
	erased       = refused("erased")
	twoReadings  = refused("03/04/2020")
	earlierDated = refused("earlier|before")
)

type cells map[string]cell

// readingStays has the cells of a schema that would make a stored value another one.
var readingStays = cells{
	set: invalid, batch: invalid, assert: invalid, plain: noSchema, edition: noSchema, job: fileRereads, frame: noSchema,
	memory: noSchema, agent: noSchema, console: rereads, export: fileRereads, backup: fileRereads,
}

var table = []struct {
	rule  string
	try   func(*trial)
	cells cells
}{
	{"a schema changes only what it names", addType, cells{
		set: right, batch: right, assert: right, plain: noSchema, edition: noSchema, job: right, frame: noSchema,
		memory: noSchema, agent: noSchema, console: right, export: right, backup: right,
	}},
	{"a unit changes no stored amount", changeUnit, readingStays},
	{"a decimal mark changes no stored amount", changeDecimalMark, readingStays},
	{"a date order changes no stored date", changeDateOrder, readingStays},
	{"a value may get its first reading", giveFirstUnit, cells{
		set: right, batch: right, assert: right, plain: noSchema, edition: noSchema, job: right, frame: noSchema,
		memory: noSchema, agent: noSchema, console: right, export: right, backup: right,
	}},
	{"no schema brings back a replaced value", allowManyValues, cells{
		set: invalid, batch: invalid, assert: invalid, plain: noSchema, edition: noSchema, job: fileRereads, frame: noSchema,
		memory: noSchema, agent: noSchema, console: comesBack, export: fileRereads, backup: right,
	}},
	{"no older statement brings back a replaced value", repeatOlderValue, cells{
		set: right, batch: right, assert: right, plain: right, edition: earlierDated, job: earlierDated, frame: earlierDated,
		memory: right, agent: right, memoryCorrect: corrected, agentCorrect: corrected,
		console: right, consoleEdition: earlierDated, export: right, backup: right,
	}},
	{"a value fits its type", writeFraction, cells{
		set: misfit, batch: misfit, assert: plainClaim, plain: misfit, edition: misfit, job: misfit, frame: misfit,
		memory: plainClaim, agent: plainClaim, agentCorrect: noMistake, console: misfit, export: copied, backup: copied,
	}},
	{"a value is one of those allowed", writeUnlistedValue, cells{
		set: notAllowed, batch: notAllowed, assert: plainClaim, plain: notAllowed, edition: notAllowed, job: notAllowed, frame: notAllowed,
		memory: plainClaim, agent: plainClaim, agentCorrect: noMistake, console: notAllowed, export: copied, backup: copied,
	}},
	{"another signer's value stays alone", writeOverAnotherSigner, cells{
		set: otherSigner, batch: otherSigner, assert: plainClaim, plain: otherSigner, edition: otherSigner, job: otherSigner, frame: otherSigner,
		memory: otherAgent, agent: otherAgent, agentCorrect: noMistake, console: keptByKey, export: copied, backup: copied,
	}},
	{"a refusal for a lost key stores no fact", writeWithNewKey, cells{
		set: otherSigner, batch: otherSigner, assert: plainClaim, plain: otherSigner, edition: otherKey, job: otherKey, frame: otherKey,
		memory: lostKey, agent: lostKey, console: keptByKey, consoleEdition: otherKey, export: copied, backup: copied,
	}},
	{"a shorter list drops a value", shortenList, cells{
		set: right, batch: right, assert: noList, plain: right, edition: right, job: right, frame: right,
		memory: adds, memoryCorrect: right, memoryText: right, agent: adds, agentCorrect: right, agentRemember: right,
		console: right, export: right, backup: right,
	}},
	{"an erased value does not come back", repeatErasedValue, cells{
		set: erased, batch: erased, assert: erased, plain: right, edition: right, job: right, frame: right,
		memory: erased, memoryText: right, agent: erased, agentCorrect: noMistake, agentRemember: newText,
		console: right, export: erased, backup: right,
	}},
	{"an erased value does not stay", eraseAtItsOrigin, cells{
		set: right, batch: right, assert: right, plain: right, edition: right, job: right, frame: right,
		memory: right, agent: right, agentCorrect: noMistake, console: right, export: refused("--mirror"), backup: right,
	}},
	{"four digits are a year", dateByYear, cells{
		set: right, batch: right, assert: right, plain: right, edition: right, job: right, frame: right,
		memory: right, agent: right, agentCorrect: noMistake, console: right, export: right, backup: right,
	}},
	{"a time keeps its zone", dateWithOffset, cells{
		set: right, batch: right, assert: right, plain: right, edition: right, job: right, frame: right,
		memory: right, agent: right, agentCorrect: noMistake, console: right, export: right, backup: right,
	}},
	{"a time with two readings is refused", dateAmbiguously, cells{
		set: noText, batch: noText, assert: twoReadings, plain: twoReadings, edition: twoReadings, job: twoReadings, frame: twoReadings,
		memory: refused("zone"), agent: twoReadings, agentCorrect: noMistake, console: twoReadings, export: noText, backup: noText,
	}},
}

func (c cells) of(w way) cell {
	if own, found := c[w.name]; found {
		return own
	}
	return c[w.column]
}

func TestNoCellIsEmpty(t *testing.T) {
	for _, row := range table {
		for _, w := range ways {
			c := row.cells.of(w)
			if c.outcome == 0 || c.outcome != isRight && c.reason == "" {
				t.Errorf("%q has no cell for %s: say right, refused, exempt or excluded, and why", row.rule, w.name)
			}
			if c == noSchema && w.describe != nil {
				t.Errorf("%q leaves out %s, which does write schemas", row.rule, w.name)
			}
		}

		for name := range row.cells {
			if !slices.ContainsFunc(ways, func(w way) bool { return name == w.name || name == w.column }) {
				t.Errorf("%q has a cell for %s, which is no way to write", row.rule, name)
			}
		}
	}
}

func TestEveryRuleHoldsOnEveryWayToWrite(t *testing.T) {
	shared := startSite(t)
	for _, row := range table {
		t.Run(row.rule, func(t *testing.T) {
			for _, w := range ways {
				want := row.cells.of(w)
				if want.outcome == isExcluded || w.needsPython != *inPython {
					continue
				}
				t.Run(w.name, func(t *testing.T) { row.try(shared.newTrial(t, w, want)) })
			}
		})
	}
}
