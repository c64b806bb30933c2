package assertion

import (
	"strings"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// A concept path names an entity by where it stands: scheme://a/b. The scheme
// gives a default source class, and a path contains every path below it.

// SchemeClass returns the default source class of a concept path's or URI's
// scheme: fda, rfc and ietf are Regulatory, peer and pubmed Clinical, code and
// wiki Expert, community is Community, blog and anon are Anecdotal. False means
// that the text is no path or its scheme has no class.
func SchemeClass(path string) (SourceClass, bool) {
	scheme, _, ok := strings.Cut(path, "://")
	if !ok {
		return 0, false
	}
	switch unicode15.Lower(scheme) {
	case "fda", "rfc", "ietf":
		return Regulatory, true
	case "peer", "pubmed":
		return Clinical, true
	case "code", "wiki":
		return Expert, true
	case "community":
		return Community, true
	case "blog", "anon":
		return Anecdotal, true
	}
	return 0, false
}

// IsConceptPath reports whether s has the form scheme://a/b: a scheme of
// letters, digits, +, - and . that begins with a letter, and at least one
// segment; no segment is empty.
func IsConceptPath(s string) bool {
	scheme, rest, ok := strings.Cut(s, "://")
	if !ok || scheme == "" || rest == "" || strings.HasPrefix(rest, "/") || strings.HasSuffix(rest, "/") || strings.Contains(rest, "//") {
		return false
	}
	for i, c := range scheme {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if !letter && (i == 0 || !strings.ContainsRune("0123456789+-.", c)) {
			return false
		}
	}
	return true
}

// ValueAliasFormat is the cluster version from which on an alias may have a Predicate.
const ValueAliasFormat uint16 = 7

// Alias joins a name to the canonical name of the same entity, or parts them
// again. Subjects under either name are read together, and values with either name are equal.
//
//schema:closed
type Alias struct {
	// Name follows the rules of a subject, and differs from Canonical.
	Name string `json:"alias" constraint:"minLength=1"`
	// Canonical follows the rules of a subject.
	Canonical string `json:"canonical" constraint:"minLength=1"`
	// Removed takes the alias back.
	Removed bool `json:"removed,omitempty"`
	// Predicate limits the alias to the values of one predicate, under all of its names. Such an alias
	// joins no subjects.
	Predicate string `json:"predicate,omitempty" constraint:"name"`
}

// DecodeAliasJSON reads the JSON form as strictly as DecodeJSON and normalises
// it. alias and canonical must be there.
func DecodeAliasJSON(b []byte) (*Alias, error) {
	a := new(Alias)
	err := decodeDocument(b, func(r *jsonReader) error {
		return r.fields("an alias", []jsonField{
			{"alias", true, readString(&a.Name)},
			{"canonical", true, readString(&a.Canonical)},
			{"removed", false, readBool(&a.Removed)},
			{"predicate", false, a.readPredicate},
		})
	})
	if err != nil {
		return nil, err
	}
	return a, a.Normalize()
}

// readPredicate refuses an empty name, which would silently make the alias hold for everything.
func (a *Alias) readPredicate(r *jsonReader) error {
	if err := readString(&a.Predicate)(r); err != nil || a.Predicate != "" {
		return err
	}
	return &Error{Code: CodeAliasInvalid, Detail: "the name of the predicate is empty", Fix: "name a predicate, or leave the field out"}
}

// Normalize brings all names to NFC; it fails on what is not UTF-8.
func (a *Alias) Normalize() (err error) {
	if a.Name, err = normalText(a.Name, CodeAliasInvalid, "alias"); err != nil {
		return err
	}
	if a.Predicate, err = normalText(a.Predicate, CodeAliasInvalid, "predicate"); err != nil {
		return err
	}
	a.Canonical, err = normalText(a.Canonical, CodeAliasInvalid, "canonical")
	return err
}

// Validate checks a normalised alias against the rules of its fields; the error is an
// *Error with the code alias_invalid.
func (a *Alias) Validate() error {
	if err := checkName(a.Name, CodeAliasInvalid, "alias"); err != nil {
		return err
	}
	if err := checkName(a.Canonical, CodeAliasInvalid, "canonical"); err != nil {
		return err
	}
	if a.Name == a.Canonical {
		return &Error{Code: CodeAliasInvalid, Field: "canonical", Detail: "the same as alias", Fix: "name another one"}
	}
	if a.Predicate != "" {
		return checkName(a.Predicate, CodeAliasInvalid, "predicate")
	}
	return nil
}

// MarshalBinary returns the record, [alias, canonical, removed], with the predicate as a
// fourth field if there is one. The error is always nil.
func (a *Alias) MarshalBinary() ([]byte, error) {
	fields := 3
	if a.Predicate != "" {
		fields = 4
	}
	b := appendArray(beginRecord(16+len(a.Name)+len(a.Canonical)+len(a.Predicate)), fields)
	b = appendText(b, a.Name)
	b = appendText(b, a.Canonical)
	b = appendBool(b, a.Removed)
	if a.Predicate != "" {
		b = appendText(b, a.Predicate)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary
// writes; the error is an *Error with the code record_invalid.
func (a *Alias) UnmarshalBinary(b []byte) error {
	var decoded Alias
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	fields := r.array(3, 4)
	decoded.Name = r.text()
	decoded.Canonical = r.text()
	decoded.Removed = r.bool()
	if fields == 4 {
		decoded.Predicate = r.text()
		if decoded.Predicate == "" {
			r.fail("the predicate is written although it is not set")
		}
	}
	if err := r.done(); err != nil {
		return err
	}
	*a = decoded
	return nil
}
