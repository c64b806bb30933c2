package writers

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

var allSDKs = flag.Bool("sdks", false, "also use the SDKs for Python and TypeScript, as make test-sdk-writers does")

// call is what a driver is asked to do. Calls with the same URL share a client.
type call struct {
	// Do is set, unset, set_many, assert, assert_batch, correct or retract.
	Do     string           `json:"do"`
	URL    string           `json:"url"`
	Seed   assertion.Hash   `json:"seed"`
	Source string           `json:"source"`
	Rows   []row            `json:"rows"`
	Hashes []assertion.Hash `json:"hashes,omitempty"` // to correct or retract
}

type row struct {
	Subject    string         `json:"subject"`
	Predicate  string         `json:"predicate"`
	Value      any            `json:"value"`
	Timestamp  int64          `json:"timestamp,omitempty"`
	ValidFrom  string         `json:"valid_from,omitempty"`
	ValidUntil string         `json:"valid_until,omitempty"`
	Confidence *float64       `json:"confidence,omitempty"`
	Metadata   map[string]any `json:"source_metadata,omitempty"`
}

type reply struct {
	Results []result
	// Code and Message are those of an error, and Stored the rows that it names.
	Code, Message string
	Stored        []int
	// Warnings counts what the client has logged during the call.
	Warnings int
}

type result struct {
	Status   v1.Status
	Hash     assertion.Hash
	Hashes   []assertion.Hash
	Counts   *bool
	WhyNot   *v1.WhyNot `json:"why_not"`
	Standing []v1.StandingClaim
}

func (r result) counts() bool { return r.Counts == nil || *r.Counts }

// String is the status, with the reason if the write does not count.
func (r result) String() string {
	if r.counts() || r.WhyNot == nil {
		return string(r.Status)
	}
	return fmt.Sprintf("%s, %s", r.Status, r.WhyNot.Reason)
}

type driver struct {
	name string
	call func(call) (reply, error)
}

// startDrivers returns the driver for Go first. It alone can take a call while another is under way.
func startDrivers(t *testing.T) []driver {
	drivers := []driver{goDriver(t)}
	if !*allSDKs {
		return drivers
	}

	const python, typescript = "../../sdk/python/tests/writer_driver.py", "../../sdk/typescript/build/test/support/writer-driver.js"
	return append(drivers,
		startProcess(t, "Python+3s", "python", python, "3", "blocking"),
		startProcess(t, "asyncio-5s", "python", python, "-5", "asyncio"),
		startProcess(t, "TypeScript+7s", "node", typescript, "7"),
		startProcess(t, "TypeScript-2s", "node", typescript, "-2"))
}

func startProcess(t *testing.T, name, program string, arguments ...string) driver {
	cmd := exec.CommandContext(t.Context(), program, arguments...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "PYTHONPATH=../../sdk/python/src", "PYTHONDONTWRITEBYTECODE=1", "PYTHONUTF8=1"}
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })

	var busy sync.Mutex
	replies := json.NewDecoder(out)
	return driver{name, func(c call) (r reply, err error) {
		busy.Lock()
		defer busy.Unlock()

		if err := json.NewEncoder(in).Encode(c); err != nil {
			return r, err
		}
		err = replies.Decode(&r)
		return r, err
	}}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
