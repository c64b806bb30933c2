package overloadbench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

const (
	goSDK = "go"
	// noSDK stands for plain HTTP clients, which send every request whatever became of the others.
	noSDK = "none"
)

// driverCommands run the clients of the other SDKs, from the root of the checkout.
var driverCommands = map[string][]string{
	"python":     {".cache/sdk-python/bin/python", "sdk/python/tests/overload_driver.py"},
	"typescript": {"node", "sdk/typescript/build/test/support/overload-driver.js"},
}

// driver is a process with the clients of another SDK. It reads lines of JSON: first its settings, and then requests,
// each of which it begins at once. It writes a reply when it is ready, and one whenever a request has ended.
type driver struct {
	process *exec.Cmd
	input   io.WriteCloser
	ended   chan struct{} // closed after the last reply

	writing sync.Mutex
	lastID  int
	waiting sync.Map // from the id of a request to the channel for its reply
}

type driverSettings struct {
	Endpoints [][]string `json:"endpoints"`
	APIKey    string     `json:"api_key"`
	Retries   bool       `json:"retries"`
	Timeout   float64    `json:"timeout"` // in seconds
}

type driverReply struct {
	ID    int    `json:"id"`
	Error string `json:"error"` // empty after a success
	Code  string `json:"code"`  // if a node has refused the request
}

func startDriver(ctx context.Context, s clientSetup, c *cluster, urls []string) (clients, error) {
	command := driverCommands[s.sdk]
	process := exec.CommandContext(ctx, command[0], command[1:]...)
	process.Env = []string{"PATH=" + os.Getenv("PATH"), "PYTHONPATH=sdk/python/src", "PYTHONDONTWRITEBYTECODE=1"}
	if c.tls {
		process.Env = append(process.Env, "STEMECTL_CA="+c.path("ca.pem"))
	}
	process.Stderr = os.Stderr

	input, err := process.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := process.StdoutPipe()
	if err != nil {
		return nil, err
	}

	failed := func(err error) error {
		return fmt.Errorf("start the %s clients, which `make bench NAME=overload` prepares: %w", s.sdk, err)
	}
	if err := process.Start(); err != nil {
		return nil, failed(err)
	}

	replies := json.NewDecoder(output)
	err = json.NewEncoder(input).Encode(driverSettings{s.endpoints(urls), c.key, s.retries, s.patience.Seconds()})
	if err == nil {
		err = replies.Decode(new(driverReply))
	}
	if err != nil {
		return nil, failed(errors.Join(err, input.Close(), process.Wait()))
	}

	d := &driver{process: process, input: input, ended: make(chan struct{})}
	go d.passReplies(replies)
	return d, nil
}

func (d *driver) passReplies(replies *json.Decoder) {
	defer close(d.ended)
	for {
		var reply driverReply
		if err := replies.Decode(&reply); err != nil {
			return
		}
		if waiter, ok := d.waiting.LoadAndDelete(reply.ID); ok {
			waiter.(chan driverReply) <- reply
		}
	}
}

func (d *driver) send(_ context.Context, r request) error {
	replied := make(chan driverReply, 1)
	if err := d.write(r, replied); err != nil {
		return err
	}

	select {
	case reply := <-replied:
		return reply.err()
	case <-d.ended: // also with the context of the benchmark
		return errors.New("the process of the clients has ended")
	}
}

func (d *driver) write(r request, replied chan driverReply) error {
	d.writing.Lock()
	defer d.writing.Unlock()

	d.lastID++
	d.waiting.Store(d.lastID, replied)
	return json.NewEncoder(d.input).Encode(struct {
		ID int `json:"id"`
		request
	}{d.lastID, r})
}

func (r driverReply) err() error {
	switch {
	case r.Code != "":
		return &client.Error{Problem: v1.Problem{Code: r.Code, Detail: r.Error}}
	case r.Error != "":
		return errors.New(r.Error)
	}
	return nil
}

func (d *driver) close() error {
	closed := d.input.Close()
	<-d.ended
	return errors.Join(closed, d.process.Wait())
}
