package v1

// Suggestion is an entry of did_you_mean: names close to those of a request that
// found nothing, under which there is an answer. It has the names that the request
// had: a subject, a predicate, or both.
type Suggestion struct {
	Subject   string `json:"subject,omitempty"`
	Predicate string `json:"predicate,omitempty"`
	// Where replaces a condition of GET /v1/find.
	Where string `json:"where,omitempty"`
}

// String returns the condition, or the names as subject/predicate.
func (s Suggestion) String() string {
	switch {
	case s.Where != "":
		return s.Where
	case s.Subject != "" && s.Predicate != "":
		return s.Subject + "/" + s.Predicate
	}
	return s.Subject + s.Predicate
}

// NameWarning says that a stored claim is the first with its subject or predicate, while the
// same name is in use with another spelling, or a similar name is. In the answer to the removal of
// an alias, it says that the names are still joined. Field tells the other kinds apart.
type NameWarning struct {
	// Field is subject or predicate, prefer for a preferred source that is not known, aliases for a name that
	// several descriptions list, or alias for an alias that affects several predicates, or both values and subjects.
	// It is schema for a description that drops a type, a unit or an alias, rules for one that gets the standing rules
	// of a name, and source for a claim that is not preferred because it does not fit the type, or because another key signs
	// its source's editions.
	Field string `json:"field"`
	// Name is the spelling in the claim.
	Name string `json:"name"`
	// Existing are the other names, at most 5.
	Existing []string `json:"existing"`
	// Message says all of this in a sentence.
	Message string `json:"message"`
}

// The values of NameWarning.Field for writes that change answers in a way that their author may not expect.
// The SDKs log these.
const (
	WarningSchema = "schema"
	WarningRules  = "rules"
	WarningSource = "source"
)
