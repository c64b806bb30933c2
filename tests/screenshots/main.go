// Command screenshots takes the pictures of the console in docs/images. It starts three
// nodes, loads the demonstration corpus and a few claims that make work for a reviewer,
// and has Chromium draw each page. Run it with `make screenshots`, with the font Inter installed.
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

	"github.com/stemedb/stemedb/internal/localcluster"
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
	name, path string
	// shows is a text that the page has once the node has learnt what the picture is about.
	shows  string
	height int
	dark   bool
}

func run(o options) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cluster, err := localcluster.TemporaryOf(ctx, filepath.Join(o.bin, "stemedb"), "", 3, map[string]string{"truth-interval": "1s"})
	if err != nil {
		return err
	}
	defer cluster.Close()
	if err := o.stage(ctx, cluster.URLs()[0], filepath.Join(cluster.Dir(), "keys")); err != nil {
		return fmt.Errorf("load the claims: %w", err)
	}
	question := url.Values{"subject": {subject}, "predicate": {"nausea_rate"}}
	table := url.Values{
		"entity": {"Liraglutide:Obesity:*", "Semaglutide:Obesity:*", "Semaglutide:Type2Diabetes:*", "Tirzepatide:Obesity:*", "Dulaglutide:Type2Diabetes:*"},
		"show":   {"nausea_rate", "weight_change_percent", "hba1c_change_percent", "mace_hazard_ratio", "diarrhea_rate"},
		"sort":   {"-nausea_rate"},
	}
	for _, p := range []picture{
		{name: "overview", path: "/", height: 756},
		{name: "table", path: "/console/table?" + table.Encode(), height: 910},
		{name: "question", path: "/console/question?" + question.Encode(), height: 1192},
		{name: "work", path: "/console/work", height: 819},
		{name: "sources", path: "/console/sources", shows: "likely", height: 599},
		{name: "cluster", path: "/console/cluster", height: 775, dark: true},
	} {
		address := cluster.URLs()[0] + p.path
		if o.serve > 0 {
			fmt.Println(address)
		} else if err := o.take(ctx, p, address, filepath.Join(cluster.Dir(), "browser")); err != nil {
			return err
		}
	}
	select {
	case <-time.After(o.serve):
	case <-ctx.Done():
	}
	return nil
}

func (o options) take(ctx context.Context, p picture, address, profile string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if err := awaitFigures(ctx, address, p.shows); err != nil {
		return fmt.Errorf("wait for the figures of %s: %w", address, err)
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
	if output, err := exec.CommandContext(ctx, o.browser, append(args, address)...).CombinedOutput(); err != nil {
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
