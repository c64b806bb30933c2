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

// actionImport is the action of such an event, whose topic is assertion.ActExport.
const actionImport = "import"

func selectionOf(header export.Header) export.Selection {
	if header.Selection == nil {
		return export.Selection{}
	}
	return *header.Selection
}

// recordedIndex returns the highest log index of the imported files that had all which a file selects of its database.
// It returns 0 if there is none, or if the API key may not read the audit log.
func recordedIndex(ctx context.Context, to Cluster, header export.Header) (highest uint64, _ error) {
	if header.ClusterID == "" {
		return 0, nil
	}

	selection := selectionOf(header)
	q := client.ActsQuery{By: header.ClusterID, Kind: assertion.ActExport, Limit: v1.MaxLimit}
	for {
		page, err := to.Acts(ctx, q)
		if _, forbidden := asForbidden(err); forbidden {
			return 0, nil
		}
		if err != nil {
			return 0, fmt.Errorf("look for the last import from the export's database: %w", err)
		}

		for _, act := range page.Acts {
			index, err := strconv.ParseUint(act.Target, 10, 64)
			if err == nil && act.Action == actionImport && hasSelected(&act.AuditEvent, selection) {
				highest = max(highest, index)
			}
		}
		if page.NextCursor == "" {
			return highest, nil
		}
		q.Cursor = page.NextCursor
	}
}

// hasSelected reports whether the file of an audit event had all the questions of a selection.
func hasSelected(act *assertion.AuditEvent, selection export.Selection) bool {
	prefix, isPrefix := strings.CutSuffix(act.Subject, "*")
	hasSubject := act.Subject == "" || act.Subject == selection.Subject || isPrefix && strings.HasPrefix(selection.Subject, prefix)
	return hasSubject && (act.Predicate == "" || act.Predicate == selection.Predicate)
}

// recordIndex notes that the cluster has the file's database up to the file's log index, if the API key may do that.
// Refused records do not hold it back, since the erasures have all been applied.
func (r *run) recordIndex(ctx context.Context) error {
	if !r.catchUp.advances || r.header.ClusterID == "" {
		return nil
	}

	selection := selectionOf(r.header)
	act := &assertion.AuditEvent{
		ID: strings.ToLower(rand.Text()), At: uint64(time.Now().Unix()), By: assertion.Actor{Type: assertion.ActorNode, ID: r.header.ClusterID},
		Topic: assertion.ActExport, Action: actionImport, Subject: selection.Subject, Predicate: selection.Predicate,
		Target: strconv.FormatUint(r.header.Index, 10), Detail: "an export of that database, up to this log index",
	}
	act.Fit()
	encoded, err := encodeForRestore(act, assertion.Admission{Authority: importing})
	if err != nil {
		return err
	}

	answer, err := r.to.Restore(ctx, [][]byte{encoded})
	if _, forbidden := asForbidden(err); forbidden {
		return nil
	}
	if err := refusalIn(answer, err); err != nil {
		return fmt.Errorf("record the log index of the export: %w", err)
	}
	return nil
}
