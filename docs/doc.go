// Package docs embeds the runbooks and the pages of the manual that they may link to, so that the console can show
// them on a node that has no access to the repository. It must never hold anything but these pages.
package docs

import "embed"

// Pages are the pages in Markdown, each as FOLDER/NAME.md.
//
//go:embed runbooks/*.md operate/*.md reference/*.md design/*.md use/*.md start/*.md
var Pages embed.FS
