package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
)

// ErrDoubtfulErasures means that a restore has found erasures of which only the operator knows whether they apply.
var ErrDoubtfulErasures = errors.New("later erasures are in doubt")

// erasureSearch collects the lists of erasures in backups and data directories. Clusters may share a store of backups,
// and a copy for staging erases what production must keep, so it keeps the clusters apart.
type erasureSearch struct {
	// clusters are in the order in which they were met.
	clusters []*clusterErasures
	// sound are the backups whose lists were read, each store's in the order of backup.List.
	sound []backup.Found
	// unreadable are the lists that were not. One that is not in a backup has only Path and Err.
	unreadable []backup.Found
}

// clusterErasures are the erasures of one cluster, and the newest place that has added to them.
type clusterErasures struct {
	id, path string
	erasures Erasures
}

func (s *erasureSearch) add(clusterID, path string, listed Erasures) {
	i := slices.IndexFunc(s.clusters, func(c *clusterErasures) bool { return c.id == clusterID })
	if i < 0 {
		i = len(s.clusters)
		s.clusters = append(s.clusters, &clusterErasures{id: clusterID})
	}

	c := s.clusters[i]
	if added := listed.without(c.erasures); len(added) > 0 {
		c.erasures, c.path = append(c.erasures, added...), path
	}
}

// readBackups reads the lists of some backups.
func (s *erasureSearch) readBackups(all []backup.Found) {
	for _, f := range all {
		var listed Erasures
		f = f.ForErasures()
		if f.Err == nil {
			listed, f.Err = erasuresIn(f)
		}
		if f.Err != nil {
			s.unreadable = append(s.unreadable, f)
			continue
		}

		s.sound = append(s.sound, f)
		s.add(f.Metadata.ClusterID, f.Path, listed)
	}
}

// readNode reads the list of a node's data, if it has one. A node whose cluster is not known counts as a cluster
// with the name of its folder.
func (s *erasureSearch) readNode(n formerNode) {
	folder := n.folderWith(erasuresFile)
	if folder == "" {
		return
	}

	saved, err := savedErasures(folder)
	if err != nil {
		s.unreadable = append(s.unreadable, backup.Found{Path: folder, Err: err})
		return
	}
	s.add(cmp.Or(n.clusterID(), folderName(folder)), folder, saved)
}

// readLocation reads a data directory or a store of backups that the operator has named, and returns the ids of the
// clusters in it. A location without any erasure is an error.
func (s *erasureSearch) readLocation(ctx context.Context, location string, keys backup.Keys) (ids []string, _ error) {
	if location == "" {
		return nil, errors.New("--erasures-from is empty: name a node's data directory, or a folder or bucket of backups")
	}
	store, err := backup.OpenStore(location, keys)
	if err != nil {
		return nil, err
	}
	all, err := backup.List(ctx, store)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", location, err)
	}

	var there erasureSearch
	there.readNode(formerNode{location})
	there.readBackups(all)
	if len(there.all())+len(there.unreadable) == 0 {
		return nil, fmt.Errorf("%s lists no erasure: name a node's data directory, or a folder or bucket with a backup from after the erasure", location)
	}

	s.sound = append(s.sound, there.sound...)
	s.unreadable = append(s.unreadable, there.unreadable...)
	for _, c := range there.clusters {
		s.add(c.id, c.path, c.erasures)
		ids = append(ids, c.id)
	}
	return ids, nil
}

// all returns the erasures of all clusters, each once.
func (s *erasureSearch) all() (all Erasures) {
	for _, c := range s.clusters {
		all = append(all, c.erasures...)
	}
	return all.without(nil)
}

// covers reports whether the erasures of an unreadable list are known all the same: from the sound backups of its
// cluster, or because the log up to one of the skipped ranges was restored. own is the cluster that is restored.
func (s *erasureSearch) covers(f backup.Found, own string, skipped cluster.SkippedRanges) bool {
	m := f.Metadata
	if m == nil { // only its name says how old it is, and nothing whose it is
		return f.Name != "" && slices.ContainsFunc(s.sound, func(newer backup.Found) bool {
			return newer.Metadata.ClusterID == own && newer.Metadata.Kind == backup.Full && newer.Name > f.Name
		})
	}

	known := listedAfter(m)
	for _, lost := range skipped {
		if lost.ClusterID == m.ClusterID {
			known = max(known, lost.Last)
		}
	}
	for _, sound := range s.sound {
		other := sound.Metadata
		if other.ErasureList != nil && m.ErasureList != nil && *other.ErasureList == *m.ErasureList {
			return true
		}
		if other.ClusterID == m.ClusterID && !other.Contradicts(m) && listedAfter(other) <= known {
			known = max(known, other.Index)
		}
	}
	return known >= m.Index
}

// listedAfter is the log index after which a backup lists all erasures.
func listedAfter(m *backup.Metadata) uint64 { return max(m.FirstIndex, 1) - 1 }

// FindErasures reads the erasures in data directories and stores of backups, of whatever cluster. A location
// without any is an error, and so is a list that cannot be read, unless a sound backup covers it.
func FindErasures(ctx context.Context, locations []string, keys backup.Keys) (Erasures, error) {
	var s erasureSearch
	for _, location := range locations {
		if _, err := s.readLocation(ctx, location, keys); err != nil {
			return nil, err
		}
	}

	for _, f := range s.unreadable {
		if !s.covers(f, "", nil) {
			return nil, fmt.Errorf("%s: %w", f.Path, f.Err)
		}
	}
	return s.all(), nil
}

// searchErasures reads the lists of the backups beside the restored one, of the node's former data, and of the
// locations that the request names. It returns the clusters whose erasures apply.
func (r *RestoreRequest) searchErasures(ctx context.Context, b *backups, former []formerNode) (s *erasureSearch, accepted []string, _ error) {
	s = new(erasureSearch)
	s.readBackups(b.beside)
	if b.listErr != nil {
		s.unreadable = append(s.unreadable, backup.Found{Path: b.folder(), Err: b.listErr})
	}
	for _, n := range former {
		s.readNode(n)
	}

	accepted = append([]string{b.clusterID()}, r.AcceptErasures...)
	for _, location := range r.ErasuresFrom {
		ids, err := s.readLocation(ctx, location, r.Keys)
		if err != nil {
			return nil, nil, err
		}
		if len(ids) == 1 { // naming a folder that several clusters share does not say which one is meant
			accepted = append(accepted, ids[0])
		}
	}
	return s, accepted, context.Cause(ctx)
}

// applyErasures erases from a restored state what the accepted clusters have erased later. It returns the number of
// erasures that were new, and of the claims that they had not listed.
//
// Errors: ErrDoubtfulErasures.
func (r *RestoreRequest) applyErasures(ctx context.Context, state *fsm.FSM, b *backups, former []formerNode) (erasures, expired int, _ error) {
	s, accepted, err := r.searchErasures(ctx, b, former)
	if err != nil {
		return 0, 0, err
	}

	var wanted Erasures
	var others []*clusterErasures
	for _, c := range s.clusters {
		if slices.Contains(accepted, c.id) {
			wanted = append(wanted, c.erasures...)
		} else if !r.skips(c.id) {
			others = append(others, c)
		}
	}

	missing, err := wanted.missingIn(state)
	if err != nil {
		return 0, 0, err
	}
	expired, err = missing.applyWithExpired(ctx, state)
	if err != nil {
		return 0, 0, err
	}

	doubts := r.unreadableLists(s, b.clusterID(), state.SkippedRanges())
	for _, c := range others {
		removed, err := c.erasures.wouldRemove(ctx, state)
		if err != nil {
			return 0, 0, fmt.Errorf("look at the erasures in %s: %w", c.path, err)
		}
		if removed > 0 {
			doubts = append(doubts, fmt.Sprintf("another cluster has erased %d of this backup's records, as %s lists: give --accept-erasures %s if that is "+
				"production before or after a restore; --skip-erasures %[3]s,%[4]s if both it and the cluster that you are restoring are copies for staging, "+
				"which stays valid for later restores; or --skip-erasures %[3]s if it is any other copy or database", removed, c.path, c.id, stagingChoice))
		}
	}
	if len(doubts) > 0 {
		return 0, 0, fmt.Errorf("%w, so nothing was restored:\n  %s", ErrDoubtfulErasures, strings.Join(doubts, "\n  "))
	}

	ids := map[string]bool{}
	for _, e := range missing {
		ids[e.ID] = true
	}
	return len(ids), expired, context.Cause(ctx)
}

// unreadableLists says, for each list that may hide an erasure and that the request does not skip, how to go on.
func (r *RestoreRequest) unreadableLists(s *erasureSearch, own string, skipped cluster.SkippedRanges) []string {
	lines := map[string]string{} // one for all backups of another cluster
	for _, f := range s.unreadable {
		name := folderName(f.Path)
		if f.Metadata != nil && f.Metadata.ClusterID != own {
			name = f.Metadata.ClusterID
		}
		if r.skips(name) || s.covers(f, own, skipped) {
			continue
		}

		lines[name] = fmt.Sprintf("the erasures in %s cannot be read (%v): correct that, or give --skip-erasures %s and repeat them afterwards", f.Path, f.Err, name)
	}
	return slices.Sorted(maps.Values(lines))
}

// wouldRemove counts the records of a state that the erasures would remove or blank.
func (all Erasures) wouldRemove(ctx context.Context, state *fsm.FSM) (int, error) {
	missing, err := all.missingIn(state)
	if err != nil {
		return 0, err
	}
	expired, err := missing.findExpired(ctx, state)
	if err != nil {
		return 0, err
	}

	claims := slices.Clone(expired.Claims)
	var redactions []assertion.Redaction
	for _, e := range missing {
		claims = append(claims, e.Claims...)
		redactions = append(redactions, e.Redactions...)
	}
	return inView(state, func(v *index.View) (int, error) { return v.CountHeld(claims, redactions) })
}
