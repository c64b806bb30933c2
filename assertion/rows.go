package assertion

import (
	"encoding/base32"
	"encoding/hex"
	"regexp"
	"strconv"
	"strings"

	"github.com/zeebo/blake3"
)

// A job that matches records names each SOURCE:ID, and makes that name an alias of the key of its row.
// These are the forms of those names, and the predicates of what else it has to remember.
const (
	// RecordPredicate is that of the claim which says how old a record is, and as what it was matched.
	RecordPredicate = "stemedb:record"
	// PairPredicate is that of a doubtful pair. Its subject is a PairSubject, and its value refers to the
	// second record. A decision that accepts the value says "same", and one that denies it "different".
	PairPredicate = "stemedb:pair"
	// MatchesOf stands before the name of a source, to name the source of these claims on its records.
	MatchesOf = "stemedb:matches:"
)

// IsMatching reports whether claims with this predicate only serve the matching of records. Not even search finds them.
func IsMatching(predicate string) bool {
	return predicate == RecordPredicate || predicate == PairPredicate
}

// IsReserved reports whether claims with this predicate answer no question, so that tables, disputes,
// counts, suggestions of names and the truth learner leave them out.
func IsReserved(predicate string) bool { return IsPassage(predicate) || IsMatching(predicate) }

// IsReservedSubject is IsReserved for lists of names.
func IsReservedSubject(subject string) bool {
	_, isPair := FirstOfPair(subject)
	return isPair || IsPassageSubject(subject)
}

const (
	rowMark   = "row:"
	pairMark  = "/pair:"
	pairBytes = 8
	// MaxRecordNameBytes leaves room for the subjects of a record's pairs.
	MaxRecordNameBytes = MaxNameBytes - len(pairMark) - 2*pairBytes
)

// PairSubject is the subject of a pair of records. It is narrower than the first, so that it is erased
// with that one, and has only a hash of the second.
func PairSubject(first, second string) string {
	sum := blake3.Sum256([]byte(first + "\x00" + second))
	return PairsOf(first) + hex.EncodeToString(sum[:pairBytes])
}

// PairsOf is how the subjects of all pairs begin in which a record comes first.
func PairsOf(first string) string { return first + pairMark }

// FirstOfPair returns the first record of a PairSubject.
func FirstOfPair(subject string) (record string, ok bool) {
	at := len(subject) - len(pairMark) - 2*pairBytes
	if at <= 0 || !strings.HasPrefix(subject[at:], pairMark) || strings.Trim(subject[at+len(pairMark):], "0123456789abcdef") != "" {
		return "", false
	}
	return subject[:at], true
}

// RowKey makes the key of a row from a digest. Of two keys, the one with the lower round is older.
func RowKey(prefix string, round int, digest Hash) string {
	return RowKeysOf(prefix) + strconv.Itoa(round) + "-" + strings.ToLower(base32.StdEncoding.EncodeToString(digest[:])[:12])
}

// RowKeysOf is how all keys begin that RowKey makes with a prefix.
func RowKeysOf(prefix string) string { return prefix + rowMark }

var rowKeyEnd = regexp.MustCompile(`^` + rowMark + `([0-9]{1,9})-[a-z2-7]{12}$`)

// ParseRowKey returns the parts of a name that RowKey has made.
func ParseRowKey(name string) (prefix string, round int, ok bool) {
	at := strings.LastIndex(name, rowMark)
	if at < 0 {
		return "", 0, false
	}
	parts := rowKeyEnd.FindStringSubmatch(name[at:])
	if parts == nil {
		return "", 0, false
	}
	round, _ = strconv.Atoi(parts[1]) // which are a few digits
	return name[:at], round, true
}

// IsRowKey reports whether a name is the key of a row of matched records.
func IsRowKey(name string) bool {
	_, _, ok := ParseRowKey(name)
	return ok
}

// Record returns the source and the id of the record that the alias puts into a row, if it does that.
func (a *Alias) Record() (source, id string, ok bool) {
	prefix, _, isKey := ParseRowKey(a.Canonical)
	if !isKey || a.Predicate != "" || !strings.HasPrefix(a.Name, prefix) || IsRowKey(a.Name) {
		return "", "", false
	}
	return strings.Cut(a.Name[len(prefix):], ":")
}
