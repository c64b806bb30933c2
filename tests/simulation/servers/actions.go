package servers

import "context"

// action is something that a user does, in one or a few calls.
type action struct {
	name string
	run  func(*user, context.Context) error
}

// String implements fmt.Stringer.
func (a action) String() string { return a.name }

// basicActions are part of every plan.
var basicActions = []action{
	{"set a value or list", (*user).setOwn},
	{"assert a claim", (*user).assertShared},
	{"set many rows", (*user).setShared},
	{"describe a predicate", (*user).describe},
	{"read the past", (*user).readPast},
}

// optionalActions are in groups, of which a plan has about half.
var optionalActions = [][]action{
	{{"unset a value", (*user).unsetOwn}, {"correct a value", (*user).correctOwn}},
	{{"retract and restore", (*user).retractOwn}, {"retract a shared claim", (*user).retractShared}},
	{{"load an edition", (*user).loadOwn}, {"load or undo rival editions", (*user).loadShared}},
	{{"add an alias", (*user).aliasOwn}, {"join or split shared names", (*user).aliasShared}},
	{{"decide a question", (*user).settleOwn}, {"decide or reopen a dispute", (*user).settleShared}},
	{{"join predicates", (*user).joinPredicates}},
	{{"change a source", (*user).changeSource}, {"review a claim", (*user).review}},
	{{"erase a person", (*user).erasePerson}, {"erase shared data", (*user).eraseShared}},
	{{"change an API key", (*user).changeAPIKey}},
	{{"change a signing key", (*user).changeSigningKey}},
	{{"take a backup", (*user).backUp}},
}
