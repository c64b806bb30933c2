package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// longestSilence is how long a source without a timeout may send nothing.
const longestSilence = 10 * time.Minute

// Fetcher fetches the sources of one run of a program. It is safe for concurrent use.
type Fetcher struct {
	// Notes takes warnings, and the messages of commands that succeed.
	Notes io.Writer

	transport http.RoundTripper // nil for the default
	mu        sync.Mutex
	// used are the variables that the sources have named.
	used []string
}

// stream is a table on its way. Reading it fails instead of ending if the table is not whole.
type stream struct {
	io.ReadCloser
	// name may be shown and stored. The extension of file hints at the format.
	name, file string
	// header is that of the reply to a download.
	header http.Header
}

// Open is a job.Fetch.
func (f *Fetcher) Open(ctx context.Context, from job.Origin, dir, member string, r table.Resources) (_ *mapping.Input, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	limit, late := from.Timeout, "it has not ended within"
	if limit == 0 {
		limit, late = longestSilence, "it has sent nothing for"
	}
	timer := time.AfterFunc(limit, func() { cancel(fmt.Errorf(`%s %v: in a job, give the source a longer "timeout"`, late, limit)) })
	defer timer.Stop()
	var in stream
	if from.URL != "" {
		in, err = f.download(ctx, from, time.Now().Add(limit))
	} else {
		in, err = f.run(ctx, from.Command, dir)
	}
	var file *table.File
	if err == nil {
		counted := &counter{Reader: in, progress: r.Progress}
		if from.Timeout == 0 {
			counted.silence = timer
		}
		file, err = table.Unpack(ctx, counted, in.file, member, r)
		_ = in.Close() // it was only read
	}
	if err == nil && from.URL != "" {
		file.Downloaded = true
		if err = markIfPaged(ctx, file, in, from); err != nil {
			err = errors.Join(err, file.Close())
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", in.name, f.Hide(cmp.Or(context.Cause(ctx), err)))
	}
	return &mapping.Input{File: file, Path: in.name}, nil
}

// counter tells how much has come, and refuses a stream without content.
type counter struct {
	io.Reader
	progress func(string)
	bytes    int
	// silence, if it is not nil, starts anew after each read, and stops at the end.
	silence *time.Timer
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	switch {
	case c.silence == nil:
	case err == nil:
		c.silence.Reset(longestSilence)
	default:
		c.silence.Stop()
	}
	c.bytes += n
	if c.progress != nil {
		c.progress(fmt.Sprintf("%.1f MiB received", float64(c.bytes)/(1<<20)))
	}
	if c.bytes == 0 && errors.Is(err, io.EOF) {
		err = errors.New("it is empty: even a table without rows needs its header, or [] in JSON")
	}
	return n, err
}
