package servers

import (
	"context"
	"fmt"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/contention"
)

const (
	// meterPrefix begins the subject that a meter updates all the time, in the plans with expiry.
	meterPrefix = "meter/"
	meterEvery  = 700 * time.Millisecond
	// meterReadings is how many it makes at least.
	meterReadings = 20
	keptSeconds   = 10
)

// mayExpire reports whether expiry is set for a subject, in the plans that have it. The users' subjects are left
// out, because the users look for every claim that they have stored.
func mayExpire(subject string) bool {
	return strings.HasPrefix(subject, meterPrefix) || strings.HasPrefix(subject, contention.Prefix)
}

func (s *simulation) setExpiry(ctx context.Context) {
	request := v1.ExpiryRequest{Seconds: new(uint64(keptSeconds)), Subjects: []string{meterPrefix + "*", contention.Prefix + "*"}}
	s.eventually(patience, func() error {
		_, err := s.sdk(rootSecret, s.machines...).SetExpiry(ctx, request)
		return err
	})
}

// meter gives a subject each of its values five times, until over is closed. Its last write is acknowledged.
func (s *simulation) meter(ctx context.Context, over <-chan struct{}) {
	writer, err := s.sdk(rootSecret, s.machines...).Writer("meter", assertion.Observational, signingKey("meter"))
	must(err)

	for stored, ended := 0, false; !ended; time.Sleep(meterEvery) {
		select {
		case <-over:
			ended = stored >= meterReadings
		default:
		}

		s.lastReading = stored / 5
		if !s.eventually(10*patience, func() error {
			_, err := writer.Set(ctx, meterPrefix+"1", "level", s.lastReading)
			return err
		}) {
			return
		}
		stored++
	}
}

// checkExpiry waits until all that can expire has, and demands that this has left the meter's answer alone.
func (s *simulation) checkExpiry() {
	s.count("check: expiry")
	ended := uint64(time.Now().Unix())

	// The horizon has stood still while there was no leader, and catches up in as much time again.
	s.eventually(10*patience, func() error {
		report, err := getJSON[v1.ExpiryResponse](s.cluster, s.machines[0], "/v1/cluster/expiry")
		if err != nil {
			return err
		}
		if report.Horizon < ended || report.Expired == 0 || report.Old.Expiring > 0 || report.LagSeconds > 0 {
			return fmt.Errorf("expiry has not ended: %s", asJSON(report))
		}

		answer, err := getJSON[v1.AnswerResponse](s.cluster, s.machines[0], answerPath(meterPrefix+"1", "level"))
		if err == nil && answer.Value != assertion.Number(float64(s.lastReading)) {
			s.failf("the meter's last reading is %d, but the answer is %s", s.lastReading, asJSON(answer))
		}
		return err
	})
}
