package v1

// Context is what a memory has to say before a model answers a message, as lines for a prompt. The node
// chooses and orders them, and a client cuts them to its budget of tokens.
//
// To do so, go through the sections, and take each line that still fits into the section's share. The first
// line of a section may exceed a share that is not 0. Then fill what is left of the budget in the same order.
// Print the notes, each section that has a line under its heading, and how many lines of each section were left out.
type Context struct {
	// Notes are printed whatever the budget is.
	Notes []string `json:"notes"`
	// Sections are the facts, what people have said, and what the assistant has said. Empty ones are left out.
	Sections []ContextSection `json:"sections"`
}

// ContextSection is one part of a Context.
type ContextSection struct {
	// Name says in the plural what the lines are, such as facts.
	Name string `json:"name"`
	// Heading is printed before the first line, unless it is empty.
	Heading string `json:"heading"`
	// Share is the part that the section may take at first, of the budget that those before it have left.
	Share float64 `json:"share" constraint:"minimum=0,maximum=1"`
	// Lines are the most important first. Each is printed whole or not at all.
	Lines []ContextLine `json:"lines"`
	// Total also counts the lines beyond the limit, and is then an estimate. It is 0 for a section of
	// hints, which can be left out without a word.
	Total int `json:"total"`
}

// ContextLine is a fact, a passage or a hint, in words.
type ContextLine struct {
	// Text has no line break.
	Text string `json:"text"`
	// Subject and Predicate are the stored names of the fact or the passage.
	Subject   string `json:"subject,omitempty"`
	Predicate string `json:"predicate,omitempty"`
}
