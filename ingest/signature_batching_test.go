package ingest

import (
	"crypto/ed25519"
	"testing"
	"testing/synctest"

	"github.com/stemedb/stemedb/assertion"
)

func TestRequestsInASharedBatchGetTheirOwnVerdicts(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	forged := func(request, line int) bool { return (request+line)%4 == 0 }
	synctest.Test(t, func(t *testing.T) {
		batches := 0
		v := verifier{check: func(claims []*assertion.Assertion) []error {
			batches++
			return assertion.VerifyBatch(claims, assertion.VerifyOptions{})
		}}
		v.requests.Store(2)
		open, _, _ := v.join(nil)
		for request := range 10 {
			claims := make([]*assertion.Assertion, request)
			for line := range claims {
				claims[line] = &assertion.Assertion{Subject: "kettle", Predicate: "litres", Object: assertion.Number(float64(line))}
				claims[line].Sign(key, 1)
				if forged(request, line) {
					claims[line].Subject = "pot"
				}
			}
			go func() {
				verdicts := v.verify(claims...)
				for line := range max(len(claims), len(verdicts)) {
					if (verdicts[line] != nil) != forged(request, line) {
						t.Errorf("request %d, line %d: %v", request, line, verdicts[line])
					}
				}
			}()
		}
		synctest.Wait()
		v.finish(open)
		synctest.Wait()
		if batches != 1 {
			t.Errorf("%d batches, want one", batches)
		}
		if _, _, first := v.join(make([]*assertion.Assertion, 1)); !first {
			t.Error("a request has joined a batch that was verified")
		}
		v.join(make([]*assertion.Assertion, maxSharedClaims-1))
		if _, _, first := v.join(make([]*assertion.Assertion, 1)); !first {
			t.Error("a request has joined a full batch")
		}
	})
}
