package client

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// restored returns a client that has followed the cluster "old" to position 21, and a node of
// the cluster "new". It counts the backups that the node starts.
func restored(t *testing.T) (*Client, *atomic.Int32) {
	t.Helper()
	backups := new(atomic.Int32)
	node, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("after") == "20" {
			w.Header().Set(v1.HeaderCluster, "old")
			w.Header().Set(v1.HeaderIndex, "30")
			fmt.Fprint(w, `{"next":"21","cluster_id":"old"}`)
			return
		}
		w.Header().Set(v1.HeaderCluster, "new")
		if r.Header.Get(v1.HeaderCluster) == "old" {
			w.WriteHeader(http.StatusConflict)
			fmt.Fprint(w, `{"code":"history_mismatch","status":409}`)
			return
		}
		w.Header().Set(v1.HeaderIndex, "22")
		if r.URL.Path == backupPath {
			backups.Add(1)
			return
		}
		w.Header().Set(v1.HeaderConsistency, "linearizable")
		fmt.Fprint(w, `{"events":[{"position":"22.0","kind":"vote"}],"next":"22.0","cluster_id":"new"}`)
	})
	c := newClient(t, []string{node.URL}, ReadYourWrites())
	if _, err := c.Feed(t.Context(), "20", 0, Consistency{}); err != nil {
		t.Fatal(err)
	}
	return c, backups
}

func TestBackupCarriesOnAfterARestore(t *testing.T) {
	c, backups := restored(t)
	b, err := c.Backup(t.Context(), BackupOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if b.Index != 22 || backups.Load() != 1 {
		t.Errorf("the backup is of index %d, and %d were started", b.Index, backups.Load())
	}
}
