// Package runbooks embeds the runbooks, so that the console can show them on a node
// that has no access to the repository. It must never hold anything but these pages.
package runbooks

import "embed"

// Pages are the runbooks in Markdown, each as NAME.md.
//
//go:embed *.md
var Pages embed.FS
