// Command screenshots takes the pictures of the console in docs/images. It starts three
// nodes, loads the demonstration corpus and a few claims that make work for a reviewer,
// and has Chromium draw each page. Run it with `make screenshots`.
package main

import (
	"context"
	"flag"
	"fmt"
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
	flag.StringVar(&o.browser, "browser", "chromium", "command that starts Chromium")
	flag.DurationVar(&o.serve, "serve", 0, "take no pictures: print the pages' addresses and serve them for this long")
	flag.Parse()
	if err := run(o); err != nil {
		fmt.Fprintln(os.Stderr, "screenshots:", err)
		os.Exit(1)
	}
}

type picture struct {
	name, path string
	height     int
	dark       bool
}

func run(o options) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cluster, err := localcluster.TemporaryOf(ctx, filepath.Join(o.bin, "stemedb"), "", 3, nil)
	if err != nil {
		return err
	}
	defer cluster.Close()
	derived, err := o.stage(ctx, cluster.URLs()[0], filepath.Join(cluster.Dir(), "keys"))
	if err != nil {
		return fmt.Errorf("load the claims: %w", err)
	}
	question := url.Values{"subject": {subject}, "predicate": {"nausea_rate"}}
	for _, p := range []picture{
		{name: "question", path: "/console/question?" + question.Encode(), height: 1170},
		{name: "find", path: "/?q=nausea", height: 520},
		{name: "work", path: "/console/work", height: 760},
		{name: "claim", path: "/console/claim/" + derived.String(), height: 800},
		{name: "cluster", path: "/console/cluster", height: 820, dark: true},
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
	return nil
}
