//go:build !linux

package raftlog

import (
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// diskFiles returns the machine's file system. Go has fdatasync only on Linux.
func diskFiles() types.VFS { return walfs.New() }
