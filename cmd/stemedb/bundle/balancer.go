package bundle

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/deploy"
	"github.com/stemedb/stemedb/internal/net/certs"
)

// The files of the load balancers in a cluster's folder.
const (
	haproxyFile = "haproxy.cfg"
	nginxFile   = "nginx.conf"
)

// The shipped files name three nodes. The lines of the first are the pattern for every real node.
const (
	exampleName    = "db1"
	exampleAddress = "10.0.0.1:18180"
	exampleRetries = 3
)

var exampleServer = regexp.MustCompile(`^ +server .*10\.0\.0\.\d:18180`)

// balancerFiles returns the shipped files of the load balancers with the given nodes, by their names in the folder.
func balancerFiles(nodes []member) map[string][]byte {
	retries := func(count int) string { return fmt.Sprintf(" retries %d\n", count) }
	// A refused read must be able to reach every other node.
	haproxy := strings.Replace(deploy.HAProxy, retries(exampleRetries), retries(max(exampleRetries, len(nodes)-1)), 1)
	return map[string][]byte{haproxyFile: withServers(haproxy, nodes), nginxFile: withServers(deploy.Nginx, nodes)}
}

// withServers replaces each list of the example's nodes by one of the given nodes.
func withServers(shipped string, nodes []member) []byte {
	var out []byte
	for line := range strings.Lines(shipped) {
		switch {
		case !exampleServer.MatchString(line):
			out = append(out, line...)
		case strings.Contains(line, exampleAddress):
			for _, m := range nodes {
				out = append(out, strings.NewReplacer(exampleName, m.Name, exampleAddress, m.address(0)).Replace(line)...)
			}
		}
	}
	return out
}

// adviseOnBalancers tells the operator which files a load balancer needs after the folder has changed, if any.
func (f *folder) adviseOnBalancers(out io.Writer, before *folder) {
	var files []string
	sameServer := func(a, b member) bool { return a.Name == b.Name && a.url() == b.url() }
	if !slices.EqualFunc(f.Nodes, before.Nodes, sameServer) {
		files = append(files, f.path(haproxyFile)+" or "+f.path(nginxFile))
	}
	if len(f.Authorities) != len(before.Authorities) || before.Serial == 0 {
		files = append(files, f.path(certs.CAFile))
	}
	if len(files) == 0 {
		return
	}
	reload := "Then reload it."
	if len(f.Authorities) > len(before.Authorities) {
		reload = "Then reload it, or it will refuse the nodes after the next step."
	}
	fmt.Fprintf(out, "\nIf you use a load balancer, give it %s. %s\n", strings.Join(files, ", and "), reload)
}
