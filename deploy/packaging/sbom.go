package main

import (
	"bytes"
	"crypto/sha256"
	"debug/buildinfo"
	"fmt"
	"io"
	"net/url"
	"runtime/debug"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// writeSBOM lists the programs and the modules in them as CycloneDX. It reads them
// from the binaries, since go.mod also names what only tests or other systems use.
func (r *release) writeSBOM(w io.Writer, c *contents) error {
	product := moduleComponent(module, "v"+r.version)
	product.Type = cdx.ComponentTypeApplication
	product.Licenses = &cdx.Licenses{{License: &cdx.License{ID: license}}}

	var components []cdx.Component
	var programs []string
	graph := []cdx.Dependency{{Ref: product.BOMRef, Dependencies: &programs}}
	listed := map[string]bool{}
	for _, program := range c.programs {
		info, err := buildinfo.Read(bytes.NewReader(program.data))
		if err != nil {
			return fmt.Errorf("read the modules of %s: %w", program.name, err)
		}
		programs = append(programs, program.name)
		components = append(components, cdx.Component{
			BOMRef: program.name, Type: cdx.ComponentTypeApplication, Name: program.name, Version: r.version,
			Hashes: &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", sha256.Sum256(program.data))}},
		})
		var uses []string
		stdlib := &debug.Module{Path: "stdlib", Version: strings.TrimPrefix(info.GoVersion, "go")}
		for _, dependency := range append(info.Deps, stdlib) {
			if dependency.Replace != nil {
				dependency = dependency.Replace
			}
			library := moduleComponent(dependency.Path, dependency.Version)
			uses = append(uses, library.BOMRef)
			if !listed[library.BOMRef] {
				listed[library.BOMRef] = true
				components = append(components, library)
			}
		}
		graph = append(graph, cdx.Dependency{Ref: program.name, Dependencies: &uses})
	}

	bom := cdx.NewBOM()
	bom.Metadata = &cdx.Metadata{Timestamp: r.time.Format(time.RFC3339), Component: &product}
	bom.Components, bom.Dependencies = &components, &graph
	return cdx.NewBOMEncoder(w, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cdx.SpecVersion1_5)
}

func moduleComponent(path, version string) cdx.Component {
	purl := "pkg:golang/" + path + "@" + url.QueryEscape(version)
	return cdx.Component{BOMRef: purl, PackageURL: purl, Type: cdx.ComponentTypeLibrary, Name: path, Version: version}
}
