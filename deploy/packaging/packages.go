package main

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
	"github.com/goreleaser/nfpm/v2/rpm"
)

const (
	serviceUser = "stemedb"
	description = summary + `
Contains the server stemedb with its web console, the client stemectl, and
systemd units for a node and its backups. Installing it starts nothing.`
)

// debianPaths moves files to where Debian expects them.
var debianPaths = strings.NewReplacer(
	"/zsh/site-functions/", "/zsh/vendor-completions/",
	"/doc/stemedb/LICENSE", "/doc/stemedb/copyright",
)

func (r *release) writeDeb(w io.Writer, c *contents) error {
	info, err := r.packageInfo(c)
	if err != nil {
		return err
	}
	info.Deb.Predepends = []string{"passwd"}
	info.Deb.Compression = "zstd:3"
	for _, entry := range info.Contents {
		entry.Destination = debianPaths.Replace(entry.Destination)
	}
	return deb.Default.Package(info, w)
}

func (r *release) writeRPM(ctx context.Context, w io.Writer, c *contents) error {
	info, err := r.packageInfo(c)
	if err != nil {
		return err
	}
	info.Depends = []string{"/usr/sbin/useradd"} // its package has another name in each distribution
	info.RPM.BuildHost = "localhost"
	info.RPM.Compression = "zstd:3"
	if r.signingKey != "" {
		info.RPM.Signature.SignFn = func(data io.Reader) ([]byte, error) { return r.sign(ctx, data, "--no-armor") }
	}
	return rpm.DefaultRPM.Package(info, w)
}

// packageInfo describes what the .deb and the .rpm have in common.
func (r *release) packageInfo(c *contents) (*nfpm.Info, error) {
	linux := filepath.Join(r.source, "deploy", "packaging", "linux")
	attributes := func(owner, group string, mode fs.FileMode) *files.ContentFileInfo {
		return &files.ContentFileInfo{Owner: owner, Group: group, Mode: mode, MTime: r.time}
	}
	entries := files.Contents{
		{Destination: "/etc/stemedb", Type: files.TypeDir, FileInfo: attributes("root", serviceUser, 0o750)},
		{Destination: "/var/lib/stemedb", Type: files.TypeDir, FileInfo: attributes(serviceUser, serviceUser, 0o700)},
		{Destination: "/var/backups/stemedb", Type: files.TypeDir, FileInfo: attributes(serviceUser, serviceUser, 0o700)},
		{Destination: "/usr/share/stemedb", Type: files.TypeDir, FileInfo: attributes("root", "root", executable)},
		{Destination: "/usr/share/doc/stemedb", Type: files.TypeDir, FileInfo: attributes("root", "root", executable)},
	}
	for _, name := range []string{"settings.env", "backup.env"} {
		entries = append(entries, &files.Content{
			Source: filepath.Join(linux, name), Destination: "/etc/stemedb/" + name,
			Type: files.TypeConfigNoReplace, FileInfo: attributes("root", serviceUser, 0o640),
		})
	}
	for i, f := range installedFiles(c) {
		staged := filepath.Join(r.scratch, strconv.Itoa(i)) // nfpm reads from disk
		if err := os.WriteFile(staged, f.data, readable); err != nil {
			return nil, err
		}
		entries = append(entries, &files.Content{
			Source: staged, Destination: f.name, FileInfo: attributes("root", "root", fs.FileMode(f.mode)),
		})
	}
	return nfpm.WithDefaults(&nfpm.Info{
		Name: "stemedb", Version: r.version, Release: "1", Arch: c.platform.arch,
		Section: "database", Priority: "optional", Description: description,
		Maintainer: r.maintainer, Homepage: homepage, License: license,
		MTime: r.time, DisableGlobbing: true,
		Overridables: nfpm.Overridables{
			Contents: entries,
			Scripts: nfpm.Scripts{
				PreInstall:  filepath.Join(linux, "preinstall.sh"),
				PostInstall: filepath.Join(linux, "postinstall.sh"),
				PreRemove:   filepath.Join(linux, "preremove.sh"),
				PostRemove:  filepath.Join(linux, "postremove.sh"),
			},
		},
	}), nil
}

// manualInstructions matches the comment that opens a unit, which says how to install it by hand.
var manualInstructions = regexp.MustCompile(`\A(#.*\n)+`)

// installedFiles lists what a package puts into /usr.
func installedFiles(c *contents) []file {
	installed := slices.Concat(
		below("/usr/bin", c.programs), below("/usr/share", c.manuals), below("/usr/share/doc/stemedb", c.notices))
	for _, f := range c.units {
		switch {
		case f.name == "settings.env":
			f.name = "/usr/share/stemedb/cluster.env"
		case path.Ext(f.name) == ".env":
			continue
		default:
			f.name = "/usr/lib/systemd/system/" + f.name
			f.data = manualInstructions.ReplaceAll(f.data, nil)
			f.data = bytes.ReplaceAll(f.data, []byte("/usr/local/bin/"), []byte("/usr/bin/"))
		}
		installed = append(installed, f)
	}
	return installed
}
