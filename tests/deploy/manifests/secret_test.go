package manifests

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/stemedb/stemedb/cmd/stemedb/bundle"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/files/clientfile"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const (
	kubernetesPage = "docs/operate/kubernetes.md"
	referencePage  = "docs/reference/cluster.md"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// podEnvironment is what Kubernetes gives a pod in the namespace db, with its secret in a folder.
func podEnvironment(c corev1.Container, pod, secret string) map[string]string {
	fields := map[string]string{"metadata.name": pod, "metadata.namespace": "db"}
	env := map[string]string{}
	for _, variable := range c.Env {
		value := strings.Replace(variable.Value, "/secrets/", secret+"/", 1)
		if variable.ValueFrom != nil {
			value = fields[variable.ValueFrom.FieldRef.FieldPath]
		}
		for earlier, itsValue := range env {
			value = strings.ReplaceAll(value, "$("+earlier+")", itsValue)
		}
		env[variable.Name] = value
	}
	return env
}

func TestThePreparedSecretFitsTheManifests(t *testing.T) {
	suite.Essential(t, suite.LargeLibraries)
	dir := t.TempDir()
	must(t, bundle.Prepare(t.Context(), dir, bundle.Request{Kubernetes: "db", Validity: time.Hour}, io.Discard))
	secret := filepath.Join(dir, "secret")
	m := decode(t)
	container := m.set.Spec.Template.Spec.Containers[0]
	env := podEnvironment(container, "stemedb-7", secret)

	var environ []string
	for name, value := range env {
		environ = append(environ, name+"="+value)
	}
	effective, err := settings.Resolve(new(pflag.FlagSet), environ)
	must(t, err)
	_, err = settings.Build(effective) // which reads the files
	must(t, err)

	// Only this form is in the pod's hosts file.
	if got, want := env["STEMEDB_ADVERTISE_ADDR"], "stemedb-7."+m.set.Spec.ServiceName+".db.svc.cluster.local"; got != want {
		t.Errorf("the pod advertises %s, want %s", got, want)
	}
	client, err := clientfile.Read(env["STEMECTL_CLIENT_FILE"])
	must(t, err)
	names := strings.Split(env["STEMEDB_JOIN"], ",")
	for i, name := range names {
		if name != podEnvironment(container, fmt.Sprint("stemedb-", i), secret)["STEMEDB_ADVERTISE_ADDR"] || !client.Lists("https://"+name+":18180") {
			t.Errorf("pods join %s, which pod %d does not advertise or stemectl does not ask", name, i)
		}
	}

	monitor := m.monitor.Spec.Endpoints[0]
	_, err = os.Stat(filepath.Join(secret, monitor.TLSConfig.CA.Secret.Key))
	must(t, err)
	names = append(names, env["STEMEDB_ADVERTISE_ADDR"], monitor.TLSConfig.ServerName)
	for _, service := range m.services[1:] {
		names = append(names, service.Name+".db.svc")
		if !strings.Contains(string(read(t, kubernetesPage))+string(read(t, referencePage)), "`https://"+service.Name+".db.svc:18180`") {
			t.Errorf("the manual does not have the address of the service %s", service.Name)
		}
	}
	for _, use := range []string{"STEMEDB_TLS_", "STEMEDB_HTTP_TLS_"} {
		pair, err := tls.LoadX509KeyPair(env[use+"CERT"], env[use+"KEY"])
		must(t, err)
		for _, name := range names {
			must(t, pair.Leaf.VerifyHostname(name))
		}
	}
	for _, probe := range []*corev1.Probe{container.StartupProbe, container.LivenessProbe, container.ReadinessProbe} {
		if probe.HTTPGet.Scheme != corev1.URISchemeHTTPS {
			t.Errorf("the probe of %s does not use HTTPS", probe.HTTPGet.Path)
		}
	}
	if monitor.Scheme != "https" || monitor.Port != m.services[0].Spec.Ports[0].Name {
		t.Errorf("Prometheus asks the port %q by %q", monitor.Port, monitor.Scheme)
	}
}

// The Kubernetes of `make test-kubernetes` does not enforce the policy, so nothing else would notice a closed port.
func TestTheNetworkPolicyPassesWhatThePodsNeed(t *testing.T) {
	suite.Essential(t, suite.LargeLibraries)
	m := decode(t)
	pods := m.set.Spec.Template
	areNodes := func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.PodSelector != nil && contains(pods.Labels, peer.PodSelector.MatchLabels)
	}
	open := map[string]bool{}
	note := func(way string, ports []networkingv1.NetworkPolicyPort) {
		for _, p := range ports {
			open[fmt.Sprint(way, " ", p.Port.String(), " ", *p.Protocol)] = true
		}
	}
	for _, rule := range m.policy.Spec.Ingress {
		if slices.ContainsFunc(rule.From, areNodes) {
			note("from nodes", rule.Ports)
		} else {
			note("from clients", rule.Ports)
		}
	}
	for _, rule := range m.policy.Spec.Egress {
		switch {
		case len(rule.To) == 0:
			note("to anywhere", rule.Ports)
		case slices.ContainsFunc(rule.To, areNodes):
			note("to nodes", rule.Ports)
		default:
			for _, peer := range rule.To {
				if peer.IPBlock == nil {
					note("to other pods", rule.Ports)
				} else {
					note("to "+peer.IPBlock.CIDR, rule.Ports)
				}
			}
		}
	}
	want := []string{"from clients 18180 TCP", "to other pods 53 TCP", "to other pods 53 UDP", "to 169.254.170.23/32 80 TCP", "to fd00:ec2::23/128 80 TCP"}
	for _, p := range pods.Spec.Containers[0].Ports {
		port := fmt.Sprint(p.ContainerPort, " ", cmp.Or(p.Protocol, corev1.ProtocolTCP))
		want = append(want, "from nodes "+port, "to nodes "+port)
	}
	bucket := regexp.MustCompile(`reach the ports (\d+) and (\d+)`).FindStringSubmatch(string(read(t, referencePage)))
	if bucket == nil {
		t.Fatal("the manual does not say which ports a bucket may have")
	}
	want = append(want, "to anywhere "+bucket[1]+" TCP", "to anywhere "+bucket[2]+" TCP")
	slices.Sort(want)
	if got := slices.Sorted(maps.Keys(open)); !slices.Equal(got, want) {
		t.Errorf("the policy passes\n%q, want\n%q", got, want)
	}
}
