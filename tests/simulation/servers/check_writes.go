package servers

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// expect takes the outcome of a write that gives one of the user's own subjects an answer, and reads it back
// from any node. A write that has failed may have taken effect too.
func (u *user) expect(subject, answer string, outcome error) {
	u.notef("%s: has written %q to %s, with the error %v", u.name, answer, subject, outcome)
	switch {
	case outcome == nil:
		u.answers[subject] = []string{answer}
	case u.answers[subject] == nil:
		u.answers[subject] = []string{noAnswer, answer}
	default:
		u.answers[subject] = append(u.answers[subject], answer)
	}

	if err := u.checkAnswer(subject); err != nil {
		u.notef("%s: cannot read it back: %v", u.name, err)
	}
}

// checkAnswer fails the seed if a default read is wrong, and returns an error if there was no answer to judge.
func (u *user) checkAnswer(subject string) error {
	m := u.anyMachine()
	answer, err := getJSON[v1.AnswerResponse](u.cluster, m, answerPath(subject, ownPredicate))
	if err != nil {
		return err
	}

	var values []string
	for _, shown := range answer.Shown {
		text, _ := shown.Value.Text()
		values = append(values, text)
	}
	slices.Sort(values)

	u.count("check: known answers")
	if got := strings.Join(values, ","); !slices.Contains(u.answers[subject], got) {
		u.failf("%s answers %q for %s, and not one of %q\n%s", m.Name(), got, subject, u.answers[subject], asJSON(answer))
	}
	return nil
}

func answerPath(subject, predicate string) string {
	return "/v1/answer?subject=" + subject + "&predicate=" + predicate
}

// checkWrites looks for everything that was acknowledged to a user.
func (u *user) checkWrites() {
	u.checkStored(u.anyMachine(), u.stored)
	for subject := range u.answers {
		u.eventually(settlingTime, func() error { return u.checkAnswer(subject) })
	}
	for secret, status := range u.apiKeys {
		u.count("check: API keys")
		u.eventually(settlingTime, func() error { return u.checkAPIKey(secret, status) })
	}
}

func (u *user) checkAPIKey(secret string, want int) error {
	for _, m := range u.machines {
		status, body, err := u.request(m, secret, "/v1/query?limit=1&subject="+u.gate())
		if err != nil {
			return err
		}
		if status != want {
			return fmt.Errorf("%s answers the API key %s with %d, and not %d: %s", m.Name(), secret, status, want, body)
		}
	}
	return nil
}

// checkStored demands that a node has each claim, or says that it was erased.
func (c *cluster) checkStored(m *machine, claims []assertion.Hash) {
	for _, hash := range claims {
		c.count("check: acknowledged claims")
		c.eventually(settlingTime, func() error {
			status, body, err := c.request(m, rootSecret, "/v1/assertions/"+hash.String())
			if err != nil {
				return err
			}

			switch {
			case status == http.StatusServiceUnavailable:
				return fmt.Errorf("%s is unavailable: %s", m.Name(), body)
			case status != http.StatusOK && !strings.Contains(body, `"code":"`+v1.CodeErased+`"`):
				c.failf("%s has lost the acknowledged claim %s: %s", m.Name(), hash, body)
			}
			return nil
		})
	}
}
