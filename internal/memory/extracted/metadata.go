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
	// MetaForget is true if the claim states nothing, and records a person's request to forget its value.
	MetaForget = "stemedb:forget"
	// MetaUpdate is true if the fact has changed, so that the claim outdates whatever its agent had said against it.
	MetaUpdate = "update"
)

// AskedToForget is the reason of the retractions that carry out a request with MetaForget.
const AskedToForget = "a person asked to forget it"

// AsksToForget reports whether a claim has MetaForget.
func AsksToForget(claim *assertion.Assertion) bool { return field(claim, MetaForget) == true }

// TemporaryUpdate reports whether a claim has an end, and is from a text or has MetaUpdate. What any other claim
// replaces was corrected, and may never have been true.
func TemporaryUpdate(claim *assertion.Assertion) bool {
	if claim.Qualifiers().Until == nil {
		return false
	}
	return field(claim, assertion.MetaQuote) != nil || bytes.Contains(claim.SourceMetadata, []byte(`"`+MetaUpdate+`":true`))
}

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

// ByMemory reports whether the first signer of a claim has stored it with a memory, which names its agent in the metadata.
func ByMemory(claim *assertion.Assertion) bool {
	return len(claim.Signatures) > 0 && bytes.Contains(claim.SourceMetadata, []byte(`"agent":"`+claim.Signatures[0].AgentID.Short()+`"`))
}
