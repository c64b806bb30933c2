package main

import (
	"reflect"
	"testing"
)

func TestManPage(t *testing.T) {
	const help = `Reads tables, also
.xlsx with \n or µ.
For instance:

Usage:
  tool read [command]

Examples:
  tool read sheet a.xlsx

Workbooks:
  sheet       Read one sheet

Other commands:
  help        Help about any command

Flags:
  -o, --output string   where to write
`
	page, subcommands := new(release).manPage(command{[]string{"tool", "read"}, "Read tables"}, help)
	expect(t, page,
		"tool-read \\- Read tables\n.SH SYNOPSIS\n.nf\ntool read [command]\n",
		`\&.xlsx with \en or \[u00B5].`,
		".TP\n\\fB\\-o, \\-\\-output string\\fR\nwhere to write\n",
		"\nFor instance:\n",
		".SH COMMANDS\n.SS Workbooks\n.TP\n.BR tool\\-read\\-sheet (1)\n",
		".SH EXAMPLES\n.nf\ntool read sheet a.xlsx\n",
		".SH SEE ALSO\n.BR tool (1)\n")
	if want := []command{{[]string{"tool", "read", "sheet"}, "Read one sheet"}}; !reflect.DeepEqual(subcommands, want) {
		t.Errorf("subcommands %v, want %v", subcommands, want)
	}
}
