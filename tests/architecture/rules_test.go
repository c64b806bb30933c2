package architecture

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

const module = "github.com/stemedb/stemedb"

// layers lists the top-level folders from the top down. A package may import those of its own
// folder and of the folders below it. CONTRIBUTING.md shows the same order.
var layers = []string{
	"tests", "cmd", "frontend", "importer", "client", "api", "ingest", "query", "guard",
	"node", "fsm", "transport", "sync", "index", "lens", "internal", "assertion",
}

// shared packages may be imported by any layer: the public formats, the embedded files, and Unicode's tables.
var shared = []string{"api/v1", "api/export", "api/proof", "api/receipt", "docs", "deploy", "internal/text/unicode15"}

// restriction limits a package, and those in its subfolders, to a part of what lies below it.
type restriction struct {
	from   []string
	only   []string
	reason string
}

var restrictions = []restriction{
	{[]string{"frontend", "importer"}, []string{"frontend", "importer", "client", "guard", "lens", "internal", "assertion"},
		"front ends and the importer call the HTTP API, so that access rules apply to them"},
	{[]string{"api", "ingest", "query", "guard"}, []string{"ingest", "query", "guard", "index/search", "index/effects", "index/erasure", "index/expiry", "index/scope", "index/shape", "index/tail", "index/timeline", "lens", "internal", "assertion"},
		"these layers declare interfaces for what they need of a node, and cmd/stemedb connects them"},
	{[]string{"client", "api/v1", "api/export", "api/proof", "api/receipt"}, []string{"lens", "internal", "assertion"},
		"programs that use the Go SDK must not depend on the server"},
}

// replication holds the folders that copy the log between nodes and apply it. They treat all entries alike.
var replication = []string{"fsm", "transport", "sync"}

// features lists the folders of what is built on top of the claims. Replication must not depend on any of them.
var features = map[string][]string{
	"the memory": {"query/recall", "query/texts", "internal/memory/chat", "internal/memory/extracted", "frontend/memory/memories", "query/corrections", "frontend/memory/forgetting"},
	"tables":     {"query/table", "internal/text/sheet", "importer"},
	"search":     {"index/search", "query/find"},
	"review":     {"query/review", "query/disputes", "frontend/advice/settling"},
}

// vagueNames say nothing about what a package is for.
var vagueNames = []string{"base", "common", "helper", "helpers", "lib", "misc", "shared", "types", "util", "utils"}

// layerOf returns the top-level folder of a package.
func layerOf(name string) string {
	folder, _, _ := strings.Cut(name, "/")
	return folder
}

// within reports whether a package is in one of the folders or their subfolders.
func within(name string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return name == folder || strings.HasPrefix(name, folder+"/") })
}

// commandOf returns the folder of the command that a package under cmd/ belongs to.
func commandOf(name string) string {
	parts := strings.SplitN(name, "/", 3)
	return strings.Join(parts[:min(len(parts), 2)], "/")
}

// checkImport returns why one package of this module may not import another, or nil if it may.
func checkImport(from, to string) error {
	if slices.Contains(shared, to) {
		return nil
	}
	if slices.Index(layers, layerOf(to)) < slices.Index(layers, layerOf(from)) {
		return fmt.Errorf("%s is not below %s", layerOf(to), layerOf(from))
	}
	if within(from, "cmd") && within(to, "cmd") && commandOf(from) != commandOf(to) {
		return fmt.Errorf("it belongs to %s alone", commandOf(to))
	}
	for _, r := range restrictions {
		if within(from, r.from...) && !within(to, r.only...) {
			return errors.New(r.reason)
		}
	}
	return nil
}
