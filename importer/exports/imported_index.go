package exports

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// A finished import leaves an audit event in the name of the file's database, with the file's log index as its target
// and its selection as subject and predicate. So backups keep that record together with the data, exports do not pass
// it on, and an erasure takes a name out of it.

// The actions of such an event, whose topic is assertion.ActExport. A refresh is the import of a whole export by
// subject or predicate after an earlier file. It has brought no erasures, so a file of changes must not begin there.
const (
	actionImport  = "import"
	actionRefresh = "refresh"
)

// digestLabel comes before the digest of the claims at the end of the event's detail, if there is one (selection.go).
const digestLabel = "; the digest of its claims is "

func selectionOf(header export.Header) export.Selection {
	if header.Selection == nil {
		return export.Selection{}
	}
	return *header.Selection
}

// lastImport is what a cluster has recorded of the files that had all which a file selects of its database.
type lastImport struct {
	// index is the log index up to which they have brought all erasures, or 0 if there was none.
	index uint64
	// digest is that of the newest whole export with the very same selection, and digestIndex its log index, or 0.
	digest      string
	digestIndex uint64
}

// lastImportOf reads the audit log. If the API key may not do that, it fails for a file that the cluster is to follow.
func lastImportOf(ctx context.Context, to Cluster, file *contents) (last lastImport, _ error) {
	if file.header.ClusterID == "" {
		return last, nil
	}

	q := client.ActsQuery{By: file.header.ClusterID, Kind: assertion.ActExport, Limit: v1.MaxLimit}
	for more := true; more; more = q.Cursor != "" {
		page, err := to.Acts(ctx, q)
		if _, forbidden := asForbidden(err); forbidden {
			return last, file.needsRecord()
		}
		if err != nil {
			return last, fmt.Errorf("look for the last import from the export's database: %w", err)
		}

		for i := range page.Acts {
			last.note(&page.Acts[i].AuditEvent, selectionOf(file.header))
		}
		q.Cursor = page.NextCursor
	}
	return last, nil
}

func (l *lastImport) note(act *assertion.AuditEvent, selection export.Selection) {
	index, err := strconv.ParseUint(act.Target, 10, 64)
	if err != nil || !hasSelected(act, selection) {
		return
	}

	if act.Action == actionImport {
		l.index = max(l.index, index)
	}

	_, digest, hasDigest := strings.Cut(act.Detail, digestLabel)
	if hasDigest && act.Subject == selection.Subject && act.Predicate == selection.Predicate && index > l.digestIndex {
		l.digest, l.digestIndex = digest, index
	}
}

// needsRecord is for an API key that may not read or write the record of imports. It fails if a copy is being updated.
func (c *contents) needsRecord() error {
	if !c.followsFile() || c.own {
		return nil
	}
	return fmt.Errorf("%w: only an admin API key can check and record that a file continues the last import from its database; "+
		"use one, or add --keep-erased if this cluster is no copy", ErrMissesErasures)
}

// hasSelected reports whether the file of an audit event had all the questions of a selection.
func hasSelected(act *assertion.AuditEvent, selection export.Selection) bool {
	prefix, isPrefix := strings.CutSuffix(act.Subject, "*")
	hasSubject := act.Subject == "" || act.Subject == selection.Subject || isPrefix && strings.HasPrefix(selection.Subject, prefix)
	return hasSubject && (act.Predicate == "" || act.Predicate == selection.Predicate)
}

// recordIndex notes that the cluster has the file's database up to the file's log index.
// Refused records do not hold it back, since the erasures have all been applied.
func (r *run) recordIndex(ctx context.Context) error {
	if !r.catchUp.advances && r.catchUp.digest == "" || r.header.ClusterID == "" {
		return nil
	}

	selection := selectionOf(r.header)
	act := &assertion.AuditEvent{
		ID: strings.ToLower(rand.Text()), At: uint64(time.Now().Unix()), By: assertion.Actor{Type: assertion.ActorNode, ID: r.header.ClusterID},
		Topic: assertion.ActExport, Action: actionImport, Subject: selection.Subject, Predicate: selection.Predicate,
		Target: strconv.FormatUint(r.header.Index, 10), Detail: "an export of that database, up to this log index",
	}
	if !r.catchUp.advances {
		act.Action = actionRefresh
	}
	if r.catchUp.digest != "" {
		act.Detail += digestLabel + r.catchUp.digest
	}
	act.Fit()

	encoded, err := encodeForRestore(act, assertion.Admission{Authority: importing})
	if err != nil {
		return err
	}

	answer, err := r.to.Restore(ctx, [][]byte{encoded})
	if _, forbidden := asForbidden(err); forbidden {
		if r.options.Warned != nil {
			r.options.Warned("only an admin API key can record this import, so nothing will notice if the next file from its database misses an erasure")
		}
		return r.needsRecord()
	}
	if err := refusalIn(answer, err); err != nil {
		return fmt.Errorf("record the log index of the export: %w", err)
	}
	return nil
}
