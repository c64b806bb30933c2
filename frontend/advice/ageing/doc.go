// Package ageing finds out whether the default ageing has decided a dispute, and which schemas would choose for the predicate.
//
// A recent source should beat older ones on a home town, and should not on a birthplace. Only a person knows which kind a
// predicate is, so the package gives advice and changes nothing. It asks the node again without ageing, and weighs nothing itself.
package ageing
