package httpapi

import (
	"encoding/json"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// restrictingBody is strictBody for a request with fields whose absence means everything. It refuses such a field if
// it is null or an empty text, as from a variable that is not set. A dot in a field's name leads into an object.
func restrictingBody(c *call, into any, fields ...string) error {
	var body json.RawMessage
	if err := strictBody(c, &body); err != nil {
		return err
	}
	if err := decodeStrictly(body, into); err != nil {
		return err
	}

	for _, field := range fields {
		if givenEmpty(body, field) {
			return &fault.Error{Code: assertion.CodeInvalidField, Field: field, Detail: "it is empty", Fix: "give a value, or leave the field out for no such restriction"}
		}
	}
	return nil
}

func givenEmpty(object json.RawMessage, path string) bool {
	var fields map[string]json.RawMessage
	if json.Unmarshal(object, &fields) != nil {
		return false
	}

	first, rest, nested := strings.Cut(path, ".")
	for name, value := range fields {
		switch {
		case !strings.EqualFold(name, first): // as package json matches names
		case nested && givenEmpty(value, rest), !nested && (string(value) == `""` || string(value) == "null"):
			return true
		}
	}
	return false
}
