package table

import (
	"strings"
	"testing"
)

func TestTheCellsOfYAML(t *testing.T) {
	for value, want := range map[string]Cell{
		"1.50":       numberCell("1.50"),
		"-7":         numberCell("-7"),
		"'7'":        stringCell("7"),
		"007":        stringCell("007"),
		"0x1F":       stringCell("0x1F"),
		".inf":       stringCell(".inf"),
		"TRUE":       booleanCell("true"),
		"No":         stringCell("No"),
		"~":          untyped(""),
		"2024-01-31": stringCell("2024-01-31"),
		"[1, x, []]": listCell(`[1,"x",[]]`),
	} {
		same(t, value, cellsOf(t, "a: "+value, Options{Format: YAML}, "a"), []Cell{want})
	}
}

func TestRowsOfYAMLKeepTheirLines(t *testing.T) {
	for content, want := range map[string]string{
		"# note\n- a: 1\n\n  b: 2\n- {a: 3}\n":                     "2:1|2 5:3|",
		"a: 1\nb: 2\n---\n---\na: 3\n":                             "1:1|2 5:3|",
		"- &x {a: &v 1, b: 2}\n- *x\n- b: *v\n":                    "1:1|2 2:1|2 3:|1",
		"- &x {a: 1, b: 2}\n- <<: *x\n  b: 3\n":                    "1:1|2 2:1|3",
		"- &x {a: 1}\n- &y {a: 2, b: 2}\n- <<: [*x, *y]\n":         "1:1| 2:2|2 3:1|2",
		"- &x {a: 1, b: 1}\n- &y {<<: *x, b: 2}\n- {<<: *y, c: 0}": "1:1|1 2:1|2 3:1|2",
		"a: 1\na: 2\nb: 3\n":                                       "1:!|3",
	} {
		expect(t, content, Options{Format: YAML}, want)
	}
	expect(t, "x: 0\n\nd:\n  k:\n    a: 1\n  l:\n\n    b: 2\n", Options{Format: YAML, Rows: "d"}, "5:1| 8:|2")
}

func TestYAMLThatCannotBeRead(t *testing.T) {
	const tooMuch = "read the YAML: line 1: it is nested too deeply, or its aliases make it too large: write them out"
	nested := func(depth int) string { return "a: " + strings.Repeat("[", depth) + strings.Repeat("]", depth) }
	largest := "a: " + strings.Repeat("x", testMaxBytes/yamlGrowth-3)
	for content, want := range map[string]string{
		"a: 1\n<<: 2\n":          "read the YAML: line 2: << can only merge mappings",
		"- a: 1\n- [k]: 2\n":     "read the YAML: line 2: a key must be plain text",
		"a: 'open":               "read the YAML: yaml: found unexpected end of stream",
		"a: &x [*x]":             tooMuch,
		"&x {a: 1, <<: *x}":      tooMuch,
		nested(maxYAMLDepth):     "",
		nested(maxYAMLDepth + 1): tooMuch,
		largest:                  "",
		largest + "x":            "the YAML file is larger than 64 KiB: split it, or bring it as JSON",
		// Merges write nothing here, but they take time.
		"{x: &x {" + strings.Repeat("k", 1000) + ": 1}, a: {<<: [" + strings.Repeat("*x,", 5000) + "]}}": tooMuch,
	} {
		same(t, content, failure(t, content, Options{Format: YAML}, "a"), want)
	}
}
