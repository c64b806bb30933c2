package changes

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

// Erasures lists who erased how much, when and why, oldest first.
func Erasures(r query.Reader, _ struct{}) (*v1.ErasuresResponse, error) {
	parts, err := r.View.Erasures()
	return &v1.ErasuresResponse{Erasures: SumErasures(parts), Index: r.Index()}, err
}

// SumErasures adds up the parts of each erasure.
func SumErasures(parts []assertion.Recorded[*assertion.Erasure]) []v1.Erasure {
	erasures := []v1.Erasure{}
	indexes := map[string]int{}
	for _, part := range parts {
		if part.Entry.Copied() || len(part.Entry.Lifts) > 0 {
			continue
		}
		id := part.Entry.ID
		if _, listed := indexes[id]; !listed {
			indexes[id] = len(erasures)
			erasures = append(erasures, v1.Erasure{ID: id, Reason: part.Entry.Reason, By: part.Authority})
		}
		e := &erasures[indexes[id]]
		e.Claims += len(erasedClaims(part.Entry))
		e.Entries += len(part.Entry.Redactions)
		e.Commit = v1.FromCommit(part.Commit)
	}
	return erasures
}

// erasedClaims leaves out the traces of messages, which an erasure bars although they are no claims.
func erasedClaims(e *assertion.Erasure) []assertion.Hash {
	return slices.DeleteFunc(slices.Clone(e.Claims), chat.IsTrace)
}

// erasureEvent leaves out the reason and the hashes of names, which are for administrators. Of the claims that
// stay, a team is told only its own, because a hash confirms a guessed value.
func erasureEvent(r query.Reader, e *assertion.Erasure) (*v1.ErasureEvent, error) {
	event := &v1.ErasureEvent{ID: e.ID, Claims: erasedClaims(e)}
	if e.Expired != nil {
		event.ExpiredUntil = e.Expired.Until
	}
	for _, r := range e.Redactions {
		event.Positions = append(event.Positions, v1.FormatPosition(r.Position))
	}

	for _, hash := range e.Beside {
		own, err := r.Inside.HasClaim(hash)
		if err != nil && !errors.Is(err, cluster.ErrErased) {
			return nil, err
		}
		if own {
			event.Beside = append(event.Beside, hash)
		}
	}
	return event, nil
}
