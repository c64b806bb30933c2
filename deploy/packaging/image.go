package main

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"github.com/opencontainers/go-digest"
	"github.com/opencontainers/image-spec/specs-go"
	oci "github.com/opencontainers/image-spec/specs-go/v1"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const imageUser = 10001

// imageConfig makes the image run like that of deploy/Dockerfile, so that the compose
// file and the Kubernetes manifests work with either.
func (r *release) imageConfig() oci.ImageConfig {
	return oci.ImageConfig{
		User:         fmt.Sprintf("%d:%[1]d", imageUser),
		Env:          []string{"PATH=/", "STEMEDB_DATA_DIR=/data"},
		Entrypoint:   []string{"/stemedb"},
		Cmd:          []string{"serve"},
		StopSignal:   "SIGTERM",
		Volumes:      map[string]struct{}{"/data": {}},
		ExposedPorts: map[string]struct{}{"18180/tcp": {}, "18182/tcp": {}, "18183/tcp": {}, "18183/udp": {}},
		Labels: map[string]string{
			oci.AnnotationTitle:       "StemeDB",
			oci.AnnotationDescription: summary,
			oci.AnnotationVersion:     r.version,
			oci.AnnotationRevision:    r.commit,
			oci.AnnotationSource:      homepage,
			oci.AnnotationLicenses:    license,
		},
	}
}

func imageFiles(c *contents) []file {
	return slices.Concat([]file{
		{name: "data/", mode: executable, owner: imageUser}, // a new volume inherits the owner
		{name: "tmp/", mode: 0o1777},
		{name: "etc/", mode: executable},
		{name: "etc/ssl/", mode: executable},
		{name: "etc/ssl/certs/", mode: executable},
		{name: "etc/ssl/certs/ca-certificates.crt", mode: readable, data: certificateAuthorities()},
		{name: "doc/", mode: executable},
	}, below("doc", c.notices), c.programs)
}

// certificateAuthorities returns Mozilla's roots as pinned in go.mod; those of the
// build machine would differ from one machine to the next.
func certificateAuthorities() []byte {
	var roots []byte
	for root := range bundle.Roots() {
		if root.Constraint == nil { // PEM cannot express limited trust
			roots = append(roots, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return roots
}

// writeImage writes an OCI image layout with one image of one layer, as a tar archive.
func (r *release) writeImage(w io.Writer, c *contents) error {
	var root bytes.Buffer
	if err := writeTar(&root, imageFiles(c), r.time); err != nil {
		return err
	}
	compressed, err := gzipped(root.Bytes())
	if err != nil {
		return err
	}
	var l layout
	schema := specs.Versioned{SchemaVersion: 2}
	target := oci.Platform{OS: c.platform.os, Architecture: c.platform.arch}
	name := "stemedb:" + r.version

	layer := l.addBlob(oci.MediaTypeImageLayerGzip, compressed)
	config := l.addBlob(oci.MediaTypeImageConfig, l.encode(oci.Image{
		Created: &r.time, Platform: target, Config: r.imageConfig(),
		RootFS: oci.RootFS{Type: "layers", DiffIDs: []digest.Digest{digest.FromBytes(root.Bytes())}},
	}))
	manifest := l.addBlob(oci.MediaTypeImageManifest, l.encode(oci.Manifest{
		Versioned: schema, MediaType: oci.MediaTypeImageManifest, Config: config, Layers: []oci.Descriptor{layer},
	}))
	manifest.Platform = &target
	manifest.Annotations = map[string]string{
		oci.AnnotationRefName:      r.version,
		"io.containerd.image.name": "docker.io/library/" + name, // containerd wants the short name spelt out
	}
	l.add(oci.ImageIndexFile, l.encode(oci.Index{
		Versioned: schema, MediaType: oci.MediaTypeImageIndex, Manifests: []oci.Descriptor{manifest},
	}))
	l.add(oci.ImageLayoutFile, l.encode(oci.ImageLayout{Version: oci.ImageLayoutVersion}))
	// Docker's classic image store reads this file instead of the index.
	l.add("manifest.json", l.encode([]map[string]any{
		{"RepoTags": []string{name}, "Config": blobPath(config), "Layers": []string{blobPath(layer)}},
	}))
	if l.err != nil {
		return l.err
	}
	return writeTar(w, l.files, r.time)
}

// layout collects the files of an image layout, and the errors of encoding them.
type layout struct {
	files []file
	err   error
}

func (l *layout) encode(document any) []byte {
	data, err := json.Marshal(document)
	l.err = errors.Join(l.err, err)
	return data
}

func (l *layout) add(name string, data []byte) {
	l.files = append(l.files, file{name: name, mode: readable, data: data})
}

func (l *layout) addBlob(mediaType string, data []byte) oci.Descriptor {
	blob := oci.Descriptor{MediaType: mediaType, Digest: digest.FromBytes(data), Size: int64(len(data))}
	l.add(blobPath(blob), data)
	return blob
}

func blobPath(blob oci.Descriptor) string {
	return path.Join(oci.ImageBlobsDir, blob.Digest.Algorithm().String(), blob.Digest.Encoded())
}
