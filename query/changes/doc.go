// Package changes tells what has changed: the feed of events, the diff between two times, the events
// and answers of a watch, the list of erasures, and what an administrator's succession or revocation
// of a signing key would change.
//
// A watch goes by the values of an answer and not by their text (query.SameValues). A diff also lists every cell
// that differs in the resolved table, so that applying it to the earlier table gives the later one (diff_cell.go).
// That includes the cells whose periods have begun or ended, without any write (diff_periods.go).
// Diff takes the Engine and not a Reader, because it may need two views. The invariants of package
// query apply.
//
// The timeline of an answer (steps.go) stores nothing either. Package history replays the question for it.
//
// A watch of all events lets its client keep a copy (watch_all.go). Each event names the questions to read again. If
// they are unknown or too many it names none, and the client reads all of its selection. A quarantined transition
// changes its parent, so diffs and watches follow it, but no client gets its content (mayRead).
//
// A Dispatcher reads the feed once for the watches that have caught up (dispatch.go has a timeline). It finds the watches
// that an event may concern by the event's questions under all their names (dispatch_audience.go), so it holds no names
// that an alias could outdate. It may wake too many watches, but never too few, because each still selects its
// events by itself. It hands over positions and not records, so a slow watch holds little memory, and nothing that
// has been erased meanwhile. A watch that is behind the Dispatcher, or leaves a page of positions unread, reads the
// feed by itself until it has caught up.
//
// A page of the diff of an import reads only as much of the import as it needs to fill (diff_list.go). The next
// page goes on from there if a ListCache still has the list, and otherwise reads its chunk again up to the cursor.
//
// Edge cases:
//   - Diffs and watches ignore a mere change of order, and a claim that its signer updated does not count as removed.
//   - A diff that would end inside a finished import ends with that import.
//   - An approved claim has its original position in the feed. Readers that have passed it get the event of the review.
//   - A watch of one subject has the claims under its aliases too, unless it switches aliases off.
package changes
