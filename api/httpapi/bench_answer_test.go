package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// updatedDevices is a Server on which one source has given each device 40 texts of 256 bytes in turn.
func updatedDevices(t testing.TB, devices int, options ...func(*httpapi.Config)) *fixture {
	t.Helper()
	f := measured(t, options...)
	signatures := []assertion.Signature{{AgentID: claimtest.Agent("owner"), Timestamp: now, Version: 2}} // the index verifies none

	const updates = 40
	for n := range uint64(updates) {
		var entries []assertion.Entry
		for device := range devices {
			status := fmt.Sprintf("Report %04d of device %04d. %s", n, device, strings.Repeat("All is well.", 19))
			entries = append(entries, &assertion.Assertion{Subject: fmt.Sprint("device-", device), Predicate: "status", Object: assertion.Text(status),
				Confidence: 1, SourceClass: assertion.Observational, SourceHash: teamSource("", "monitor"), SourceMetadata: []byte(`{"source":"monitor"}`),
				Timestamp: now - updates + n, Signatures: signatures})
		}
		f.record(entries...)
	}
	return f
}

func deviceAnswer(device int, previously bool) string {
	return fmt.Sprintf("/v1/answer?subject=device-%d&predicate=status&previously=%t", device, previously)
}

func BenchmarkAnswer(b *testing.B) {
	const devices = 500
	f := updatedDevices(b, devices, keepNoAnswers)
	for _, previously := range []bool{true, false} {
		var sends []func()
		for device := range devices {
			sends = append(sends, repeated(b, f, http.MethodGet, deviceAnswer(device, previously), "", nil, http.StatusOK))
		}

		b.Run(fmt.Sprint("previously=", previously), func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				sends[i*7919%devices]()
			}
		})
	}
}
