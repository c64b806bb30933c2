// Package continuity tells whether a state of the index continues an earlier one. Whatever is derived from
// the index and kept beside it must ask that, because the index may since have been restored from a
// backup, recovered as another cluster, or have lost its newest entries in a crash.
package continuity

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// View is one state of the index; package index documents the methods.
type View interface {
	Applied() cluster.Applied
	ClusterID() string
	Digest() assertion.Hash
	TermsAt(index uint64) (lowest, highest uint64, err error)
	Get(h assertion.Hash) (*assertion.Claim, error)
	MayHaveExpired(at assertion.Position) bool
	TreeSize() uint64
	LeafHashes(from, to uint64) ([]assertion.Hash, error)
}

// Mark describes a state. Every state continues the zero Mark. The search index stores a Mark as JSON
// that version 0.4 reads too, so the fields must keep their names.
type Mark struct {
	Cluster     string
	Seen        cluster.Applied
	StoreDigest assertion.Hash
	// Two histories may happen to have equal terms. Either of the following tells them apart.
	// Anchor is a recent claim, and LastLeaf is the last one of a tree with so many Leaves.
	Anchor   assertion.Hash
	AnchorAt assertion.Commit
	Leaves   uint64         `json:",omitzero"`
	LastLeaf assertion.Hash `json:",omitzero"`
}

// Note moves the Mark to a state.
func (m *Mark) Note(view View) {
	m.Cluster, m.Seen, m.StoreDigest = view.ClusterID(), view.Applied(), view.Digest()
}

// NoteClaim keeps the claim that was committed last.
func (m *Mark) NoteClaim(claim assertion.Hash, at assertion.Commit) {
	if at.Compare(m.AnchorAt.Position) > 0 {
		m.Anchor, m.AnchorAt = claim, at
	}
}

// NoteLeaf keeps the last leaf of a state's tree, for a caller that may not keep the hash of a claim.
func (m *Mark) NoteLeaf(view View) error {
	size := view.TreeSize()
	if size == 0 {
		m.Leaves, m.LastLeaf = 0, assertion.Hash{}
		return nil
	}
	last, err := view.LeafHashes(size-1, size)
	if err == nil {
		m.Leaves, m.LastLeaf = size, last[0]
	}
	return err
}

// AheadOf reports whether a state has yet to reach the Mark, and so may still turn out to continue it.
func (m *Mark) AheadOf(view View) bool {
	id := view.ClusterID()
	return view.Applied().Index < m.Seen.Index && (id == "" || id == m.Cluster)
}

// ContinuedBy reports whether a state is the marked one, or a later one of the same history.
func (m *Mark) ContinuedBy(view View) (bool, error) {
	switch applied := view.Applied(); {
	case m.Seen.Index == 0:
		return true, nil
	case m.Cluster != "" && m.Cluster != view.ClusterID(), applied.Index < m.Seen.Index:
		return false, nil
	}
	same, err := m.hasLeaf(view)
	if err != nil || !same {
		return false, err
	}
	if view.Applied().Index == m.Seen.Index {
		return view.Digest() == m.StoreDigest, nil
	}
	lowest, highest, err := view.TermsAt(m.Seen.Index)
	if err != nil || m.Seen.Term < lowest || m.Seen.Term > highest {
		return false, err
	}
	return m.hasAnchor(view)
}

func (m *Mark) hasLeaf(view View) (bool, error) {
	if m.Leaves == 0 {
		return true, nil
	}
	if view.TreeSize() < m.Leaves {
		return false, nil
	}
	last, err := view.LeafHashes(m.Leaves-1, m.Leaves)
	return err == nil && last[0] == m.LastLeaf, err
}

func (m *Mark) hasAnchor(view View) (bool, error) {
	if m.Anchor.IsZero() {
		return true, nil
	}
	claim, err := view.Get(m.Anchor)
	if errors.Is(err, cluster.ErrNotFound) {
		return errors.Is(err, cluster.ErrErased) || view.MayHaveExpired(m.AnchorAt.Position), nil
	}
	// An expired claim that is sent again is stored anew.
	return err == nil && (claim.Commit == m.AnchorAt || claim.Commit.Index > m.Seen.Index && view.MayHaveExpired(m.AnchorAt.Position)), err
}
