package raftlog

import (
	"errors"
	"io/fs"
	"path/filepath"
	"syscall"

	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// diskFiles returns the machine's file system, on which segments are synced with fdatasync. Unlike
// fsync, that does not wait for the time of the last change to be stored. walFile syncs their names.
func diskFiles() types.VFS { return dataSyncFiles{walfs.New()} }

type dataSyncFiles struct{ types.VFS }

// Create implements types.VFS.
func (d dataSyncFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := d.VFS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	return withDataSync(file, filepath.Join(dir, name)), nil
}

// OpenWriter implements types.VFS.
func (d dataSyncFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	file, err := d.VFS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	return withDataSync(file, filepath.Join(dir, name)), nil
}

// withDataSync leaves a file as it is if raft-wal does not show its descriptor.
func withDataSync(file types.WritableFile, path string) types.WritableFile {
	descriptor, ok := file.(syscall.Conn)
	if !ok {
		return file
	}
	return &dataSyncFile{WritableFile: file, descriptor: descriptor, path: path}
}

type dataSyncFile struct {
	types.WritableFile
	descriptor syscall.Conn
	path       string
}

// Sync implements types.WritableFile.
func (f *dataSyncFile) Sync() error {
	raw, err := f.descriptor.SyscallConn()
	if err != nil {
		return err
	}
	var failure error
	err = raw.Control(func(fd uintptr) {
		failure = syscall.Fdatasync(int(fd))
		for errors.Is(failure, syscall.EINTR) {
			failure = syscall.Fdatasync(int(fd))
		}
	})
	if err != nil { // Control fails only for that reason, but with an error that is not exported
		failure = fs.ErrClosed
	}
	if failure != nil {
		return &fs.PathError{Op: "sync", Path: f.path, Err: failure}
	}
	return nil
}
