package assertion

import "strings"

// TeamFormat is the cluster version from which on the log records to which team an edition, a decision
// or a source belongs. A team is the prefix of subjects that an API key or a person is restricted to.
const TeamFormat uint16 = 6

// Overlap reports whether some subjects have both of two prefixes.
func Overlap(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

// checkTeam checks the prefix that an entry records, which may be empty.
func checkTeam(team, code, field string) error {
	if team == "" {
		return nil
	}
	return checkName(team, code, field)
}

// Editions are the latest editions of one source, one for each team, the newest first.
type Editions []*Recorded[*ImportStep]

// Of returns the newest edition that covers a claim, or nil.
func (all Editions) Of(c *Claim) *Recorded[*ImportStep] {
	for _, edition := range all {
		if Covers(edition, c) {
			return edition
		}
	}
	return nil
}

// On returns the newest edition whose team has a subject, or nil.
func (all Editions) On(subject string) *Recorded[*ImportStep] {
	for _, edition := range all {
		if strings.HasPrefix(subject, edition.Entry.Team) {
			return edition
		}
	}
	return nil
}

// For returns the newest edition whose team's prefix overlaps prefix, or nil. own reports whether some edition
// lies entirely within prefix.
func (all Editions) For(prefix string) (newest *Recorded[*ImportStep], own bool) {
	for _, edition := range all {
		if newest == nil && Overlap(edition.Entry.Team, prefix) {
			newest = edition
		}
		own = own || strings.HasPrefix(edition.Entry.Team, prefix)
	}
	return newest, own
}

// KeepNewest notes an edition under its source, unless a newer one is there. An answer reads one edition of each source.
func KeepNewest(bySource map[Hash]*Recorded[*ImportStep], edition *Recorded[*ImportStep]) {
	if held := bySource[edition.Entry.Source]; held == nil || held.Commit.Compare(edition.Commit.Position) < 0 {
		bySource[edition.Entry.Source] = edition
	}
}

// MaxOwnerMarks bounds the Marks of a SourceOwner.
const MaxOwnerMarks = 16

// SourceOwner says for good which team has cited a source first. An erasure records that before it
// takes the claim that shows it.
type SourceOwner struct {
	Source Hash
	// Marks has the OwnerMark of each prefix of that claim's subject which may be a team's.
	Marks []Hash
}

// OwnerMark stands for a prefix in a SourceOwner, which must not keep a name that is erased.
func OwnerMark(source Hash, prefix string) Hash {
	return hashContent("stemedb 2026 owner of a source v1", append(source[:], prefix...))
}

func appendOwners(b []byte, owners []SourceOwner) []byte {
	b = appendArray(b, len(owners))
	for i := range owners {
		b = appendHashList(appendBytes(appendArray(b, 2), owners[i].Source[:]), owners[i].Marks)
	}
	return b
}

func (r *cborReader) owners(atLeast int) (owners []SourceOwner) {
	for i := range r.array(atLeast, MaxErased) {
		owners = append(owners, SourceOwner{})
		r.array(2, 2)
		r.fixed(owners[i].Source[:])
		for j := range r.array(0, MaxOwnerMarks) {
			owners[i].Marks = append(owners[i].Marks, Hash{})
			r.fixed(owners[i].Marks[j][:])
		}
	}
	return owners
}

// team reads the last element of an array, which is there only if it is not empty.
func (r *cborReader) team() string {
	team := r.text()
	if team == "" {
		r.fail("an empty team must be left out")
	}
	return team
}
