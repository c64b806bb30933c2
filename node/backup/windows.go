package backup

import "slices"

// Window is a span of time, to every second of which a cluster can be restored.
type Window struct {
	// From and To are commit times in Unix seconds, and both belong to the window.
	From, To uint64
	// Last is the backup with which it ends. A restore to a time in the window names this one.
	Last Found
}

// Windows returns the times to which the result of List can be restored, judging by the manifests. They are
// grouped by cluster, oldest first. Between two windows of a cluster, a part of its log is in no backup.
func Windows(all []Found) (windows []Window) {
	usable := slices.DeleteFunc(slices.Clone(all), func(f Found) bool { return f.Metadata == nil })
	for _, id := range clusterIDs(usable) {
		windows = append(windows, windowsOf(usable, id)...)
	}
	return windows
}

func windowsOf(all []Found, clusterID string) (windows []Window) {
	for _, base := range all {
		// Of a log that begins with entry 1, the manifest dates only the end.
		standsAlone := base.is(Full, clusterID) || base.is(Log, clusterID) && base.Metadata.FirstIndex == 1
		if !standsAlone || len(windows) > 0 && windows[len(windows)-1].reaches(base.Metadata) {
			continue
		}

		last := base
		for next := &base; next != nil; next = successor(all, next.Metadata) {
			last = *next
		}
		windows = append(windows, Window{From: base.Metadata.CommittedAt, To: last.Metadata.CommittedAt, Last: last})
	}
	return windows
}

// reaches reports whether a window goes at least as far as a backup, and in the same history.
func (w Window) reaches(m *Metadata) bool {
	return m.Compare(w.Last.Metadata) <= 0 && !m.Contradicts(w.Last.Metadata)
}
