package index

import (
	"bytes"
	"encoding/base64"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
)

const (
	// laterRecordsChecked is how many records after its time a view looks at to learn that none of them hides a claim.
	laterRecordsChecked = 1000
	// keysPerDecoded is how many keys can be passed over in the time that it takes to read and decode a claim.
	keysPerDecoded = 10
)

// WalkTimed visits claims that have a period, in no order: at least those that are visible in the view, and with hidden
// all that it knows. It does the work of passing over limit keys, and returns the cursor to continue with, which is empty
// at the start and at the end. A later view may visit a claim again.
//
// The support lists such claims while they are visible, so the cost mostly follows their number. To find hidden ones, it
// has to look into the stored form of every claim.
func (v *View) WalkTimed(hidden bool, cursor string, limit int, visit func(*assertion.Claim) error) (next string, err error) {
	listed, all := supportKey(supportQualified), []byte{spaceClaim}
	from, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || cursor != "" && !bytes.HasPrefix(from, listed) && !bytes.HasPrefix(from, all) {
		return "", cluster.ErrBadCursor
	}

	hiddenSince, err := v.mayShowHidden()
	if err != nil {
		return "", err
	}

	inAll, prefix := hidden || hiddenSince || bytes.HasPrefix(from, all), listed
	if inAll {
		prefix = all
	}
	if !bytes.HasPrefix(from, prefix) {
		from = prefix
	}

	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: upperBound(prefix)})
	if err != nil {
		return "", v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(it.Close())) }()

	for it.First(); it.Valid(); it.Next() {
		if limit <= 0 {
			return base64.RawURLEncoding.EncodeToString(it.Key()), nil
		}

		limit--
		if inAll && !assertion.MayHavePeriod(it.Value()) {
			continue
		}

		limit -= keysPerDecoded
		c, err := v.timedClaim(it.Key())
		if err != nil {
			return "", err
		}
		if c == nil {
			continue
		}

		if err := visit(c); err != nil {
			return "", err
		}
	}
	return "", nil
}

// timedClaim returns the claim of a key that WalkTimed reads, or nil unless it has a period and the view knows it.
func (v *View) timedClaim(k []byte) (*assertion.Claim, error) {
	var s seq
	if k[0] == spaceClaim && len(k) == 1+seqLen {
		s = seq(k[1:])
	} else {
		o, err := orderAtEnd(k)
		if err != nil {
			return nil, v.db.checkCorruption(err)
		}
		s = o.seq()
	}

	known, err := v.knewClaim(s)
	if err != nil || !known {
		return nil, err
	}

	stored, err := v.stored(s)
	if err != nil || !stored.claim.Qualifiers().Timed() {
		return nil, err
	}
	return v.asKnown(stored)
}

// mayShowHidden reports whether the view may show a claim that the support does not count.
func (v *View) mayShowHidden() (bool, error) {
	if v.recounting() || v.known == nil {
		return v.recounting(), nil
	}
	if v.end != 0 || v.hiddenFrom != 0 { // its end is no time
		return true, nil
	}

	present := &View{db: v.db, snapshot: v.snapshot, head: v.head}
	end, err := present.PositionBefore(*v.known + 1)
	if err != nil {
		return false, err
	}

	later, more, err := present.events(end, laterRecordsChecked, true, effects.Answers.Kinds())
	if err != nil {
		return false, err
	}

	for i := range later {
		if c := later[i].Claim; c == nil || c.Transition() {
			return true, nil
		}
	}
	return more, nil
}
