package shell

import (
	"errors"
	"os"
	"slices"

	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/internal/files/clientfile"
	"github.com/stemedb/stemedb/internal/process/cli"
)

const (
	clientFileFlag     = "client-file"
	clientFileVariable = "STEMECTL_CLIENT_FILE"
)

func addClientFileFlag(flags *pflag.FlagSet) {
	flags.String(clientFileFlag, "", "file with a cluster's addresses, API key and CA certificates, from stemedb prepare ("+clientFileVariable+")")
}

// useClientFile takes from the client file, if one is named, what the command was not told more
// directly. Flags come before the file, and variables do so unless a flag names the file.
func (a *App) useClientFile() error {
	flags := a.running.Root().PersistentFlags()
	path, byFlag := os.Getenv(clientFileVariable), flags.Changed(clientFileFlag)
	if byFlag {
		path = flags.Lookup(clientFileFlag).Value.String()
	}
	switch {
	case byFlag && (path == "" || a.DataDir != ""):
		return Usage(errors.New("--client-file needs a file, and cannot be used together with --data-dir"))
	case path == "" || a.DataDir != "":
		return nil
	}
	file, err := clientfile.Read(path)
	if err != nil {
		return Usage(err)
	}
	urls, origin := cli.NodeURLs("--url", a.URLs)
	if origin != "--url" && (byFlag || origin != cli.URLVariable) {
		urls = file.URLs
	}
	a.URLs, flags.Lookup("url").Changed = urls, true // the user has named a node
	if i := slices.IndexFunc(urls, func(url string) bool { return !file.Lists(url) }); i >= 0 {
		a.running.PrintErrf("note: %s does not list %s, so its API key and authorities are not used\n", path, urls[i])
		return nil
	}
	if !flags.Changed("api-key") && (byFlag || a.APIKey == "") {
		a.APIKey = file.APIKey
	}
	if !flags.Changed("ca") && (byFlag || a.CA == "") {
		a.CA = ""
		if len(file.Authorities) > 0 {
			a.CA = path
		}
	}
	return nil
}
