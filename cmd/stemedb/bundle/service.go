package bundle

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	unit         = "stemedb"
	startTimeout = 10 * time.Minute
	lookInterval = 100 * time.Millisecond
	lookTimeout  = 5 * time.Second
)

// Systemctl runs the program of that name.
func Systemctl(ctx context.Context, args ...string) (string, error) {
	output, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("systemctl %s: %s", strings.Join(args, " "), cmp.Or(strings.TrimSpace(string(output)), err.Error()))
	}
	return string(output), nil
}

// checkService makes sure that the service which Install would start reads the settings that it writes.
func (m *Machine) checkService(ctx context.Context) error {
	if m.NoStart {
		return nil
	}
	files, err := m.Systemctl(ctx, "show", unit, "--property=EnvironmentFiles", "--value")
	if err == nil && !strings.Contains("\n"+files, "\n"+m.path(settingsFile)+" ") {
		err = fmt.Errorf("systemd has no service %s that reads %s", unit, m.path(settingsFile))
	}
	if err != nil {
		return fmt.Errorf("%w\nInstall the package of StemeDB, or add --no-start and start the node yourself", err)
	}
	return nil
}

// start starts the node, and waits until it runs. A node that was ready must become so again, so
// that a loop over the nodes never has two of them down. That is not demanded if its old certificate
// had expired, because it cannot connect to the other nodes until they have new certificates too.
func (m *Machine) start(ctx context.Context, effective []settings.Effective, certificate string, restart, expired bool) error {
	name, served := valueOf(effective, "node-id"), valueOf(effective, "http-tls-cert")
	host, port, _ := net.SplitHostPort(valueOf(effective, "http-addr"))
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	url := "https://" + net.JoinHostPort(host, port)
	if served == "" {
		url = "http://" + net.JoinHostPort(host, port)
	}
	before, _ := look(ctx, url)
	verb := "start"
	if restart {
		verb = "restart"
	}
	for _, verb := range []string{"enable", verb} {
		if _, err := m.Systemctl(ctx, verb, unit); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	sometimes := rate.Sometimes{Interval: 10 * time.Second}
	sometimes.Do(func() {}) // most starts are too quick to be worth a line
	for {
		seen, err := look(ctx, url)
		switch {
		case err != nil:
		case served == m.path(certificateFile) && seen.certificate != certificate:
			err = fmt.Errorf("%s answers with another certificate than the bundle's", url)
		case seen.ready:
			fmt.Fprintf(m.Out, "%s is ready.\n", name)
			return nil
		case seen.lacks != "" && (!before.ready || expired):
			fmt.Fprintf(m.Out, "%s runs, and will be ready once it is part of the cluster. `stemectl cluster wait` says what it waits for.\n", name)
			return nil
		default:
			err = errors.New(cmp.Or(seen.lacks, "it is opening its data"))
		}
		if timing.Sleep(ctx, lookInterval) != nil {
			return fmt.Errorf("gave up waiting for %s: %w", name, err)
		}
		if _, ended := m.Systemctl(ctx, "is-active", unit); ended != nil {
			return fmt.Errorf("%s has stopped again: `journalctl -u %s` says why; correct that, and repeat this command", name, unit)
		}
		sometimes.Do(func() { fmt.Fprintf(m.Out, "Waiting for %s: %v\n", name, err) })
	}
}

// sighting is what a node shows to anybody.
type sighting struct {
	certificate string // its fingerprint
	ready       bool
	lacks       string // why it is not ready; empty as long as it opens its data
}

// look asks a node whether it is ready. It sends no secret, and its callers compare the certificate
// with those that they know, so one that has expired or is from elsewhere does not get in the way.
func look(ctx context.Context, url string) (seen sighting, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
	if err != nil {
		return seen, err
	}
	client := http.Client{
		Timeout: lookTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
	}
	response, err := client.Do(request)
	if err != nil {
		return seen, err
	}
	defer response.Body.Close()
	if response.TLS != nil {
		seen.certificate = fingerprint(response.TLS.PeerCertificates[0].Raw)
	}
	var answer v1.Readiness // a refusal has the checks too
	if err := json.NewDecoder(io.LimitReader(response.Body, maxBundleBytes)).Decode(&answer); err != nil {
		return seen, fmt.Errorf("%s does not answer like a node: %w", url, err)
	}
	if i := slices.IndexFunc(answer.Checks, func(c v1.Check) bool { return !c.OK }); i >= 0 {
		seen.lacks = answer.Checks[i].Detail
	}
	seen.ready = answer.Ready
	return seen, nil
}
