// Command screenshots takes the pictures of the console in docs/images. It starts three nodes with
// the demonstration corpus, one with the example table and one with an agent's memory, and has
// Chromium draw each page. Run `make build && go run ./tests/screenshots`. The pictures use
// DejaVu Sans, which Debian falls back to unless the font Inter is installed.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

type options struct {
	bin, out, browser string
	serve             time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.bin, "bin", "bin", "folder with stemedb and pharma-ingest")
	flag.StringVar(&o.out, "out", "docs/images", "folder for the pictures")
	flag.StringVar(&o.browser, "browser", defaultBrowser(), "command that starts Chromium")
	flag.DurationVar(&o.serve, "serve", 0, "take no pictures: print the pages' addresses and serve them for this long")
	flag.Parse()
	if err := run(o); err != nil {
		fmt.Fprintln(os.Stderr, "screenshots:", err)
		os.Exit(1)
	}
}

// defaultBrowser prefers the headless shell, whose window is exactly as large as the picture.
func defaultBrowser() string {
	if path, err := exec.LookPath("chromium-headless-shell"); err == nil {
		return path
	}
	return "chromium"
}

type picture struct {
	name, address string
	// shows is a text that the page has once the node has learnt what the picture is about.
	shows  string
	height int
	dark   bool
}

func run(o options) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var nodes [3]string
	var folder string
	for i, scene := range []struct {
		nodes int
		stage func(ctx context.Context, node, keys string) error
	}{{3, o.stageCorpus}, {1, stageExample}, {1, stageMemory}} {
		cluster, err := localcluster.TemporaryOf(ctx, filepath.Join(o.bin, "stemedb"), "", scene.nodes, map[string]string{"truth-interval": "1s"})
		if err != nil {
			return err
		}
		defer cluster.Close()
		nodes[i], folder = cluster.URLs()[0], cluster.Dir()
		if err := scene.stage(ctx, nodes[i], filepath.Join(folder, "keys")); err != nil {
			return fmt.Errorf("load the claims: %w", err)
		}
	}
	corpus, example, memory := nodes[0], nodes[1], nodes[2]
	question := url.Values{"subject": {"Semaglutide:Obesity:2.4mg"}, "predicate": {"nausea_rate"}}
	for _, p := range []picture{
		{name: "overview", address: example + "/", height: 778},
		{name: "table", address: example + "/console/table", height: 712},
		{name: "list", address: corpus + "/console/table?entity=Semaglutide:*", height: 600},
		{name: "work", address: example + "/console/work", height: 756},
		{name: "sources", address: example + "/console/sources", shows: `<td data-label="Reliability"><b>`, height: 470},
		{name: "memory", address: memory + "/console/memory", height: 550},
		{name: "question", address: corpus + "/console/question?" + question.Encode(), height: 990},
		{name: "answer", address: corpus + "/console/question?" + question.Encode(), height: 518},
		{name: "cluster", address: corpus + "/console/cluster", height: 500, dark: true},
	} {
		if o.serve > 0 {
			fmt.Println(p.address)
		} else if err := o.take(ctx, p, filepath.Join(folder, "browser")); err != nil {
			return err
		}
	}
	select {
	case <-time.After(o.serve):
	case <-ctx.Done():
	}
	return nil
}

func (o options) take(ctx context.Context, p picture, profile string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if err := awaitFigures(ctx, p.address, p.shows); err != nil {
		return fmt.Errorf("wait for the figures of %s: %w", p.address, err)
	}
	file := filepath.Join(o.out, "console-"+p.name+".png")
	args := []string{
		"--headless", "--hide-scrollbars", "--disable-lcd-text", "--disable-background-networking",
		"--disable-component-update", "--user-data-dir=" + profile,
		fmt.Sprintf("--window-size=1168,%d", p.height), "--screenshot=" + file,
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // Chromium has none for root
	}
	if p.dark {
		args = append(args, "--blink-settings=preferredColorScheme=0")
	}
	if output, err := exec.CommandContext(ctx, o.browser, append(args, p.address)...).CombinedOutput(); err != nil {
		return fmt.Errorf("take %s (install Chromium, or name it with -browser): %w\n%s", file, err, output)
	}
	fmt.Println(file)
	return shrink(file)
}

// awaitFigures waits until a page has a text, and no note that its figures are being counted.
func awaitFigures(ctx context.Context, address, text string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return err
	}
	for {
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		page, err := io.ReadAll(response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil {
			return err
		}
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		if bytes.Contains(page, []byte(text)) && !bytes.Contains(page, []byte(`class="behind"`)) {
			return nil
		}
		time.Sleep(250 * time.Millisecond)
	}
}
