package writerules

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// moment is the time of a statement as a Go program has it.
func (t *trial) moment(s statement) time.Time {
	layout := time.RFC3339
	if len(s.time) == len("2006") {
		layout = "2006"
	}

	at, err := time.Parse(layout, s.time)
	t.must(err)
	return at
}

func setValue(t *trial, s statement) error { return setIn(t.db, t, s) }

func setIn(db *client.Client, t *trial, s statement) error {
	key, _ := t.key(s)
	writer, err := db.Writer(t.source, assertion.Anecdotal, key)
	t.must(err)

	var value any = s.values
	if len(s.values) == 1 {
		value = s.values[0]
	}
	_, err = writer.Set(t.Context(), t.rows(s)[0].Subject, t.predicate, value, client.Dated(t.moment(s)))
	return err
}

func patchSchema(t *trial, change schemaChange) error {
	_, err := t.db.ChangePredicate(t.Context(), t.predicate, change.named)
	return err
}

// sendBatch signs complete claims itself, as a program without a writer does.
func sendBatch(t *trial, s statement) error {
	var claims []*assertion.Assertion
	for _, r := range t.rows(s) {
		first := len(claims)
		for _, value := range r.Values {
			claim, err := client.NewClaim(r.Subject, t.predicate, object(value)).Source(t.source, assertion.Anecdotal).At(uint64(t.moment(s).Unix())).Build()
			t.must(err)
			claims = append(claims, claim)
		}
		t.must(assertion.MarkComplete("", claims[first:]...))
	}

	key, _ := t.key(s)
	for _, claim := range claims {
		claim.Sign(key, uint64(time.Now().Unix()))
	}
	answer, err := t.db.AssertBatch(t.Context(), claims)
	if err != nil {
		return err
	}

	for _, result := range answer.Results {
		if result.Status == v1.StatusRefused {
			return fmt.Errorf("%s: %s", result.Code, result.Detail)
		}
	}
	return nil
}

func object(value any) assertion.ObjectValue {
	if number, ok := value.(float64); ok {
		return assertion.Number(number)
	}
	return assertion.Text(value.(string))
}

// python is a process that makes one call for each line of JSON, and answers with its error.
type python struct {
	calls   *json.Encoder
	replies *json.Decoder
}

func startPython(t *testing.T, environment []string) *python {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "python", "../../sdk/python/tests/rules_driver.py")
	cmd.Env = slices.Concat(environment, []string{"PYTHONPATH=../../sdk/python/src", "PYTHONUTF8=1"})
	cmd.Stderr = os.Stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = cmd.Wait() }) // which reports that the end of the test has killed it
	return &python{json.NewEncoder(in), json.NewDecoder(out)}
}

func callPython(method string) func(*trial, statement) error {
	return func(t *trial, s statement) error {
		key, _ := t.key(s)
		t.must(t.python.calls.Encode(map[string]any{
			"do": method, "url": t.url, "keyring": t.keyring(s), "seed": hex.EncodeToString(key.Seed()), "agent": t.agentName(),
			"source": t.source, "predicate": t.predicate, "rows": t.rows(s), "time": s.time,
		}))

		var refusal string
		t.must(t.python.replies.Decode(&refusal))
		if refusal != "" {
			return errors.New(refusal)
		}
		return nil
	}
}
