package v1

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Attribution says who made a decision or a description, as in `by "Ada" with key 5f0c`; it
// is empty if nothing is known. The name is free text, so it is quoted, and shortened if it is
// long: it can neither imitate the key nor push it out of sight.
func Attribution(name, key string) string {
	const longestName = 40
	quoted := fmt.Sprintf("%.*q", longestName, name)
	if len([]rune(name)) > longestName {
		quoted += "…"
	}
	switch person := assertion.IsPerson(key); {
	case name == "" && key == "":
		return ""
	case key == "":
		return "by " + quoted
	case person && (name == "" || name == key):
		return "by " + key
	case person:
		return "by " + quoted + " (" + key + ")"
	case name == "" || name == key:
		return "by key " + key
	}
	return "by " + quoted + " with key " + key
}
