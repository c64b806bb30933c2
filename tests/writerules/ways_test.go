package writerules

// way is one way to write. Its functions return the refusal that a user would get.
type way struct {
	name, column string
	state        func(*trial, statement) error
	// describe is nil if it writes no schema.
	describe func(*trial, schemaChange) error
	// uses are the routes, commands, tools and forms that it stands for.
	uses []string
	// hasRows says that it takes several rows, and stores the rest if it refuses one.
	hasRows bool
	// copies says that it brings what was written in another database.
	copies      bool
	needsPython bool
}

// These ways differ from their column in some cell.
const (
	consoleEdition = "console edition"
	memoryCorrect  = "memory correct"
	memoryText     = "memory remember_text"
	agentCorrect   = "MCP correct"
	agentRemember  = "MCP remember"
)

var ways = []way{
	{name: set, column: set, state: setValue, describe: patchSchema, uses: []string{"PATCH /v1/predicates"}},
	{name: batch, column: batch, state: sendBatch, describe: importSchemas, hasRows: true,
		uses: []string{"POST /v1/assert/batch", "stemectl names predicate import"}},
	{name: assert, column: assert, state: assertClaim, describe: setSchemaByFlags,
		uses: []string{"POST /v1/assert", "stemectl assert", "stemectl names predicate set"}},

	{name: plain, column: plain, state: importPlainly, hasRows: true, uses: []string{"stemectl import", "POST /v1/imports"}},
	{name: edition, column: edition, state: importEdition, hasRows: true, uses: []string{"POST /v1/imports/{hash}"}},
	{name: job, column: job, state: loadSource, describe: loadSchema, hasRows: true, uses: []string{"stemectl load"}},
	{name: frame, column: frame, state: callPython("import_dataframe"), hasRows: true, needsPython: true},

	{name: "memory remember", column: memory, state: callPython("remember"), needsPython: true},
	{name: memoryCorrect, column: memory, state: callPython("correct"), needsPython: true},
	{name: memoryText, column: memory, state: callPython("remember_text"), needsPython: true},

	{name: "MCP state", column: agent, state: stateTool, uses: []string{"stemectl mcp", "tool state"}},
	{name: agentCorrect, column: agent, state: correctTool, uses: []string{"tool correct"}},
	{name: agentRemember, column: agent, state: rememberTool, uses: []string{"tool remember"}},

	{name: "console import", column: console, state: upload(false), describe: submitSchema, hasRows: true,
		uses: []string{"POST /console/import", "POST /console/import/prepare", "POST /console/import/run", "POST /console/describe"}},
	{name: consoleEdition, column: console, state: upload(true), describe: submitSchema, hasRows: true},

	copyBy(export, importExport(), "POST /v1/predicates"),
	copyBy(backup, restoreBackup, "stemectl backup restore", "POST /v1/cluster/restore"),
}

const earlier, later = "2024-01-10T12:00:00Z", "2025-01-10T12:00:00Z"

// statement is what the trial's source says about its subject.
type statement struct {
	// values are texts or numbers. Several are a list.
	values []any
	// time is written as a user would give it.
	time string
	// signer names a keyring.
	signer string
	// neighbourValue gives a second row, in the ways that have rows.
	neighbourValue any
	// aboutNeighbour says that the values are not those of the subject.
	aboutNeighbour bool
}

func says(values ...any) statement { return statement{values: values, time: later, signer: "keys"} }

func (s statement) at(time string) statement {
	s.time = time
	return s
}

func (s statement) by(signer string) statement {
	s.signer = signer
	return s
}

func (s statement) beside(value any) statement {
	s.neighbourValue = value
	return s
}

type row struct {
	Subject string `json:"subject"`
	Values  []any  `json:"values"`
}

// rows has the row of a statement first.
func (t *trial) rows(s statement) []row {
	switch {
	case s.aboutNeighbour:
		return []row{{t.neighbour, s.values}}
	case s.neighbourValue == nil:
		return []row{{t.subject, s.values}}
	}
	return []row{{t.subject, s.values}, {t.neighbour, []any{s.neighbourValue}}}
}

// fields are those of a schema, as in PATCH /v1/predicates.
type fields = map[string]any

// schemaChange sets some fields of the trial's predicate.
type schemaChange struct {
	named fields
	// Another database also has the unnamed fields, and may have stored a value under its schema.
	unnamed fields
	value   any
}
