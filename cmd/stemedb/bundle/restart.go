package bundle

import (
	"crypto/tls"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/net/certs"
	"github.com/stemedb/stemedb/node/identity"
)

// firstStartSettings are those with which a node bootstraps a cluster or finds one. A member knows its cluster from its data.
var firstStartSettings = []string{"bootstrap-expect", "join", "root-api-key-file"}

// needsRestart reports whether the node must be restarted to use files, which are all that it reads only when it starts.
func (m *Machine) needsRestart(installed record, files map[string]string, dataDir string) bool {
	if installed.Started == fingerprint(encode(files)) {
		return false
	}
	if identity.Peek(dataDir).ClusterID == "" {
		return true
	}

	current := map[string]string{}
	for _, name := range []string{certs.CAFile, gossipFile, adminKeyFile, settingsFile} {
		if text, err := os.ReadFile(m.path(name)); err == nil {
			current[name] = string(text)
		}
	}
	if installed.Started != fingerprint(encode(current)) {
		return true // nobody knows which files the node has read
	}
	return !maps.Equal(withoutFirstStart(current), withoutFirstStart(files))
}

// withoutFirstStart returns what still matters of a node's files once it is a member of a cluster.
func withoutFirstStart(files map[string]string) map[string]string {
	kept := maps.Clone(files)
	delete(kept, adminKeyFile)
	kept[settingsFile] = assignment.ReplaceAllStringFunc(files[settingsFile], func(line string) string {
		variable := assignment.FindStringSubmatch(line)[1]
		if slices.ContainsFunc(firstStartSettings, func(name string) bool { return settings.Setting{Name: name}.Env() == variable }) {
			return ""
		}
		return line
	})
	return kept
}

// certificateHasExpired reports whether the installed certificate has expired. Those of the other nodes then usually have too.
func (m *Machine) certificateHasExpired() bool {
	pair, err := tls.LoadX509KeyPair(m.path(certificateFile), m.path(certificateFile))
	return err == nil && time.Now().After(pair.Leaf.NotAfter)
}
