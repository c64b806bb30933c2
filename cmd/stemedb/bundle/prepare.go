package bundle

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"filippo.io/age"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/files/clientfile"
	"github.com/stemedb/stemedb/internal/net/certs"
)

// The files of a cluster's folder, besides ca.pem, the bundles, the load balancers' files and the folders of the authorities.
const (
	stateFile  = "cluster.json"
	clientFile = "client.conf"
)

const authorityValidity = 10 * 365 * 24 * time.Hour

// Request says what Prepare changes. Without any change, it only renews the certificates.
type Request struct {
	// Nodes are added or moved, each as NAME=HOST[:PORT][,HOST...].
	Nodes []string
	// Kubernetes asks for a secret instead of bundles, as NAMESPACE[.svc.DOMAIN][,HOST...].
	Kubernetes string
	// Remove, Replicas and Voters are names of nodes.
	Remove, Replicas, Voters []string
	// Settings are for all nodes, each as NAME=VALUE.
	Settings []string
	// BackupURL asks for a whole schedule of encrypted backups. The credentials of a bucket come from the environment.
	BackupURL string
	// Rotate takes the next step of replacing "authority", "gossip-key" or both.
	Rotate []string
	// Found lets the bundles found a cluster although they are not the first.
	Found bool
	// Adopt is a folder with ca, gossip.key and root.key of a cluster that was set up by hand.
	Adopt string
	// Force skips the look at the running nodes before a step of a rotation.
	Force bool
	// Validity is that of the nodes' certificates.
	Validity time.Duration
}

// folder is the state of a cluster's folder.
type folder struct {
	Format int `json:"format"`
	edition
	Nodes    []member          `json:"nodes"`
	Settings map[string]string `json:"settings"`
	// Bucket is that of every Bundle.
	Bucket map[string]string `json:"bucket,omitempty"`
	// Kubernetes is set if the nodes are pods. Nodes then has only those that found the cluster.
	Kubernetes *kubernetes `json:"kubernetes,omitempty"`
	// Authorities are the numbers of their folders. The first one signs, and the first gossip key encrypts.
	Authorities []int    `json:"authorities"`
	GossipKeys  []string `json:"gossip_keys"`
	// Step is the last one taken of a rotation that is not finished. Issued are the fingerprints of the certificates since then.
	Step   int      `json:"rotation_step,omitempty"`
	Issued []string `json:"issued,omitempty"`

	dir    string
	client *clientfile.File
	// made is the authority that is not on disk yet, if there is one. It is the last of Authorities.
	made *certs.Authority
	// newIdentity is the identity for backups that is not on disk yet, if there is one.
	newIdentity *age.HybridIdentity
}

// Prepare changes the cluster's folder as requested, writes all its bundles anew, and tells out what to do next.
func Prepare(ctx context.Context, dir string, r Request, out io.Writer) error {
	f, err := openFolder(dir, r.Adopt)
	if err != nil {
		return err
	}
	before := *f
	before.Nodes = slices.Clone(f.Nodes)
	before.Settings = maps.Clone(f.Settings)
	unchanged := string(encode(f))
	if err := f.changePods(r); err != nil {
		return err
	}
	if err := f.changeNodes(r); err != nil {
		return err
	}
	if err := f.changeSettings(r.Settings); err != nil {
		return err
	}
	if err := f.changeBackups(r, &before); err != nil {
		return err
	}
	if err := f.rotate(ctx, r); err != nil {
		return err
	}
	if f.Kubernetes != nil {
		return f.prepareSecret(r, &before, out)
	}
	// A script may repeat its first command before the nodes are set up.
	if f.Serial == 1 && len(r.Nodes) == len(f.Nodes) && !r.Found && string(encode(f)) == unchanged {
		fmt.Fprintf(out, "%s is prepared for these nodes already, and nothing was changed. For new certificates, leave out the nodes.\n", dir)
		return nil
	}
	if r.Found {
		if err := f.checkNotFounded(ctx); err != nil {
			return err
		}
	}
	founding := r.Found || f.Serial == 0 && r.Adopt == ""
	if founding && f.client.APIKey == "" {
		f.client.APIKey = newSecret()
	}
	f.Serial++
	bundles, expiry, err := f.issue(founding, r.Validity)
	if err != nil {
		return err
	}
	if err := f.write(bundles, &before); err != nil {
		return f.writeFailed(err)
	}
	f.reportBackups(out, r, &before)
	f.report(out, r, founding, expiry)
	f.adviseOnBalancers(out, &before)
	return nil
}

func openFolder(dir, adopt string) (*folder, error) {
	f := &folder{dir: dir, Settings: map[string]string{}}
	var err error
	if f.client, err = clientfile.Read(f.path(clientFile)); errors.Is(err, fs.ErrNotExist) {
		f.client = &clientfile.File{}
	} else if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(f.path(stateFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return f, f.begin(adopt)
	case err != nil:
		return nil, err
	case adopt != "":
		return nil, fmt.Errorf("%s is prepared already: --adopt needs a new folder", dir)
	case json.Unmarshal(text, f) != nil || f.Format != format || len(f.Authorities) == 0 || len(f.GossipKeys) == 0 || f.Settings == nil:
		return nil, fmt.Errorf("%s is damaged or was written by a newer version: restore it from your copy, or upgrade stemedb", f.path(stateFile))
	}
	return f, nil
}

// begin makes the state of a new folder. It keeps the authority that an interrupted first run has left.
func (f *folder) begin(adopt string) (err error) {
	f.Format, f.Folder, f.Authorities, f.GossipKeys = format, rand.Text(), []int{1}, []string{newSecret()}
	there, _ := os.ReadDir(f.dir)
	if _, err := os.Stat(f.authorityDir(1)); err != nil && len(there) > 0 {
		return fmt.Errorf("%s has other files and no %s: give a new or empty folder", f.dir, stateFile)
	}
	if adopt != "" {
		return f.adopt(adopt)
	}
	if _, err = certs.OpenAuthority(f.authorityDir(1)); errors.Is(err, fs.ErrNotExist) {
		f.made, err = newAuthority()
	}
	return err
}

func (f *folder) adopt(from string) (err error) {
	if f.made, err = certs.OpenAuthority(filepath.Join(from, "ca")); err != nil {
		return fmt.Errorf("--adopt: %w", err)
	}
	for name, into := range map[string]*string{gossipFile: &f.GossipKeys[0], adminKeyFile: &f.client.APIKey} {
		text, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			return fmt.Errorf("--adopt: %w", err)
		}
		*into = strings.TrimSpace(string(text))
		if *into == "" || strings.ContainsAny(*into, ", \n") {
			return fmt.Errorf("--adopt: %s must hold exactly one key", filepath.Join(from, name))
		}
	}
	return nil
}

func (f *folder) checkNotFounded(ctx context.Context) error {
	for _, m := range f.Nodes {
		if seen, err := look(ctx, m.url()); err == nil && seen.ready {
			return fmt.Errorf("%s is part of a running cluster, so no other must be bootstrapped: leave out --found", m.Name)
		}
	}
	return nil
}

// loadAuthorities returns the one that signs, and brings those of the client file up to date.
func (f *folder) loadAuthorities() (signer *certs.Authority, err error) {
	f.client.Authorities = nil
	for i, number := range f.Authorities {
		authority := f.made
		if authority == nil || i < len(f.Authorities)-1 {
			if authority, err = certs.OpenAuthority(f.authorityDir(number)); err != nil {
				return nil, err
			}
		}
		f.client.Authorities = append(f.client.Authorities, authority.PEM()...)
		if i == 0 {
			signer = authority
		}
	}
	return signer, nil
}

// issue makes a bundle for each node.
func (f *folder) issue(founding bool, validity time.Duration) (bundles []*Bundle, expiry time.Time, err error) {
	signer, err := f.loadAuthorities()
	if err != nil {
		return nil, expiry, err
	}
	now := time.Now()
	validity = min(validity, signer.Expiry().Sub(now)) // an authority in its last year must still serve for its own rotation
	for _, m := range f.Nodes {
		node, err := signer.NewNode(m.Name, append(slices.Clone(m.Hosts), sharedName), now, validity)
		if err != nil {
			return nil, expiry, err
		}
		pair, err := node.PEM()
		if err != nil {
			return nil, expiry, err
		}
		founder := founding && !m.Replica
		b := &Bundle{Format: format, edition: f.edition, Settings: f.ownSettings(m, founder), Authorities: string(f.client.Authorities), Certificate: string(pair), GossipKeys: f.GossipKeys, Bucket: f.Bucket}
		maps.Copy(b.Settings, f.Settings)
		if founder {
			b.AdminKey = f.client.APIKey
		}
		certificate, _ := pem.Decode(pair)
		if f.Step > 0 {
			f.Issued = append(f.Issued, fingerprint(certificate.Bytes))
		}
		bundles = append(bundles, b)
	}
	return bundles, now.Add(validity), nil
}

// write saves the state after everything that follows from it, and only then deletes what it no longer names.
func (f *folder) write(bundles []*Bundle, before *folder) error {
	if f.made != nil {
		if err := f.made.Write(f.authorityDir(f.Authorities[len(f.Authorities)-1]), true); err != nil {
			return err
		}
	}
	if err := f.writeBackupFiles(); err != nil {
		return err
	}
	var urls []string
	for _, m := range f.Nodes {
		urls = append(urls, m.url())
	}
	added := slices.DeleteFunc(f.client.URLs, func(url string) bool { // what the operator has added, such as a load balancer
		return slices.ContainsFunc(slices.Concat(before.Nodes, f.Nodes), func(m member) bool { return m.url() == url })
	})
	f.client.URLs = append(urls, added...)
	files := map[string][]byte{clientFile: f.client.Bytes(), certs.CAFile: f.client.Authorities}
	if f.Kubernetes == nil { // pods are behind a Service
		maps.Copy(files, balancerFiles(f.Nodes))
	}
	for _, b := range bundles {
		files[b.name()+".bundle"] = encode(b)
	}
	for name, content := range files {
		if err := atomicfile.WriteBytes(f.path(name), content); err != nil {
			return err
		}
	}
	if err := os.Chmod(f.path(certs.CAFile), 0o644); err != nil {
		return err
	}
	for _, name := range before.names() {
		if !slices.ContainsFunc(f.names(), func(kept string) bool { return strings.EqualFold(kept, name) }) {
			if err := os.RemoveAll(f.path(name + ".bundle")); err != nil {
				return err
			}
		}
	}
	if err := atomicfile.WriteBytes(f.path(stateFile), encode(f)); err != nil {
		return err
	}
	if len(before.Authorities) > len(f.Authorities) {
		return os.RemoveAll(f.authorityDir(before.Authorities[1]))
	}
	return nil
}

func (f *folder) report(out io.Writer, r Request, founding bool, expiry time.Time) {
	fmt.Fprintf(out, "%s has a bundle for each of %s, with certificates that are valid until %s.\n", f.dir, strings.Join(f.names(), ", "), date(expiry))
	reportExpiry(out, r, expiry)
	if f.client.APIKey == "" {
		fmt.Fprintf(out, "%s has no API key: enter one.\n", f.path(clientFile))
	}
	switch {
	case founding:
		first := f.Nodes[0].Name
		fmt.Fprintf(out, "Keep the folder secret, and keep a copy. Install each bundle on its machine, and wait for the cluster:\n\n"+
			"  ssh root@%s stemedb setup - < %s\n  stemectl --client-file %s cluster wait\n", f.Nodes[0].Hosts[0], f.path(first+".bundle"), f.path(clientFile))
	case len(r.Rotate) > 0 || f.Step > 0:
		fmt.Fprintln(out, f.nextStep())
	default:
		fmt.Fprintln(out, "Install those that you need with `stemedb setup`. They only join a running cluster; if it has never started, add --found.")
	}
}

// reportExpiry says why certificates are valid for less time than was requested, if they are.
func reportExpiry(out io.Writer, r Request, expiry time.Time) {
	if expiry.Before(time.Now().Add(r.Validity - time.Hour)) {
		fmt.Fprintln(out, "The CA expires on that day: replace it with --rotate authority.")
	}
}

func (f *folder) writeFailed(err error) error {
	return fmt.Errorf("write to %s: %w; repeat the command once that is corrected", f.dir, err)
}

func (f *folder) path(name string) string { return filepath.Join(f.dir, name) }

func (f *folder) authorityDir(number int) string { return f.path("authority-" + strconv.Itoa(number)) }

// newAuthority gives each one a name of its own, because OpenSSL tells authorities apart by their names.
func newAuthority() (*certs.Authority, error) {
	return certs.NewAuthority("StemeDB cluster CA "+rand.Text()[:8], time.Now(), authorityValidity)
}

func newSecret() string {
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // it never fails
	return hex.EncodeToString(secret[:])
}
