package extracted

import (
	"bytes"
	"encoding/json"

	"github.com/stemedb/stemedb/assertion"
)

// The names in source_metadata.
const (
	// MetaSpeaker holds the name of whoever has said it, if the message had one.
	MetaSpeaker = "stemedb:speaker"
	// MetaWitnessed is true if the assistant reports what it has done or seen, and not what it recalls.
	MetaWitnessed = "stemedb:witnessed"
	// MetaLasting is true if the fact matters however old it is.
	MetaLasting = "stemedb:lasting"
)

// Speaker returns the MetaSpeaker of a claim, or "".
func Speaker(claim *assertion.Assertion) string {
	name, _ := field(claim, MetaSpeaker).(string)
	return name
}

// SpeakerIn names a source for people, as in "Ada in chat". The speaker may be "".
func SpeakerIn(speaker, source string) string {
	if speaker == "" {
		return source
	}
	return speaker + " in " + source
}

// Witnessed reports whether a claim has MetaWitnessed.
func Witnessed(claim *assertion.Assertion) bool { return field(claim, MetaWitnessed) == true }

// Lasting reports whether a claim has MetaLasting.
func Lasting(claim *assertion.Assertion) bool { return field(claim, MetaLasting) == true }

// field decodes the metadata only of the few claims that may have the name.
func field(claim *assertion.Assertion, name string) any {
	if len(claim.DerivedFrom) == 0 || !bytes.Contains(claim.SourceMetadata, []byte(name)) {
		return nil
	}
	var fields map[string]any
	_ = json.Unmarshal(claim.SourceMetadata, &fields) // what is no object has no fields
	return fields[name]
}
