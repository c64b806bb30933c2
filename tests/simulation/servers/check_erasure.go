package servers

import (
	"context"
	"errors"
	"testing/synctest"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
)

// erasedStem begins every name that users erase, and nothing else.
const erasedStem = "zyxquor"

// checkErasures searches the data directories as soon as the cluster says that its purge is done.
func (s *simulation) checkErasures(ctx context.Context) {
	for _, u := range s.users {
		s.eventually(patience, func() error { return u.finishErasures(ctx) })
	}

	var status v1.PurgeStatus
	purged := s.eventually(patience, func() (err error) {
		status, err = getJSON[v1.PurgeStatus](s.cluster, s.machines[0], "/v1/cluster/purge")
		if err != nil {
			return err
		}
		if !status.Done {
			return errors.New("the purge is not done: " + asJSON(status))
		}
		return nil
	})
	if !purged || status.Index == 0 {
		return
	}

	synctest.Wait() // no server writes until this goroutine lets time pass
	for _, m := range s.machines {
		s.count("check: purged data directories")
		if files := remnants.Find(s.t, m.dir, erasedStem); len(files) > 0 {
			s.failf("after the purge, %s holds an erased name in %v", m.Name(), files)
		}
	}
}
