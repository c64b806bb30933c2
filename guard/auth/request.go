package auth

import "github.com/stemedb/stemedb/assertion"

// Actor names who does an administrator's act, in the records of it: the API key of the request,
// or "operator" on a cluster that requires none.
func Actor(key *assertion.APIKey) string {
	if key != nil {
		return key.ID
	}
	return "operator"
}

// Scope returns what the subjects of a request's API key begin with. "" allows all of them.
func Scope(key *assertion.APIKey) string {
	if key == nil {
		return ""
	}
	return key.SubjectPrefix
}
