package v1

// MaxSpellings bounds the subjects, the predicates and the sources of a SpellingsRequest, each.
const MaxSpellings = 1000

// SpellingsRequest is the body of POST /v1/spellings. It asks under which spelling to write or
// read some names. A tool sends it before it signs claims, and before it asks a question.
//
// A name is replaced by one in use that differs only in letter case or in the choice among space,
// _ and -. A DOI is replaced by the form in which it is in use, such as its doi.org address. Of
// several new spellings in one request, the first stands for all.
//
// These stay as they are: a name that is in use itself, an address or a path, an id in a subject or a
// source, a subject of up to five characters after its scope, and the scope of a subject. The scope is
// the API key's prefix, the field scope, or what stands before the first slash, whichever is longest.
//
//schema:closed
type SpellingsRequest struct {
	Subjects   []string `json:"subjects,omitempty" constraint:"maxItems=1000"`
	Predicates []string `json:"predicates,omitempty" constraint:"maxItems=1000"`
	// Sources are the texts that source hashes are made from.
	Sources []string `json:"sources,omitempty" constraint:"maxItems=1000"`
	// Scope is what the subjects begin with, such as "alice/". Only the names in claims on such
	// subjects count as in use. The default is the API key's prefix.
	// If it is given, short subjects that differ only in the case of their first letter are one.
	Scope string `json:"scope,omitempty"`
	// Exact keeps every name as it is, except that the forms of a DOI are still one source.
	Exact bool `json:"exact,omitempty"`
	// Labels asks for the labels of the subjects that are keys of matched rows, and looks for rows that are
	// labelled with the first 20 subjects which have no claims. For a read, a label that only one row has is
	// replaced by its key, even with exact. For a write it never is. A read with exact also gets the labels of
	// the ids of other tables.
	Labels string `json:"labels,omitempty" constraint:"enum=read|write"`
}

// SpellingsResponse answers POST /v1/spellings. Each list has one entry per name sent, in order.
type SpellingsResponse struct {
	Subjects   []Spelling `json:"subjects"`
	Predicates []Spelling `json:"predicates"`
	Sources    []Spelling `json:"sources"`
	Index      uint64     `json:"index"`
	// DefaultConfidence is for the claims whose author gives no confidence. It is always 1.
	DefaultConfidence float64 `json:"default_confidence,omitempty" constraint:"minimum=0,maximum=1"`
}

// CautiousConfidence is that of the claim with which an agent gives its name.
const CautiousConfidence = 0.8

// Spelling says how to write one name.
type Spelling struct {
	// Given is the name as it was sent.
	Given string `json:"given" constraint:"optional"`
	// Use is the name to write and to read.
	Use string `json:"use" constraint:"optional"`
	// Changed says that Use is another name than Given.
	Changed bool `json:"changed,omitempty"`
	// Similar are up to 5 names in use that resemble a new name, and are not joined with it. For
	// subjects and predicates, the answer to the write warns of them too.
	Similar []string `json:"similar,omitempty"`
	// Label is that of the row whose key is Use, if labels were asked for.
	Label string `json:"label,omitempty"`
	// Rows are up to 100 rows of matched records that have the name as their label, if labels were asked for.
	Rows []LabelledRow `json:"rows,omitempty"`
	// MoreRows says that other rows may have the label too.
	MoreRows bool `json:"more_rows,omitempty"`
	// Note is a sentence to show to the user. It says that the name was changed, that a source
	// which was kept has another spelling, or which rows have the name as their label.
	Note string `json:"note,omitempty"`
}
