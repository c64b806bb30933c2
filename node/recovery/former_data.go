package recovery

import (
	"path/filepath"

	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// formerNode is the data that a node had before a restore, as its folders. It has two if a move was interrupted.
type formerNode []string

// formerNodes returns what the node has had, the newest first.
func (p *restoreTarget) formerNodes() ([]formerNode, error) {
	folders, err := beforeRestores(p.dataDir)
	nodes := []formerNode{{p.dataDir, filepath.Join(p.dataDir, movingName)}}
	for _, folder := range folders {
		nodes = append(nodes, formerNode{folder})
	}
	return nodes, err
}

// folderWith returns the folder that has a file, or "".
func (n formerNode) folderWith(name string) string {
	for _, folder := range n {
		if has(folder, name) {
			return folder
		}
	}
	return ""
}

// clusterID is "" if it cannot be read.
func (n formerNode) clusterID() string {
	folder := n.folderWith(identity.FileName)
	if folder == "" {
		return ""
	}
	return identity.Peek(folder).ClusterID
}

// log returns the folder with the raft log, and the kind of that log. Both are "" if there is none.
func (n formerNode) log() (folder, kind string) {
	for _, folder := range n {
		if kind, err := raftlog.KindOf(folder); err == nil && kind != "" {
			return folder, kind
		}
	}
	return "", ""
}

// lastCommitted is the highest log index that the node is known to have served.
func (n formerNode) lastCommitted() (index uint64) {
	for _, folder := range n {
		index = max(index, raftlog.LastCommitted(folder))
	}
	return index
}
