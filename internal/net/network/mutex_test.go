package network

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestHoldersOfAMutexTakeTurnsWhileSimulatedTimePasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var m Mutex
		var holders sync.WaitGroup
		for range 5 {
			holders.Go(func() {
				m.Lock()
				defer m.Unlock()
				time.Sleep(time.Second)
			})
		}
		holders.Wait()
		if took := time.Since(began); took != 5*time.Second {
			t.Errorf("five holders of a second each took %v of simulated time", took)
		}
	})
}
