package fetch

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/stemedb/stemedb/importer/job"
)

const (
	// lingering is how long the output may stay open once a command has ended.
	lingering = 10 * time.Second
	// Of a command's messages, the last are kept and fewer are shown, so that no secret is cut before it is hidden.
	keptMessages, shownMessages = 64 << 10, 2 << 10
)

func (f *Fetcher) run(ctx context.Context, c job.Command, dir string) (in stream, _ error) {
	in.name = "command output"
	words, err := f.words(c)
	if err != nil {
		return in, err
	}
	ctx, cancel := context.WithCancel(ctx)
	reader, writer := io.Pipe()
	context.AfterFunc(ctx, func() { reader.CloseWithError(ctx.Err()) })
	var messages tail
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = dir, writer, &messages, lingering
	isolate(cmd)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err := cmd.Run()
		said := hide(string(messages), f.secrets(true))
		said = strings.TrimSpace(strings.ToValidUTF8(said[max(len(said)-shownMessages, 0):], ""))
		if said != "" {
			said = "\n  " + strings.ReplaceAll(said, "\n", "\n  ")
		}
		if err != nil {
			err = fmt.Errorf("the command failed (%w)%s", err, said)
		} else if said != "" {
			fmt.Fprintf(f.Notes, "a command says:%s\n", said)
		}
		writer.CloseWithError(err)
	}()
	in.ReadCloser = output{reader, func() { cancel(); <-ended }}
	return in, nil
}

// words returns the program and its arguments. A line fails if any of its commands does, so that
// "export | filter" cannot give half a table.
func (f *Fetcher) words(c job.Command) (words []string, _ error) {
	if c.Line != "" {
		f.noteVariables(c.Line)
		if _, err := exec.LookPath("bash"); err == nil {
			return []string{"bash", "-euo", "pipefail", "-c", c.Line}, nil
		}
		return []string{"sh", "-euc", "(set -o pipefail) 2>/dev/null && set -o pipefail; " + c.Line}, nil
	}
	for _, written := range c.Words {
		word, err := f.expand(written, nil)
		if err != nil {
			return nil, err
		}
		words = append(words, word)
	}
	return words, nil
}

// output is that of a command, which has ended when Close returns.
type output struct {
	io.Reader
	end func()
}

func (o output) Close() error {
	o.end()
	return nil
}

// tail keeps the last lines that were written to it.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	*t = append(*t, p...)
	if len(*t) > 2*keptMessages {
		kept := (*t)[len(*t)-keptMessages:]
		*t = bytes.Clone(kept[bytes.IndexByte(kept, '\n')+1:])
	}
	return len(p), nil
}
