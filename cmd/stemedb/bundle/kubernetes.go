package bundle

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/net/certs"
)

const (
	// secretDir holds the files of the secret that the pods mount.
	secretDir = "secret"
	// statefulSet is also the name of its headless Service, as in deploy/kubernetes.
	statefulSet = "stemedb"
	// firstPods is how many pods found the cluster. Further ones need no new secret.
	firstPods     = 3
	defaultDomain = "cluster.local"
)

var namespaceAndDomain = regexp.MustCompile(`^([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)(?:\.svc\.([a-z0-9.-]+))?$`)

// kubernetes says where the manifests of deploy/kubernetes are applied.
type kubernetes struct {
	Namespace string `json:"namespace"`
	Domain    string `json:"domain"`
	// Hosts are further names for the certificate, such as that of an ingress.
	Hosts []string `json:"hosts,omitempty"`
}

// parseKubernetes reads NAMESPACE[.svc.DOMAIN][,HOST...]. The certificate checks the spelling of the names.
func parseKubernetes(text string) (*kubernetes, error) {
	parts := strings.Split(text, ",")
	match := namespaceAndDomain.FindStringSubmatch(parts[0])
	if match == nil {
		return nil, fmt.Errorf("--kubernetes %s: give the namespace, such as db, or db.svc.example.org if the cluster's domain is not %s", text, defaultDomain)
	}
	k := &kubernetes{Namespace: match[1], Domain: match[2], Hosts: parts[1:]}
	if k.Domain == "" {
		k.Domain = defaultDomain
	}
	return k, nil
}

func (k *kubernetes) fullName(name string) string {
	return name + "." + k.Namespace + ".svc." + k.Domain
}

// pods are those that the client file lists.
func (k *kubernetes) pods() (pods []member) {
	for i := range firstPods {
		name := fmt.Sprintf("%s-%d", statefulSet, i)
		pods = append(pods, member{Name: name, Hosts: []string{k.fullName(name + "." + statefulSet)}, Port: defaultPort})
	}
	return pods
}

// certificateHosts covers every pod and both Services for clients, by each name that the search path
// of a pod resolves. The manifests of 0.4 use the shortest, and `kubectl port-forward` uses localhost.
func (k *kubernetes) certificateHosts() []string {
	hosts := []string{sharedName, "localhost"}
	for _, name := range []string{"*." + statefulSet, statefulSet + "-api", statefulSet + "-all"} {
		hosts = append(hosts, name, name+"."+k.Namespace, name+"."+k.Namespace+".svc", k.fullName(name))
	}
	return append(hosts, k.Hosts...)
}

// changePods makes the folder one for Kubernetes if that is requested. In such a folder, it refuses
// the changes that only the manifests can make.
func (f *folder) changePods(r Request) (err error) {
	otherSettings := slices.ContainsFunc(r.Settings, func(pair string) bool { return !strings.HasPrefix(pair, "backup-") })
	switch {
	case f.Kubernetes == nil && r.Kubernetes == "":
		return nil
	case f.Kubernetes == nil && f.Serial > 0:
		return fmt.Errorf("%s is prepared for machines: --kubernetes needs a new folder", f.dir)
	case len(r.Nodes)+len(r.Remove)+len(r.Replicas)+len(r.Voters) > 0 || r.Found || otherSettings:
		return errors.New("on Kubernetes, the manifests decide on the nodes and their settings: leave those out, and see docs/operate/kubernetes.md")
	case r.Kubernetes == "":
		return nil
	}
	f.Kubernetes, err = parseKubernetes(r.Kubernetes)
	if err != nil {
		return err
	}
	f.Nodes = f.Kubernetes.pods()
	return nil
}

// prepareSecret is the rest of Prepare for Kubernetes, where one secret takes the place of the bundles.
func (f *folder) prepareSecret(r Request, before *folder, out io.Writer) error {
	if f.client.APIKey == "" && f.Serial > 0 {
		return fmt.Errorf("%s has no API key, which the pods need: restore it from your copy, or enter the admin key as `api-key = …`", f.path(clientFile))
	}
	if f.client.APIKey == "" {
		f.client.APIKey = newSecret()
	}
	f.Serial++
	signer, err := f.loadAuthorities()
	if err != nil {
		return err
	}
	now := time.Now()
	node, err := signer.NewNode(statefulSet, f.Kubernetes.certificateHosts(), now, min(r.Validity, signer.Expiry().Sub(now)))
	if err != nil {
		return err
	}
	// The secret follows from the state. Written before it, it could hold an authority that a repeated command replaces.
	if err := f.write(nil, before); err != nil {
		return f.writeFailed(err)
	}
	if err := f.writeSecret(node); err != nil {
		return fmt.Errorf("write %s: %w; once that is corrected, run `stemedb prepare %s` without flags", f.path(secretDir), err, f.dir)
	}
	f.reportBackups(out, r, before)
	fmt.Fprintf(out, "%s has the secret for the namespace %s, with a certificate for any number of pods that is valid until %s.\n",
		f.path(secretDir), f.Kubernetes.Namespace, date(node.Expiry()))
	reportExpiry(out, r, node.Expiry())
	fmt.Fprintln(out, f.nextStepOnKubernetes(r))
	return nil
}

// writeSecret gives the files the names that they have in the manifests of 0.4, whose pods can therefore
// use them too. It keeps other files, which the operator may have added to the secret.
func (f *folder) writeSecret(node *certs.Node) error {
	pair, err := node.PEM()
	if err != nil {
		return err
	}
	certificate, key := pem.Decode(pair)
	err = os.MkdirAll(f.path(secretDir), 0o700)
	if err != nil {
		return err
	}
	for name, content := range map[string][]byte{
		certs.CAFile:   f.client.Authorities,
		"node.pem":     pem.EncodeToMemory(certificate),
		"node-key.pem": key,
		"gossip-key":   []byte(strings.Join(f.GossipKeys, "\n")),
		"root-api-key": []byte(f.client.APIKey),
		clientFile:     f.client.Bytes(),
	} {
		if err := atomicfile.WriteBytes(filepath.Join(f.path(secretDir), name), content); err != nil {
			return err
		}
	}
	return nil
}

func (f *folder) nextStepOnKubernetes(r Request) string {
	create := fmt.Sprintf("kubectl --namespace %s create secret generic %s --from-file %s", f.Kubernetes.Namespace, statefulSet, f.path(secretDir))
	if f.Serial == 1 && r.Adopt == "" {
		return "Keep the folder secret, and keep a copy. Create the secret, and go on as in docs/operate/kubernetes.md:\n\n  " + create
	}
	replace := "Replace the secret:\n\n  " + create + " --dry-run=client -o yaml | kubectl replace -f -"
	if len(r.Rotate) == 0 && f.Step == 0 {
		return replace
	}
	return replace + "\n\n" + f.nextStep()
}
