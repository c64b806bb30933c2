package cli

import (
	"os"
	"strings"
)

const (
	// URLVariable names the nodes of a cluster, separated by commas.
	URLVariable = "STEMEDB_URL"
	// DefaultURL is the address of a node with default settings on this machine.
	DefaultURL = "http://localhost:18180"
)

// NodeURLs returns the nodes that a program talks to: those given with its flag, or else those in
// URLVariable, or else the default one. origin says which of the three it was.
func NodeURLs(flag string, given []string) (urls []string, origin string) {
	if len(given) > 0 {
		return given, flag
	}
	for url := range strings.SplitSeq(os.Getenv(URLVariable), ",") {
		url = strings.TrimSpace(url)
		if url != "" {
			urls = append(urls, url)
		}
	}
	if len(urls) > 0 {
		return urls, URLVariable
	}
	return []string{DefaultURL}, "the default"
}
