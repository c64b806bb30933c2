package operate

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/version"
)

func DebugCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "debug", Short: "Collect information for a bug report",
		Example: "  stemectl cluster debug dump",
	}
	var file string
	dump := &cobra.Command{
		Use: "dump", Short: "Write a support bundle with the state of every node",
		Long: `Write a support bundle (tar.gz) with the state of every node given by --url: health, readiness,
members, metrics and the findings of "stemectl cluster doctor". With an admin API key it also has the
effective settings and the leader's view of the members.

Secrets are masked. The bundle contains no claims, but it does contain addresses and node names.`,
		Example: "  stemectl cluster debug dump --file bundle.tar.gz",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if file == "" {
				file = "stemedb-debug-" + time.Now().UTC().Format("20060102T150405Z") + ".tar.gz"
			}
			if err := dump(cmd.Context(), a, file); err != nil {
				return err
			}
			if atomicfile.IsStream(file) { // which may be the standard output
				return nil
			}
			line := file
			if a.ForPeople(cmd) {
				line = fmt.Sprintf("Wrote the support bundle %s. It has no claims or secrets, but addresses and node names.", file)
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), line)
			return err
		},
	}
	dump.Flags().StringVar(&file, "file", "", "name of the bundle (default: stemedb-debug-TIME.tar.gz); never overwritten")
	cmd.AddCommand(dump)
	return cmd
}

// dump writes the bundle. What could not be had is in it as the error.
func dump(ctx context.Context, a *shell.App, file string) (err error) {
	seen, d, err := examine(ctx, a)
	if err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	var out bytes.Buffer
	packed := gzip.NewWriter(&out)
	b := &bundle{tar: tar.NewWriter(packed), secret: a.APIKey, at: time.Now()}
	b.json("stemectl.json", map[string]any{"version": version.Number(), "commit": version.Commit(), "go": version.Go(), "time": b.at.UTC(), "urls": c.Endpoints()})
	b.json("doctor.json", d)
	judged, autopilotErr := c.Autopilot(ctx)
	b.answer("autopilot.json", judged, autopilotErr)
	for i, s := range seen {
		dir := fmt.Sprintf("node-%d", i+1)
		if s.Health != nil {
			dir = s.Health.Node
		}
		b.json(path.Join(dir, "status.json"), s)
		b.file(path.Join(dir, "metrics.txt"), s.MetricsText)
		settings, settingsErr := c.Settings(ctx, i)
		b.answer(path.Join(dir, "settings.json"), settings, settingsErr)
	}
	if err := errors.Join(b.err, b.tar.Close(), packed.Close()); err != nil {
		return err
	}

	if err := atomicfile.WriteOutputBytes(ctx, file, atomicfile.WriteNew, out.Bytes()); err != nil {
		return fmt.Errorf("write the bundle: %w", err)
	}
	return nil
}

// bundle writes files into an archive; the first error stays.
type bundle struct {
	tar    *tar.Writer
	secret string // replaced wherever it occurs
	at     time.Time
	err    error
}

func (b *bundle) answer(name string, value any, err error) {
	if err != nil {
		value = map[string]string{"error": err.Error()}
	}
	b.json(name, value)
}

func (b *bundle) json(name string, value any) {
	raw, err := json.MarshalIndent(value, "", "  ")
	b.err = errors.Join(b.err, err)
	b.file(name, raw)
}

func (b *bundle) file(name string, content []byte) {
	if b.secret != "" {
		content = bytes.ReplaceAll(content, []byte(b.secret), []byte("********"))
	}
	name = strings.TrimLeft(path.Clean("/"+name), "/")
	err := b.tar.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content)), ModTime: b.at})
	if err == nil {
		_, err = b.tar.Write(content)
	}
	b.err = errors.Join(b.err, err)
}
