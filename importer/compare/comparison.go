package compare

import (
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/spill"
)

// Comparison says what must be stored and withdrawn so that the cluster says what a file says.
// Carrying it out does not change it.
type Comparison struct {
	Report Report
	// Notes are remarks for the user.
	Notes []string
	// MissingConsent wraps ErrNoEdition if the edition needs a consent that was not given. The comparison
	// must not be carried out then.
	MissingConsent error
	// Sources are those of the file, sorted by name.
	Sources []Source
	// NewClaims counts the claims of the file that have to be stored. Keep selects them.
	NewClaims int
	// Date is that of the new editions. The new claims get it too, unless KeepsDates says that each row has its own.
	Date       uint64
	KeepsDates bool
	// Memo says what the comparison depends on.
	Memo Memo
	// Recalled says that the comparison was taken from a Memo, so that Options.OnClaim has heard nothing.
	Recalled bool

	// toStore has the numbers of the new claims.
	toStore spill.Bits
	// timestamps has, by their numbers, those of the claims that a take-over signs as they are stored.
	// It is 0 for the other claims, and nil if there are none.
	timestamps []uint64
	// history has the stored claims of the changing facts that get a new value.
	history map[sourceCell][]assertion.Hash
}

// Source is the part of a Comparison that concerns one source.
type Source struct {
	Name string
	Hash assertion.Hash
	// Latest is the source's latest edition, or nil.
	Latest *v1.ImportStep
	// Settings are those that are stored with that edition, as v1.ImportSource has them.
	Settings string
	// Basis is the hash of the edition that must still be the source's current one when the next is
	// published. It is zero if the source has none.
	Basis assertion.Hash
	// TakenFrom is the prefix of the team that the source is taken over from, if that is another team.
	TakenFrom string

	// NeedsEdition says that the source gets a new edition, with the given position in its job and the given date.
	NeedsEdition   bool
	Position, Date uint64
	// KeepsDate says that the source is taken over with the same values, so that Date is the one that it had.
	KeepsDate bool
	// Added, Changed and Removed count cells.
	Added, Changed, Removed uint64
	// Withdraw are the stored claims that must stop counting.
	Withdraw []assertion.Hash
}

type sourceCell struct {
	source assertion.Hash
	cellKey
}

// Keep is the filter for mapping.Plan.EachFiltered that selects the new claims and gives them their date.
func (c *Comparison) Keep(u mapping.Unsigned) bool {
	if c.NewClaims == 0 || !c.toStore.Has(u.Number) {
		return false
	}
	c.setDate(u)
	return true
}

// setDate gives a claim the date of the edition, unless its row has one or it is stored with another.
func (c *Comparison) setDate(u mapping.Unsigned) {
	switch {
	case c.KeepsDates:
	case c.timestamps != nil && c.timestamps[u.Number] != 0:
		u.Claim.Timestamp = c.timestamps[u.Number]
	default:
		u.Claim.Timestamp = c.Date
	}
}

// keepTimestamp makes setDate give a claim the timestamp that it is stored with. claims counts those of the file.
func (c *Comparison) keepTimestamp(number int, timestamp uint64, claims int) {
	if c.timestamps == nil {
		c.timestamps = make([]uint64, claims)
	}
	c.timestamps[number] = timestamp
}

// KeptDate returns the date that the sources keep if they are all taken over with the same values, or else 0.
// If their dates differ, it is the earliest.
func (c *Comparison) KeptDate() (date uint64) {
	for i, s := range c.Sources {
		if !s.KeepsDate {
			return 0
		}
		if i == 0 || s.Date < date {
			date = s.Date
		}
	}
	return date
}

// History returns the earlier values of a changing fact, which stay stored because a new claim outranks
// them. If that claim is quarantined it outranks nothing, and the caller must withdraw them. Otherwise the
// new edition would confirm the old value.
func (c *Comparison) History(claim *assertion.Assertion) []assertion.Hash {
	return c.history[sourceCell{claim.SourceHash, keyOf(claim)}]
}

// ChangeKind says how an edition differs from the previous one on a question.
type ChangeKind string

// The kinds of changes.
const (
	Added   ChangeKind = "added"
	Changed ChangeKind = "changed"
	Removed ChangeKind = "removed"
)

// Change is one question on which a source says something else than before.
type Change struct {
	Kind      ChangeKind `json:"kind"`
	Source    string     `json:"source"`
	Subject   string     `json:"subject"`
	Predicate string     `json:"predicate"`
	// Period is when the values hold, if the source says so.
	Period string `json:"period,omitempty"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// ListedChanges is how many changes of each kind a report lists.
const ListedChanges = 10

// Report says how a file differs from what its sources stated before. It counts questions.
type Report struct {
	// Editions counts the sources that get a new edition, which is dated Date.
	Editions int    `json:"editions"`
	Date     uint64 `json:"date,omitempty"`
	// Moved counts those among them that only get another position in their job.
	Moved int `json:"moved,omitempty"`
	// Joined counts those that only pass to their job, because another job made them, or none.
	Joined int `json:"joined,omitempty"`
	// Remembered counts those that only store their settings, which the last edition has not done.
	Remembered int `json:"remembered,omitempty"`
	// First says that the cluster had no claims of these sources.
	First     bool `json:"first,omitempty"`
	Added     int  `json:"added"`
	Changed   int  `json:"changed"`
	Removed   int  `json:"removed"`
	Unchanged int  `json:"unchanged"`
	// Kept counts those that keep their earlier values, because their rows or cells were refused.
	Kept int `json:"kept,omitempty"`
	// AbsentSources are those that the last edition had, and that this one lacks and retracts. The caller fills them in.
	AbsentSources []string `json:"absent_sources,omitempty"`
	// LeftOut counts what the file states, but the edition may not store.
	LeftOut LeftOut `json:"left_out,omitzero"`
	// Changes are the first of each kind.
	Changes []Change `json:"changes"`
	// Columns are the predicates in which something differs, unless the sources are new.
	Columns []Column `json:"columns,omitempty"`
	// KeptSettings say where a source has kept a class or a confidence that the mapping does not give.
	// The caller fills them in, since Request.Rows gives the claims those settings.
	KeptSettings []string `json:"kept_settings,omitempty"`
	// Needs are the consents that the edition depends on, whether they were given or not.
	Needs []Consent `json:"-"`
}
