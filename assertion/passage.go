package assertion

// PassagePredicate is the predicate of a claim that holds one passage of a text. The claim's value
// is the passage, its subject is used by no other claim, and all passages of a text have one source.
const PassagePredicate = "stemedb:passage"

// IsPassage reports whether claims with this predicate are passages. A passage is evidence and
// answers no question: search finds it, and it can be read, retracted and erased like any claim, but
// tables, disputes, counts, suggestions of names and the truth learner leave it out.
func IsPassage(predicate string) bool { return predicate == PassagePredicate }
