package v1

// MetaRowLabel is the field of source_metadata in which a claim with assertion.RecordPredicate names the
// predicate that labels the record's row.
const MetaRowLabel = "row_label"

// What the subjects of a SpellingsRequest are for, if it asks for labels.
const (
	// LabelsForRead replaces a label that only one row has by the key of that row.
	LabelsForRead = "read"
	// LabelsForWrite replaces nothing. The note names the keys of the rows with the label.
	LabelsForWrite = "write"
)

// MaxLabelLookups bounds the subjects of one SpellingsRequest that are looked up as labels.
const MaxLabelLookups = 20

// LabelledRow is a row of matched records.
type LabelledRow struct {
	// Key is the subject of the row.
	Key string `json:"key"`
	// Label is what people call it. It is absent if the row has none.
	Label string `json:"label,omitempty"`
	// Records are the names of its records, present and former, which tell rows with the same label apart.
	Records []string `json:"records,omitempty"`
}
