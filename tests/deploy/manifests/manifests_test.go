package manifests

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/stemedb/stemedb/tests/deploy"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const root = "../../.."

func read(t *testing.T, path string) []byte {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// serviceMonitor is as much of the Prometheus operator's type as the manifest
// may use.
type serviceMonitor struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		JobLabel  string               `json:"jobLabel"`
		Selector  metav1.LabelSelector `json:"selector"`
		Endpoints []struct {
			Port          string `json:"port"`
			Scheme        string `json:"scheme"`
			Path          string `json:"path"`
			Interval      string `json:"interval"`
			ScrapeTimeout string `json:"scrapeTimeout"`
			TLSConfig     struct {
				ServerName string `json:"serverName"`
				CA         struct {
					Secret corev1.SecretKeySelector `json:"secret"`
				} `json:"ca"`
			} `json:"tlsConfig"`
			Relabelings []struct {
				SourceLabels []string `json:"sourceLabels"`
				TargetLabel  string   `json:"targetLabel"`
			} `json:"relabelings"`
		} `json:"endpoints"`
	} `json:"spec"`
}

type manifests struct {
	services []*corev1.Service
	set      *appsv1.StatefulSet
	budget   *policyv1.PodDisruptionBudget
	policy   *networkingv1.NetworkPolicy
	monitor  *serviceMonitor
}

// strictly decodes one document; a field that the type does not have fails.
func strictly[T any](t *testing.T, raw []byte) *T {
	t.Helper()
	var out T
	if err := yaml.UnmarshalStrict(raw, &out); err != nil {
		t.Fatalf("%v\n%s", err, raw)
	}
	return &out
}

func decode(t *testing.T) manifests {
	t.Helper()
	// The monitor has its own file, since only clusters with the Prometheus operator accept it.
	m := manifests{monitor: strictly[serviceMonitor](t, read(t, "deploy/kubernetes/monitor.yaml"))}
	documents := kyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(read(t, "deploy/kubernetes/stemedb.yaml"))))
	for {
		raw, err := documents.Read()
		if errors.Is(err, io.EOF) {
			return m
		}
		if err != nil {
			t.Fatal(err)
		}
		var kind metav1.TypeMeta
		if err := yaml.Unmarshal(raw, &kind); err != nil {
			t.Fatal(err)
		}
		switch kind.APIVersion + " " + kind.Kind {
		case "v1 Service":
			m.services = append(m.services, strictly[corev1.Service](t, raw))
		case "apps/v1 StatefulSet":
			m.set = strictly[appsv1.StatefulSet](t, raw)
		case "policy/v1 PodDisruptionBudget":
			m.budget = strictly[policyv1.PodDisruptionBudget](t, raw)
		case "networking.k8s.io/v1 NetworkPolicy":
			m.policy = strictly[networkingv1.NetworkPolicy](t, raw)
		default:
			t.Errorf("unexpected %s %s", kind.APIVersion, kind.Kind)
		}
	}
}

func TestKubernetes(t *testing.T) {
	suite.Essential(t, suite.LargeLibraries)
	m := decode(t)
	if len(m.services) != 3 || m.set == nil || m.budget == nil || m.policy == nil || m.monitor.Kind != "ServiceMonitor" {
		t.Fatalf("something is missing: %+v", m)
	}
	pod := m.set.Spec.Template
	for what, selector := range map[string]map[string]string{
		"service":        m.services[0].Spec.Selector,
		"api service":    m.services[1].Spec.Selector,
		"all service":    m.services[2].Spec.Selector,
		"stateful set":   m.set.Spec.Selector.MatchLabels,
		"budget":         m.budget.Spec.Selector.MatchLabels,
		"network policy": m.policy.Spec.PodSelector.MatchLabels,
	} {
		if !contains(pod.Labels, selector) {
			t.Errorf("the %s selects %v, pods have %v", what, selector, pod.Labels)
		}
	}
	headless := m.services[0]
	if headless.Name != m.set.Spec.ServiceName || headless.Spec.ClusterIP != corev1.ClusterIPNone || !headless.Spec.PublishNotReadyAddresses {
		t.Error("the set needs a headless service that publishes addresses that are not ready")
	}
	for _, s := range m.services {
		if contains(s.Labels, m.monitor.Spec.Selector.MatchLabels) != (s == headless) {
			t.Errorf("service %s: the monitor must select the headless service alone", s.Name)
		}
	}
	if headless.Labels[m.monitor.Spec.JobLabel] != "stemedb" {
		t.Error("the job is not named stemedb, as the rules want")
	}
	c := pod.Spec.Containers[0]
	ports := map[string]int32{}
	for _, p := range c.Ports {
		ports[p.Name] = p.ContainerPort
	}
	for _, s := range m.services {
		for _, p := range s.Spec.Ports {
			if ports[p.TargetPort.StrVal] != p.Port {
				t.Errorf("service %s: port %s is %d, the container's is %d", s.Name, p.Name, p.Port, ports[p.TargetPort.StrVal])
			}
		}
	}
	for name, probe := range map[string]*corev1.Probe{"/livez": c.LivenessProbe, "/readyz": c.ReadinessProbe} {
		if probe == nil || probe.HTTPGet.Path != name || ports[probe.HTTPGet.Port.StrVal] != 18180 {
			t.Errorf("probe of %s: %+v", name, probe)
		}
	}
	if !slices.ContainsFunc(c.VolumeMounts, func(v corev1.VolumeMount) bool { return v.MountPath == "/tmp" && !v.ReadOnly }) {
		t.Error("no temporary folder")
	}
	if c.StartupProbe == nil {
		t.Error("no startup probe")
	}
	if s := c.SecurityContext; !*s.ReadOnlyRootFilesystem || *s.AllowPrivilegeEscalation || !*pod.Spec.SecurityContext.RunAsNonRoot {
		t.Error("the pod is not confined")
	}
	env := map[string]string{}
	for _, e := range c.Env {
		if strings.HasPrefix(e.Name, "STEMEDB_") {
			env[e.Name] = e.Value
		}
	}
	deploy.CheckSettings(t, "deploy/kubernetes/stemedb.yaml", env)
	if got, want := strings.Count(env["STEMEDB_JOIN"], ",")+1, int(*m.set.Spec.Replicas); got != want || env["STEMEDB_BOOTSTRAP_EXPECT"] != "3" || want != 3 {
		t.Errorf("%d names to join, %d replicas", got, want)
	}
}

func TestKubernetesHasServicesForReadyAndForAllPods(t *testing.T) {
	suite.Essential(t, suite.LargeLibraries)
	unready := map[string]bool{}
	for _, s := range decode(t).services[1:] {
		unready[s.Name] = s.Spec.PublishNotReadyAddresses
		if len(s.Spec.Ports) != 1 || s.Spec.Ports[0].Name != "https" || s.Spec.ClusterIP != "" {
			t.Errorf("service %s must offer only the API, at one address: %+v", s.Name, s.Spec)
		}
	}
	if want := map[string]bool{"stemedb-api": false, "stemedb-all": true}; !maps.Equal(unready, want) {
		t.Errorf("the services include unready pods as in %v, want %v", unready, want)
	}
}

// No node is ready until a majority runs, so nothing may wait for one node before it starts the next,
// or restart a node because it is not ready.
func TestStartingAClusterDoesNotWaitForReadiness(t *testing.T) {
	suite.Essential(t, suite.LargeLibraries)
	set := decode(t).set.Spec
	if set.PodManagementPolicy != appsv1.ParallelPodManagement {
		t.Errorf("Kubernetes starts the pods by the policy %q", set.PodManagementPolicy)
	}
	node := set.Template.Spec.Containers[0]
	for _, probe := range []*corev1.Probe{node.StartupProbe, node.LivenessProbe} {
		if probe.HTTPGet.Path != "/livez" {
			t.Errorf("Kubernetes restarts a pod that fails %s", probe.HTTPGet.Path)
		}
	}
	if bytes.Contains(read(t, "docker-compose.yml"), []byte("service_healthy")) {
		t.Error("a service of Compose waits for a health check")
	}
	unit := string(read(t, "deploy/systemd/stemedb.service"))
	if !strings.Contains(unit, "\nType=exec\n") || strings.Contains(unit, "\nExecStartPost=") {
		t.Error("systemd waits for more than the start of the process")
	}
}

func contains(labels, selector map[string]string) bool {
	for k, v := range selector {
		if labels[k] != v {
			return false
		}
	}
	return len(selector) > 0
}
