package atomicfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// maxLinks is how many symbolic links in a row are followed, as on Linux.
const maxLinks = 40

// Target is what the path of an output leads to.
type Target struct {
	// Path need not exist.
	Path string
	// Stream says that it is a pipe, a device or an open file descriptor, which is written into and never replaced.
	Stream bool
}

// Resolve follows the symbolic links at the end of a path that a user has named. It refuses a link, a pipe or a
// device that another user has put into a world-writable folder, since that user would choose where the output goes.
func Resolve(path string) (Target, error) {
	for links := range maxLinks {
		folder, name := filepath.Split(path)
		folder, err := filepath.EvalSymlinks(folder + ".")
		if err != nil {
			return Target{Path: path}, nil //nolint:nilerr // the caller makes the folder, or reports it when it writes
		}
		if links > 0 {
			path = filepath.Join(folder, name)
		}
		if folder == "/dev/fd" || strings.HasPrefix(folder, "/proc/") && filepath.Base(folder) == "fd" {
			return Target{Path: path, Stream: true}, nil
		}

		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return Target{Path: path}, nil
		}
		if err != nil {
			return Target{}, err
		}
		if info.Mode()&(fs.ModeSymlink|fs.ModeNamedPipe|fs.ModeDevice|fs.ModeSocket) == 0 {
			return Target{Path: path}, nil
		}
		if err := checkOwner(folder, info); err != nil {
			return Target{}, err
		}
		if info.Mode()&fs.ModeSymlink == 0 {
			return Target{Path: path, Stream: true}, nil
		}

		path, err = os.Readlink(path)
		if err != nil {
			return Target{}, err
		}
		if !filepath.IsAbs(path) {
			path = folder + string(filepath.Separator) + path // Join would remove a ".." that follows a link
		}
	}
	return Target{}, fmt.Errorf("the symbolic links at %s form a loop: name another file", path)
}

func checkOwner(folder string, file fs.FileInfo) error {
	info, err := os.Stat(folder)
	if err != nil {
		return err
	}
	if info.Mode().Perm()&0o002 != 0 && isAnotherUsers(file) {
		return fmt.Errorf("%s is another user's link, pipe or device in a folder that everybody can write to: name another file",
			filepath.Join(folder, file.Name()))
	}
	return nil
}

// IsStream reports whether an output to a path would be written into a pipe or a device.
func IsStream(path string) bool {
	target, err := Resolve(path)
	return err == nil && target.Stream
}

// WriteOutput fills an output that a user has named. If that leads to a regular file or to none, it calls write,
// which is Write, WriteDocument or WriteNew. A stream keeps what it has got if fill fails.
func WriteOutput(ctx context.Context, path string, write func(string, func(io.Writer) error) error, fill func(io.Writer) error) error {
	target, err := Resolve(path)
	if err != nil {
		return err
	}
	if !target.Stream {
		return write(target.Path, fill)
	}

	stream, err := openStream(ctx, target.Path)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { stream.Close() })() // the reader may have stopped reading
	return errors.Join(fill(stream), stream.Close())
}

// WriteOutputBytes is WriteOutput for content that is already in memory.
func WriteOutputBytes(ctx context.Context, path string, write func(string, func(io.Writer) error) error, content []byte) error {
	return WriteOutput(ctx, path, write, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// openStream waits until a pipe has a reader. If the context ends first, it ends the wait by being that reader.
func openStream(ctx context.Context, path string) (*os.File, error) {
	opened := make(chan struct{})
	defer close(opened)
	defer context.AfterFunc(ctx, func() {
		if reader, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0); err == nil {
			<-opened
			reader.Close()
		}
	})()

	stream, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, errors.Join(ctx.Err(), stream.Close())
	}
	return stream, nil
}
