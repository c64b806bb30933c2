package index

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// A source has a separate series of editions for each team, called a line. Editions without a team form one more
// line, to which all from before assertion.TeamFormat belong. Each line has one signer at a time.

// maxRememberedEditions bounds the sources in each of the sourceMemos.
const maxRememberedEditions = 10_000

// teamEditionsPrefix is the prefix of one team's editions of a source, below aboutEdition or aboutActiveEdition.
func teamEditionsPrefix(about byte, source assertion.Hash, team string) []byte {
	if team == "" {
		return lookup(about, source[:])
	}
	return lookup(aboutTeam, source[:], []byte{about}, []byte(team), zero)
}

// eachTeam visits the teams that may have editions of a source, the empty one first.
func (d *DB) eachTeam(r pebble.Reader, source assertion.Hash, visit func(team string) error) error {
	if err := visit(""); err != nil {
		return err
	}
	if d.used.lacks(aboutTeam) {
		return nil
	}

	prefix := lookup(aboutTeam, source[:], []byte{aboutEdition})
	return d.walkGroups(r, prefix, seqLen, func(k, _ []byte) (bool, error) {
		return true, visit(string(k[len(prefix) : len(k)-seqLen-len(zero)]))
	})
}

// HasEditions is false if no source has ever had an edition. It reads nothing.
func (v *View) HasEditions() bool {
	return !v.db.used.lacks(aboutEdition) || !v.db.used.lacks(aboutTeam)
}

// Editions returns the latest edition of each team on a source that is dated up to until and not undone.
// The caller must not change them.
func (v *View) Editions(source assertion.Hash, until uint64) (editions assertion.Editions, err error) {
	if !v.HasEditions() {
		return nil, nil
	}
	if held, ok := v.editions[source]; ok && held.until == until {
		return held.editions, nil
	}

	err = v.db.eachTeam(v.snapshot, source, func(team string) error {
		edition, err := v.latestEdition(source, team, nil, until)
		if err != nil {
			return err
		}
		if edition != nil {
			editions = append(editions, edition)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	sortNewestFirst(editions)

	if v.editions == nil || len(v.editions) >= maxRememberedEditions {
		v.editions = map[assertion.Hash]editionsUntil{}
	}
	v.editions[source] = editionsUntil{editions, until}
	return editions, nil
}

// latestEdition returns a team's latest edition that is dated up to until and not undone, or nil. If before is not
// nil, it looks only before that position.
func (v *View) latestEdition(source assertion.Hash, team string, before *assertion.Position, until uint64) (latest *recordedStep, err error) {
	err = walkBackwards(v, teamEditionsPrefix(aboutEdition, source, team), before, func(step recordedStep) (bool, error) {
		if step.Entry.Timestamp > until {
			return true, nil
		}

		undone, err := v.undone(step.Entry.Hash())
		if err != nil {
			return false, err
		}
		if !undone {
			latest = &step
		}
		return undone, nil
	})
	return latest, err
}

func sortNewestFirst(editions assertion.Editions) {
	slices.SortFunc(editions, func(a, b *recordedStep) int { return b.Commit.Compare(a.Commit.Position) })
}

// editionsUntil is what a view remembers of one call of Editions or Speakers.
type editionsUntil struct {
	editions assertion.Editions
	until    uint64
}

// EditionBefore returns the log index of an edition, and the latest edition of its line before it that is
// not undone. That is nil if there is none, if the view does not know the given one, if that takes
// the source over, or if another line bears on the same subjects.
func (v *View) EditionBefore(edition *assertion.ImportStep) (index uint64, previous *recordedStep, err error) {
	own, found, err := v.latest(lookup(aboutHash, new(edition.Hash())[:]))
	if err != nil {
		return 0, nil, err
	}
	if !found {
		return v.head.applied.Index, nil, nil
	}

	mixed := false
	err = v.db.eachTeam(v.snapshot, edition.Source, func(team string) (err error) {
		if !mixed && team != edition.Team && assertion.Overlap(team, edition.Team) {
			mixed, err = v.has(teamEditionsPrefix(aboutEdition, edition.Source, team))
		}
		return err
	})
	if err != nil {
		return 0, nil, err
	}
	if mixed || own.Authority != "" {
		return own.Commit.Index, nil, nil
	}

	previous, err = v.latestEdition(edition.Source, edition.Team, &own.Commit.Position, math.MaxUint64)
	return own.Commit.Index, previous, err
}

// MayBeRenewed reports whether a source with an edition may have a claim on a question. It takes a few
// seeks for each source of the question at most, however many others have editions.
func (v *View) MayBeRenewed(subject, predicate string) (may bool, err error) {
	if used := v.HasEditions(); !used || v.recounting() {
		return used, nil
	}
	raw, err := v.stateOf(questionStateKey(question(subject, predicate)))
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	t, err := decodeQuestionState(raw)
	if err != nil {
		return false, v.db.checkCorruption(err)
	}

	for _, about := range [...]byte{aboutEdition, aboutTeam} {
		if may || v.db.used.lacks(about) {
			continue
		}
		may, err = v.citesEdition(&t, about, subject)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
	}
	return may, nil
}

// citesEdition is MayBeRenewed for the lines of editions in one kind of lookup.
func (v *View) citesEdition(t *questionState, about byte, subject string) (found bool, err error) {
	var lines cursor
	// look goes through those of the sources whose hashes begin with some bytes.
	look := func(source []byte) {
		prefix := lookup(about, source)
		for next := prefix; !found && lines.seek(v, next, 2, 0) && bytes.HasPrefix(lines.Key(), prefix); {
			line := lines.Key()[:len(lines.Key())-seqLen]
			rest := line[2+len(assertion.Hash{}):]
			found = about == aboutEdition || rest[0] == aboutEdition && strings.HasPrefix(subject, string(bytes.TrimSuffix(rest[1:], zero)))
			next = upperBound(line)
		}
	}
	if t.inline {
		tags := make([]nameTag, 0, maxInlineClaims)
		for e := range t.inlineList.entries {
			tags = append(tags, e.source())
		}
		slices.SortFunc(tags, func(a, b nameTag) int { return bytes.Compare(a[:], b[:]) })
		for _, tag := range slices.Compact(tags) {
			look(tag[:])
		}
	} else {
		_, err = (&supportCounter{view: v, question: t.id}).sourcesWith(about, func(source assertion.Hash, _ []byte) error {
			look(source[:])
			if found {
				return errStop
			}
			return lines.err
		})
	}
	if found {
		return true, lines.close()
	}
	return false, cmp.Or(err, lines.err, lines.close())
}
