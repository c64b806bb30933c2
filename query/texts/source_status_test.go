package texts_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// setStatus retracts or reinstates the name of a text, as a node does.
func (d *diary) setStatus(n int, retracted bool) {
	status := &assertion.SourceStatus{Source: query.SourceHash(fmt.Sprint(d.subject, n)), Retracted: retracted, Reason: "a test"}
	for _, s := range querytest.Run(d.Fixture, func(r query.Reader, cursor string) ([]*assertion.Supersession, error) {
		changes, _, err := texts.FollowStatus(r, status, cursor)
		return changes, err
	}, "") {
		d.steps++
		s.Timestamp = now + d.steps
		s.Sign(claimtest.Key("node"))
		d.Write(&assertion.Admitted{Entry: s, Admission: assertion.Admission{Authority: "operator"}})
	}
	if retracted {
		d.Write(&assertion.Source{Hash: status.Source})
	}
	d.Write(status)
}

func TestARetractedNameGivesBackWhatItHadUpdated(t *testing.T) {
	f := querytest.Empty(t)
	// x retracts the name of a text, + reinstates it, and - forgets the text. ? forgets the question, or the value that follows.
	for steps, want := range map[string]string{
		"add Graz|update Porto|x1":                   "Graz",
		"add Graz|update Porto|x1|+1":                "Porto",
		"add Graz|update Porto|x0|x1|+0":             "Graz",
		"add Graz|update Porto|update Porto|x1":      "Porto",
		"add Graz|update Porto|update Faro|x1":       "Faro",
		"add Graz|update Porto|update Faro|x1|x2":    "Graz",
		"add Graz|update Porto|update Faro|x2|x1|+2": "Faro",
		"add Graz|update Porto|update Faro|x1|x2|+1": "Porto",
		"add Graz|update Porto|update Faro|x1|-2":    "Graz",
		"add Graz|update Porto|x1|update Faro|+1":    "Faro",
		"add Graz|update Porto|x1|-1|+1":             "Graz",
		"add Graz|update Porto|-0|x1":                "",
		"add nuts|also soy|update !nuts|x2":          "nuts soy",
		"add Graz|update Porto|?|x1":                 "",
		"add Graz|update Porto|?|-1":                 "",
		"add Graz|update Porto|?|x1|+1":              "",
		"add Graz|update Porto|x1|?|+1|-1":           "",
		"add Graz|update Porto|x0|?|+0|-1":           "",
		"add Graz|update Porto|update Faro|?|-2|-1":  "",
		"add Graz|update Porto|?|add Linz|-1":        "Linz",
		"add Graz|update Porto|?Graz":                "Porto",
		"add Graz|update Porto|?Graz|-1":             "",
		"add Graz|update Porto|?Porto|-1":            "Graz",
	} {
		d := diary{Fixture: f, subject: steps}
		for step := range strings.SplitSeq(steps, "|") {
			switch step[0] {
			case '-':
				d.forget(int(step[1] - '0'))
			case '?':
				req := v1.ForgetRequest{AgentID: owner, Subject: d.subject, Predicate: "p"}
				if step != "?" {
					req.Value = new(assertion.Text(step[1:]))
				}
				d.carryOut(req)
			case 'x', '+':
				d.setStatus(int(step[1]-'0'), step[0] == 'x')
			default:
				d.tell(step)
			}
		}
		if got := d.answer(); got != want {
			t.Errorf("%s: %q, want %q", steps, got, want)
		}
	}
}
