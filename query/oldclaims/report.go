package oldclaims

import (
	"encoding/base64"
	"encoding/json"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/expiry/decided"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// claimsPerPage is after how many claims a page ends with its question.
const claimsPerPage = 100_000

// Request asks for a page of the report.
type Request struct {
	// Preview, if not nil, is counted by instead of the cluster's setting.
	Preview *assertion.Expiry
	Cursor  string
	// Sample asks for a sample instead of the counts.
	Sample bool
}

// Report gives the state of expiry, and counts the old claims on a page of questions.
func Report(r query.Reader, request Request) (*v1.ExpiryResponse, error) {
	status, err := Status(r, struct{}{})
	if err != nil {
		return nil, err
	}
	response := &v1.ExpiryResponse{Expiry: *status}

	setting, state := request.Preview, r.View.Expiry()
	if setting == nil {
		setting = &assertion.Expiry{Seconds: state.Seconds, Prefixes: state.Prefixes, Horizon: state.Horizon}
	}
	if setting.Seconds == 0 {
		return response, nil
	}

	if request.Sample {
		passed, held, err := r.View.SampleExpiry(r.Step)
		response.Sample = &v1.ExpirySample{Passed: passed, Held: byReason(&held, status)}
		return response, err
	}

	c := counter{Reader: r, at: cursor{Horizon: setting.Horizon}, room: claimsPerPage}
	if err := c.at.read(request.Cursor); err != nil {
		return nil, err
	}
	if err := c.countBelow(setting.Prefixes); err != nil {
		return nil, err
	}

	response.Old = &v1.OldClaims{Horizon: c.at.Horizon, Expiring: c.expiring, Questions: c.questions, Held: byReason(&c.held, status)}
	if c.more {
		response.NextCursor, err = c.at.write()
	}
	return response, err
}

// Status gives the state of expiry at the reader's time.
func Status(r query.Reader, _ struct{}) (*v1.Expiry, error) {
	state := r.View.Expiry()
	status := &v1.Expiry{State: v1.ExpiryOff, Expired: state.Expired, ThinnedUntil: state.Logged.Time, Index: r.Index()}
	status.WideHolds = !state.IsNarrow(r.View.Format())
	if state.Seconds == 0 {
		return status, nil
	}

	status.State, status.Seconds, status.Horizon = v1.ExpiryRunning, state.Seconds, state.Horizon
	if state.Paused {
		status.State = v1.ExpiryPaused
	}
	for _, prefix := range state.Prefixes {
		status.Subjects = append(status.Subjects, prefix+"*")
	}

	var err error
	status.LagSeconds, err = r.View.ExpiryLag(r.At)
	return status, err
}

// cursor keeps the horizon, so that all pages count by the same one.
type cursor struct {
	Horizon uint64
	After   assertion.Question
}

func (c *cursor) read(text string) error {
	if text == "" {
		return nil
	}

	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(raw, c) != nil || c.After.Subject == "" {
		return cluster.ErrBadCursor
	}
	return nil
}

func (c *cursor) write() (string, error) {
	raw, err := json.Marshal(c)
	return base64.RawURLEncoding.EncodeToString(raw), err
}

type counter struct {
	query.Reader
	at   cursor
	room uint64
	more bool

	expiring, questions uint64
	held                expiry.Counts
}

// countBelow counts the questions below some sorted prefixes, or all, until the page is full.
func (c *counter) countBelow(prefixes []string) error {
	horizon, err := c.View.HorizonOf(c.at.Horizon)
	if err != nil {
		return err
	}
	if len(prefixes) == 0 {
		prefixes = []string{""}
	}

	for _, prefix := range prefixes {
		err := c.View.WalkQuestionsFrom(prefix, c.at.After, func(q assertion.Question) (bool, error) {
			c.more = c.room == 0
			if c.more {
				return false, nil
			}
			return true, c.count(q, horizon)
		})
		if err != nil || c.more {
			return err
		}
	}
	return nil
}

func (c *counter) count(q assertion.Question, horizon assertion.Horizon) error {
	agreements, err := decided.Agreements(c.View, q)
	if err != nil {
		return err
	}

	plan, err := c.View.PlanExpiry(q, horizon, agreements, c.Step)
	if err != nil {
		return err
	}

	c.expiring += plan.Expiring
	c.held.Add(&plan.Held)
	if plan.Expiring > 0 {
		c.questions++
	}

	c.at.After = q
	c.room -= min(c.room, max(plan.Expiring+plan.Held.Total()+plan.Young, 1))
	return nil
}

func byReason(counts *expiry.Counts, setting *v1.Expiry) []v1.HeldClaims {
	held := []v1.HeldClaims{}
	for number, claims := range counts {
		reason := expiry.Reason(number)
		if claims > 0 {
			held = append(held, v1.HeldClaims{Reason: reason.String(), Claims: claims, Detail: reason.Meaning(!setting.WideHolds)})
		}
	}
	return held
}
