package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// ErrUnable means that file systems cannot be mounted here.
var ErrUnable = errors.New("a file system cannot be mounted here (it takes root, a loop device, mkfs.ext4, mount and fsfreeze)")

// errNotMounted is returned by Freeze and CutPower for a disk that Repower could not mount again. The
// kernel would apply them to the file system that holds the empty folder, which is the machine's own.
var errNotMounted = errors.New("the disk is not mounted")

// thawAfter is when a disk is thawed whatever becomes of who has frozen it, in
// seconds.
const thawAfter = "180"

// Disk is a mounted file system. Its methods are for one goroutine at a time.
type Disk struct {
	// Dir is where it is mounted.
	Dir string

	image   string
	mounted bool
	thawer  *exec.Cmd // while it is frozen
}

// Mount makes a file system of a size in MiB in the file NAME.img below a folder,
// and mounts it on the folder NAME there. The file takes space as it fills.
func Mount(dir, name string, size int) (*Disk, error) {
	for _, tool := range []string{"mkfs.ext4", "mount", "umount", "fsfreeze"} {
		if _, err := exec.LookPath(tool); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrUnable, err)
		}
	}
	d := &Disk{Dir: filepath.Join(dir, name), image: filepath.Join(dir, name+".img")}
	if err := errors.Join(os.WriteFile(d.image, nil, 0o600), os.Truncate(d.image, int64(size)<<20), os.Mkdir(d.Dir, 0o700)); err != nil {
		return nil, fmt.Errorf("make a disk: %w", err)
	}
	if err := run("mkfs.ext4", "-q", "-m", "0", d.image); err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %w", ErrUnable, err), d.remove())
	}
	if err := d.mount(); err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %w", ErrUnable, err), d.remove())
	}
	return d, nil
}

func run(name string, args ...string) error {
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, out)
	}
	return nil
}

func (d *Disk) mount() error {
	if err := run("mount", "-o", "loop", d.image, d.Dir); err != nil {
		return err
	}

	d.mounted = true
	return nil
}

// umount waits up to five seconds for a busy disk. A process that another test has just forked holds
// copies of all open files until it starts its program.
func (d *Disk) umount() error {
	deadline := time.Now().Add(5 * time.Second)
	for {
		err := run("umount", d.Dir)
		if err == nil {
			d.mounted = false
			return nil
		}
		if !strings.Contains(err.Error(), "busy") || time.Now().After(deadline) {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// remove leaves nothing of a disk that is not mounted.
func (d *Disk) remove() error { return errors.Join(os.Remove(d.Dir), os.Remove(d.image)) }

// Unmount gives the disk back, and removes it; no process may use it any more.
func (d *Disk) Unmount() error { return errors.Join(d.Thaw(), d.umount(), d.remove()) }

// Freeze makes every write to the disk wait.
func (d *Disk) Freeze() error {
	if !d.mounted {
		return fmt.Errorf("freeze %s: %w", d.Dir, errNotMounted)
	}

	d.thawer = exec.Command("sh", "-c", `sleep "$1" && fsfreeze -u "$2"`, "sh", thawAfter, d.Dir)
	d.thawer.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // it outlives this process
	if err := d.thawer.Start(); err != nil {
		d.thawer = nil
		return fmt.Errorf("freeze a disk: %w", err)
	}
	return run("fsfreeze", "-f", d.Dir)
}

// Thaw ends Freeze. It does nothing for a disk that is not frozen.
func (d *Disk) Thaw() error {
	if d.thawer == nil {
		return nil
	}
	err := run("fsfreeze", "-u", d.Dir)
	_ = syscall.Kill(-d.thawer.Process.Pid, syscall.SIGKILL)
	_ = d.thawer.Wait() // it was killed
	d.thawer = nil
	return err
}

// Fill takes what is free on the disk, but for some bytes, with a file. It writes
// hardly anything, so that others' writes do not wait for it.
func (d *Disk) Fill(name string, leave int64) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("fill a disk: %w", err)
		}
	}()
	var s syscall.Statfs_t
	if err := syscall.Statfs(d.Dir, &s); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(d.Dir, name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if take := int64(s.Bavail*uint64(s.Bsize)) - leave; take > 0 {
		if err := allocate(file, take); err != nil && (leave > 0 || !errors.Is(err, syscall.ENOSPC)) {
			return err
		}
	}
	if leave > 0 {
		return nil
	}
	// A large write can fail as a whole and leave some blocks free, so the rest is taken in small ones.
	for sector := make([]byte, 512); ; {
		if _, err := file.Write(sector); errors.Is(err, syscall.ENOSPC) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// Free removes what Fill has made.
func (d *Disk) Free(names ...string) error {
	for _, name := range names {
		if err := os.Remove(filepath.Join(d.Dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Sync writes everything to the disk, as it is after a copy was put there.
func (d *Disk) Sync() error { return run("sync", "-f", d.Dir) }

// CutPower stops the disk where it is. Its users see errors, and have to end
// before Repower.
func (d *Disk) CutPower() error {
	if !d.mounted {
		return fmt.Errorf("cut the power of %s: %w", d.Dir, errNotMounted)
	}

	if err := shutdown(d.Dir); err != nil {
		return fmt.Errorf("cut the power of a disk: %w", err)
	}
	return nil
}

// Repower mounts the disk again after CutPower, with what had reached it.
func (d *Disk) Repower() error { return errors.Join(d.umount(), d.mount()) }
