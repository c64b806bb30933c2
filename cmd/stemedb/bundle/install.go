package bundle

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/net/certs"
	"github.com/stemedb/stemedb/node/identity"
)

// DefaultDataDir is where the packages keep a node's data.
const DefaultDataDir = "/var/lib/stemedb"

// Machine is where a bundle is installed.
type Machine struct {
	// SettingsDir is absolute. DataDir is used if the settings there name none.
	SettingsDir, DataDir string
	// NoStart leaves systemd alone. Force installs a bundle that seems to be meant for another time or place.
	NoStart, Force bool
	Out            io.Writer
	Systemctl      func(ctx context.Context, args ...string) (output string, err error)
	LookUp         func(ctx context.Context, host string) ([]string, error)
}

// record says which bundle is installed.
type record struct {
	edition
	// Started is the fingerprint of all that a node reads only when it starts, once Install has started it with
	// that, or with files that differ only in the settings of a first start.
	Started string `json:"started,omitempty"`
}

// Install checks a bundle against the machine, puts its files in place, and starts the node or
// restarts it. A member of a cluster keeps running if only its certificate and the settings of a first start change.
func (m *Machine) Install(ctx context.Context, b *Bundle) error {
	certificate, err := b.verify()
	if err != nil {
		return err
	}
	if err := m.checkService(ctx); err != nil {
		return err
	}
	old, err := os.ReadFile(m.path(settingsFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w; run this command as root", err)
	}
	newBlock, err := b.blockFor(m.SettingsDir)
	if err != nil {
		return err
	}
	own, notes := ownLines(string(old), newBlock)
	if own, err = m.withDataDir(own); err != nil {
		return err
	}
	effective, err := resolve(newBlock + own)
	if err != nil {
		return fmt.Errorf("%s: %w", m.path(settingsFile), err)
	}
	var installed record
	if text, err := os.ReadFile(m.path(recordFile)); err == nil && json.Unmarshal(text, &installed) != nil {
		installed = record{} // the authority then tells whose node this is
	}
	dataDir := valueOf(effective, "data-dir")
	if err := cmp.Or(m.checkAddress(ctx, effective), m.checkData(b, installed, dataDir)); err != nil {
		return err
	}
	files := map[string]string{certs.CAFile: b.Authorities, gossipFile: strings.Join(b.GossipKeys, "\n") + "\n", settingsFile: newBlock + own}
	if b.AdminKey != "" {
		files[adminKeyFile] = b.AdminKey + "\n"
	}
	readAtStart := fingerprint(encode(files))
	restart := m.needsRestart(installed, files, dataDir)
	installed.Started = readAtStart
	if restart {
		installed.Started = ""
	}
	expired := m.certificateHasExpired()
	files[certificateFile], files[recordFile] = b.Certificate, string(encode(record{b.edition, installed.Started}))
	if err := m.replace(b, files, own); err != nil {
		return err
	}
	for _, note := range notes {
		fmt.Fprintf(m.Out, "%s: %s.\n", m.path(settingsFile), note)
	}
	fmt.Fprintf(m.Out, "The bundle of %s is installed, and its certificate is valid until %s.\n", b.name(), date(certificate.NotAfter))
	if m.NoStart {
		fmt.Fprintf(m.Out, "Unless you are about to restore a backup, start the node. Restart it if it runs and more than its certificate is new. Without systemd: set -a; . %s; stemedb serve\n", m.path(settingsFile))
	} else {
		if err := m.start(ctx, effective, fingerprint(certificate.Raw), restart, expired); err != nil {
			return err
		}
		if err := atomicfile.WriteBytes(m.path(recordFile), encode(record{b.edition, readAtStart})); err != nil {
			return err
		}
	}
	if valueOf(effective, "root-api-key-file") == m.path(adminKeyFile) {
		return nil
	}
	return os.RemoveAll(m.path(adminKeyFile))
}

func (m *Machine) path(name string) string { return filepath.Join(m.SettingsDir, name) }

// withDataDir adds the data directory to the operator's lines if they name none.
func (m *Machine) withDataDir(own string) (string, error) {
	effective, err := resolve(own)
	if err != nil {
		return "", fmt.Errorf("%s: %w", m.path(settingsFile), err)
	}
	switch named := valueOf(effective, "data-dir"); {
	case named == "":
		line, err := settingLine("data-dir", cmp.Or(m.DataDir, DefaultDataDir))
		return own + line, err
	case m.DataDir != "" && m.DataDir != filepath.Clean(named):
		return "", fmt.Errorf("%s keeps the data in %s: change it there, or leave out --data-dir", m.path(settingsFile), named)
	}
	return own, nil
}

// checkAddress notices a bundle on the wrong machine, and a name that would lead the others astray.
func (m *Machine) checkAddress(ctx context.Context, effective []settings.Effective) error {
	if m.Force {
		return nil
	}
	host, _, _ := net.SplitHostPort(valueOf(effective, "cluster-addr"))
	ip := net.ParseIP(host)
	if ip.IsUnspecified() {
		// Debian lists a machine's own name as 127.0.1.1, and gossip would tell that to the others.
		name := valueOf(effective, "advertise-addr")
		found, _ := m.LookUp(ctx, name) // the node waits for a name that is not known yet
		if len(found) > 0 && !slices.ContainsFunc(found, func(a string) bool { return !net.ParseIP(a).IsLoopback() }) {
			return fmt.Errorf("on this machine %s stands for %s, which other machines cannot reach: correct /etc/hosts, or prepare the node with its IP address; if all nodes are here, add --force", name, found[0])
		}
		return nil
	}
	own, err := net.InterfaceAddrs()
	if err == nil && ip != nil && !ip.IsLoopback() && !slices.ContainsFunc(own, func(a net.Addr) bool { return strings.HasPrefix(a.String(), ip.String()+"/") }) {
		err = fmt.Errorf("the bundle is for %s at %s, and this machine does not have that address: install its own bundle, or prepare the node with the right address", valueOf(effective, "node-id"), host)
	}
	return err
}

// checkData refuses a bundle that does not continue what the machine has.
func (m *Machine) checkData(b *Bundle, installed record, dataDir string) error {
	who := identity.Peek(dataDir)
	trusted, _ := os.ReadFile(m.path(certs.CAFile))
	ours := installed.Folder == b.Folder || len(trusted) > 0 && strings.Contains(b.Authorities, string(trusted))
	const startAfresh = "To set up a new node here, stop the old one and move its data away. If it is to join a cluster that exists, `stemedb set-aside` does that"
	switch {
	case who.NodeID != "" && who.NodeID != b.name():
		return fmt.Errorf("%s has the data of the node %s, but the bundle is for %s. %s", dataDir, who.NodeID, b.name(), startAfresh)
	case m.Force:
	case who.NodeID != "" && !ours:
		return fmt.Errorf("%s has the data of a cluster with another CA. %s; to give the old one these keys, add --force", dataDir, startAfresh)
	case installed.Folder == b.Folder && installed.Serial > b.Serial:
		return fmt.Errorf("this is bundle %d of %s, and %d is installed: give the newest one, or add --force to go back", b.Serial, b.name(), installed.Serial)
	}
	return nil
}

// replace writes the files beside their places, lets the node's own rules judge them there, and
// then moves them in. They belong to the owner and group of the settings folder.
func (m *Machine) replace(b *Bundle, files map[string]string, own string) error {
	staged := m.path(".setup")
	defer os.RemoveAll(staged)
	if err := os.MkdirAll(staged, 0o700); err != nil {
		return fmt.Errorf("%w; run this command as root", err)
	}
	folder, err := os.Stat(m.SettingsDir)
	if err != nil {
		return err
	}
	for name, content := range files {
		path := filepath.Join(staged, name)
		err := atomicfile.WriteBytes(path, []byte(content))
		if owner, known := folder.Sys().(*syscall.Stat_t); err == nil && known {
			err = cmp.Or(os.Chown(path, int(owner.Uid), int(owner.Gid)), os.Chmod(path, 0o640))
		}
		if err != nil {
			return err
		}
	}
	trial, err := b.blockFor(staged)
	if err != nil {
		return err
	}
	effective, err := resolve(trial + own)
	if err == nil {
		_, err = settings.Build(effective)
	}
	if err != nil {
		return fmt.Errorf("the node would not start with the bundle and your lines in %s, so nothing was changed: %w", m.path(settingsFile), err)
	}
	// The record comes first, so that the command can be repeated, and the settings last, when all that they name is there.
	for _, name := range []string{recordFile, certs.CAFile, gossipFile, adminKeyFile, certificateFile, settingsFile} {
		if _, has := files[name]; has {
			if err := os.Rename(filepath.Join(staged, name), m.path(name)); err != nil {
				return err
			}
		}
	}
	return nil
}
