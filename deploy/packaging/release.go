package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	module   = "github.com/stemedb/stemedb"
	homepage = "https://" + module
	license  = "Apache-2.0"
	summary  = "Replicated database of signed claims that may contradict each other"

	programsSummary = "The programs of StemeDB, for the embedded mode of its SDKs"
)

type release struct {
	source, output, scratch string // folders
	version, commit         string
	maintainer, signingKey  string
	time                    time.Time
	platforms               []platform
	checksums               map[string]string // of the files written so far, by name
}

// contents is what every kind of package for one platform is made of.
type contents struct {
	platform platform
	programs []file
	manuals  []file // man pages and completions, named as below /usr/share
	notices  []file // licences and the changelog
	units    []file // for systemd
}

func (c *contents) licenses() []file {
	return slices.DeleteFunc(slices.Clone(c.notices), func(f file) bool { return !strings.Contains(f.name, "LICENSE") })
}

func (r *release) build(ctx context.Context) (err error) {
	if r.signingKey != "" { // fail now rather than after minutes of compiling
		if err := r.checkSigningKey(ctx); err != nil {
			return err
		}
	}
	if r.scratch, err = os.MkdirTemp("", "stemedb-dist-"); err != nil {
		return err
	}
	defer os.RemoveAll(r.scratch)
	if err := errors.Join(os.MkdirAll(r.output, 0o755), r.removeChecksums()); err != nil {
		return err
	}
	sdk, err := r.compileSDK(ctx)
	err = errors.Join(err, r.createSDKWheel())
	if err != nil {
		return err
	}
	manuals, err := r.manuals(ctx)
	if err != nil {
		return fmt.Errorf("generate man pages and completions: %w", err)
	}
	var servers []*contents
	for _, p := range r.platforms {
		c, err := r.gather(ctx, p, manuals)
		if err == nil {
			err = r.buildPlatform(ctx, c)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", p, err)
		}
		if p.os != "windows" {
			servers = append(servers, c)
		}
	}
	if err := r.createTarballs(sdk, servers); err != nil {
		return err
	}
	if err := r.create("stemedb_"+r.version+"_kustomize.tar.gz", r.writeKustomizeBase); err != nil {
		return err
	}
	return r.createChecksums(ctx)
}

func (r *release) buildPlatform(ctx context.Context, c *contents) error {
	p := c.platform
	name := fmt.Sprintf("%s_%s_%s_%s", p.programs()[0], r.version, p.os, p.arch)
	if err := r.create(name+".cdx.json", func(w io.Writer) error { return r.writeSBOM(w, c) }); err != nil {
		return err
	}
	archived := below(name, slices.Concat(c.programs, c.notices, below("share", c.manuals), below("systemd", c.units)))
	if p.os == "windows" {
		return r.create(name+".zip", func(w io.Writer) error { return writeZip(w, archived, r.time) })
	}
	err := errors.Join(
		r.create(name+".tar.gz", func(w io.Writer) error { return writeTarGz(w, archived, r.time) }),
		r.createProgramsWheel(c),
	)
	if err != nil || p.os != "linux" {
		return err
	}
	return errors.Join(
		r.create(name+".deb", func(w io.Writer) error { return r.writeDeb(w, c) }),
		r.create(name+".rpm", func(w io.Writer) error { return r.writeRPM(ctx, w, c) }),
		r.create(name+".oci.tar", func(w io.Writer) error { return r.writeImage(w, c) }),
	)
}

func (r *release) gather(ctx context.Context, p platform, manuals map[string][]file) (*contents, error) {
	c := &contents{platform: p}
	dir, err := r.compile(ctx, p)
	if err != nil {
		return nil, err
	}
	if c.programs, err = readFiles(dir, executable, "*"); err != nil {
		return nil, err
	}
	for _, program := range p.programs() {
		c.manuals = append(c.manuals, manuals[program]...)
	}
	if c.notices, err = readFiles(r.source, readable, "LICENSE", "CHANGELOG.md", "docs/operate/install.md"); err != nil {
		return nil, err
	}
	licenses, err := r.thirdPartyLicenses(ctx, p)
	if err != nil {
		return nil, err
	}
	c.notices = append(c.notices, licenses)
	if p.os == "linux" {
		c.units, err = readFiles(filepath.Join(r.source, "deploy/systemd"), readable, "*.service", "*.timer", "*.env")
	}
	return c, err
}

var imageTag = regexp.MustCompile(`(image: stemedb:|newTag: )\S+`)

func (r *release) writeKustomizeBase(w io.Writer) error {
	manifests, err := readFiles(r.source, readable, "deploy/kubernetes/*.yaml")
	if err != nil {
		return err
	}
	for i, manifest := range manifests {
		manifests[i].data = imageTag.ReplaceAll(manifest.data, []byte("${1}"+r.version))
	}
	return writeTarGz(w, below("stemedb", manifests), r.time)
}

// create writes one file of the release and notes its checksum.
func (r *release) create(name string, write func(io.Writer) error) error {
	path := filepath.Join(r.output, name)
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	hash := sha256.New()
	if err := errors.Join(write(io.MultiWriter(f, hash)), f.Close()); err != nil {
		os.Remove(path)
		return fmt.Errorf("write %s: %w", name, err)
	}
	r.checksums[name] = hex.EncodeToString(hash.Sum(nil))
	fmt.Println(path)
	return nil
}
