package search

import (
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/strays"
)

func TestForeignFilesStayBesideTheIndex(t *testing.T) {
	for name, whileRunning := range map[string]bool{"before a start": false, "while it runs": true} {
		t.Run(name, func(t *testing.T) {
			secret := claim("Ann", "owns", "poodle zyxwquorv")
			s := newStore(t, secret, claim("Bob", "owns", "sedan"))
			var erased atomic.Uint64
			r := s.start(Config{PurgeIndex: erased.Load})
			r.saveAndStop()
			if whileRunning {
				r = s.start(r.config)
				r.mustFind(Query{Text: "sedan"}, "Bob/owns")
			}
			foreign := strays.Plant(t, r.config.Dir)
			for _, owner := range []string{"Cy", "Di"} {
				if !whileRunning {
					r = s.start(r.config)
				}
				s.write(claim(owner, "owns", "boat"+owner))
				r.mustFind(Query{Text: "boat" + owner}, owner+"/owns")
				r.saveAndStop()
				whileRunning = false
				if r.rebuilds.Load()+r.failures.Load() > 0 {
					t.Error("the index was not resumed")
				}
			}

			r = s.start(r.config)
			erased.Store(s.applied.Load() + 1)
			s.write(&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{secret.ContentHash()}})
			check(t, r.AwaitPurged(t.Context()))
			r.mustFind(Query{Text: "sedan"}, "Bob/owns")
			r.saveAndStop()
			foreign.Remove(t)
			if files := remnants.Find(t, filepath.Dir(r.config.Dir), "zyxwquorv"); files != nil {
				t.Errorf("the value is still in %v", files)
			}
		})
	}
}
