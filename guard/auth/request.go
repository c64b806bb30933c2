package auth

import (
	"github.com/stemedb/stemedb/assertion"
)

// Actor names who does an administrator's act, in the records of it: the API key of the request,
// or "operator" on a cluster that requires none.
func Actor(key *assertion.APIKey) string {
	if key != nil {
		return key.ID
	}
	return "operator"
}

// ActorOf is Actor as administrative acts record it.
func ActorOf(key *assertion.APIKey) assertion.Actor {
	switch id := Actor(key); {
	case key == nil:
		return assertion.Actor{Type: assertion.ActorOperator, ID: id}
	case assertion.IsPerson(id):
		return assertion.Actor{Type: assertion.ActorPerson, ID: id, Name: key.Name}
	default:
		return assertion.Actor{Type: assertion.ActorAPIKey, ID: id, Name: key.Name}
	}
}

// Scope returns what the subjects of a request's API key begin with. "" allows all of them.
func Scope(key *assertion.APIKey) string {
	if key == nil {
		return ""
	}
	return key.SubjectPrefix
}

// Holder names the sender of a request in a message.
func Holder(key *assertion.APIKey) string {
	if assertion.IsPerson(key.ID) {
		return "the account " + key.ID
	}
	return "the key " + key.ID
}
