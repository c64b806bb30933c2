package index

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

func TestASyncOrCloseWritesTheBufferOfATable(t *testing.T) {
	const name, block = "000001.sst", "a block"
	for operation, finish := range map[string]func(vfs.File) error{
		"Sync":     vfs.File.Sync,
		"SyncData": vfs.File.SyncData,
		"SyncTo":   func(f vfs.File) error { _, err := f.SyncTo(int64(len(block))); return err },
		"Close":    vfs.File.Close,
	} {
		t.Run(operation, func(t *testing.T) {
			write := func(disk vfs.FS) error {
				f, err := disk.Create(name, vfs.WriteCategoryUnspecified)
				if err != nil {
					t.Fatal(err)
				}
				table := newBufferedTable(f)
				if _, err := table.Write([]byte(block)); err != nil {
					t.Fatalf("a small write has reached the disk: %v", err)
				}
				return finish(table)
			}
			disk := vfs.NewMem()
			if err := write(disk); err != nil {
				t.Fatal(err)
			}
			if info, err := disk.Stat(name); err != nil || info.Size() != int64(len(block)) {
				t.Errorf("the file is %v, %v", info, err)
			}
			full := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if op.Kind == errorfs.OpFileWrite {
					return errorfs.ErrInjected
				}
				return nil
			}))
			if err := write(full); !errors.Is(err, errorfs.ErrInjected) {
				t.Errorf("on a full disk: %v", err)
			}
		})
	}
}
