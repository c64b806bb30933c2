package index

import (
	"github.com/stemedb/stemedb/assertion"
)

// Speakers returns, for each team, the edition whose signer speaks for a source. That is the latest one as in
// Editions, unless a revocation has voided the first. The source then stays with the signer of that one and
// its successors until an administrator takes it over, although anybody may record the next edition.
// The caller must not change them.
func (v *View) Speakers(source assertion.Hash, until uint64) (speakers assertion.Editions, err error) {
	if v.Keys() == nil || !v.HasEditions() {
		return v.Editions(source, until)
	}
	if held, ok := v.speakers[source]; ok && held.until == until {
		return held.editions, nil
	}
	latest, err := v.Editions(source, until)
	if err != nil {
		return nil, err
	}
	err = v.db.eachTeam(v.snapshot, source, func(team string) error {
		speaker, err := v.speakerAfterRevocation(source, team, until)
		for _, edition := range latest {
			if speaker == nil && edition.Entry.Team == team {
				speaker = edition
			}
		}
		if speaker != nil {
			speakers = append(speakers, speaker)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	sortNewestFirst(speakers)
	if v.speakers == nil || len(v.speakers) >= maxRememberedEditions {
		v.speakers = map[assertion.Hash]editionsUntil{}
	}
	v.speakers[source] = editionsUntil{speakers, until}
	return speakers, nil
}

// speakerAfterRevocation returns the edition that says whose a team's line is, if the first is void. It returns
// nil once it finds an edition in effect that has the right to the line, since writes protect the line from there on.
func (v *View) speakerAfterRevocation(source assertion.Hash, team string, until uint64) (speaker *recordedStep, err error) {
	keys := v.Keys()
	err = v.db.walkGroups(v.snapshot, teamEditionsPrefix(aboutEdition, source, team), seqLen, func(k, _ []byte) (bool, error) {
		found, err := v.db.entryAt(v.snapshot, seq(k[len(k)-seqLen:]))
		edition, ok := found.Entry.(*assertion.ImportStep)
		if err != nil || !ok || !v.knew(found.Commit) || edition.Timestamp > until {
			return false, err
		}
		hasRight := speaker == nil || found.Authority != "" || keys.Voice(edition.AgentID) == keys.Voice(speaker.Entry.AgentID)
		if undone, err := v.undone(edition.Hash()); err != nil || undone || !hasRight {
			return false, err
		}
		if !keys.Voids(edition, found.Commit.Position) {
			speaker = nil
			return false, errStop
		}
		speaker = &recordedStep{Entry: edition, Commit: found.Commit, Authority: found.Authority}
		return false, nil
	})
	return speaker, err
}
