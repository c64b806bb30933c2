package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// earliestTime is the first second that a zip archive can record: 1980-01-01.
const earliestTime = 315532800

// versionPattern is the part of Semantic Versioning that dpkg, rpm and image tags all accept.
var versionPattern = regexp.MustCompile(`^((0|[1-9]\d*)\.){2}(0|[1-9]\d*)(-[0-9A-Za-z]+([.-][0-9A-Za-z]+)*)?$`)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	r, err := parseFlags(os.Args[1:])
	if err == nil {
		err = r.build(ctx)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "packaging:", err)
		os.Exit(1)
	}
}

func parseFlags(args []string) (*release, error) {
	r := &release{checksums: map[string]string{}}
	flags := flag.NewFlagSet("packaging", flag.ExitOnError)
	flags.StringVar(&r.source, "source", "../..", "root of the repository")
	flags.StringVar(&r.output, "output", "../../dist", "folder for the release")
	flags.StringVar(&r.version, "version", "", "version, such as 1.2.3 or 1.2.3-rc.1")
	flags.StringVar(&r.commit, "commit", "unknown", "commit that the programs report")
	flags.StringVar(&r.signingKey, "signing-key", "", "GnuPG key to sign with (default: no signatures)")
	flags.StringVar(&r.maintainer, "maintainer", "The StemeDB authors", "maintainer of the .deb and .rpm")
	seconds := flags.Int64("time", earliestTime, "time of all files, in Unix seconds")
	platforms := flags.String("platforms", "all", "OS/ARCH pairs, separated by commas or spaces, or host or all")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	r.time = time.Unix(max(*seconds, earliestTime), 0).UTC()
	r.version = strings.TrimPrefix(r.version, "v")
	if !versionPattern.MatchString(r.version) {
		return nil, fmt.Errorf("version %q: use a form like 1.2.3 or 1.2.3-rc.1", r.version)
	}
	var err error
	r.platforms, err = parsePlatforms(*platforms)
	return r, err
}

func parsePlatforms(list string) ([]platform, error) {
	if list == "all" {
		return allPlatforms, nil
	}
	if list == "host" {
		list = runtime.GOOS + "/" + runtime.GOARCH
	}
	var platforms []platform
	for name := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		var p platform
		p.os, p.arch, _ = strings.Cut(name, "/")
		if !slices.Contains(allPlatforms, p) {
			return nil, fmt.Errorf("platform %q: choose from %v", name, allPlatforms)
		}
		platforms = append(platforms, p)
	}
	if len(platforms) == 0 {
		return nil, errors.New("no platform: name one such as linux/amd64, or all")
	}
	return platforms, nil
}
