package bundle

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/deploy"
)

func TestTheNodesOfTheManualGetTheShippedFiles(t *testing.T) {
	files := contents(t, prepared(t, "db1=10.0.0.1", "db2=10.0.0.2", "db3=10.0.0.3").dir)
	for name, shipped := range map[string]string{haproxyFile: deploy.HAProxy, nginxFile: deploy.Nginx} {
		if files[name] != shipped {
			t.Errorf("%s differs from the shipped file:\n%s", name, files[name])
		}
	}
}

// expectServers checks that each list of servers in the files has exactly these nodes, given as "NAME ADDRESS".
func (c cluster) expectServers(nodes ...string) {
	c.t.Helper()
	var addresses []string
	for _, node := range nodes {
		addresses = append(addresses, strings.Fields(node)[1])
	}
	for _, file := range []struct {
		name, shipped, server string
		want                  []string
	}{
		{haproxyFile, deploy.HAProxy, `(?m)^ +server (\S+ \S+)`, nodes},
		{nginxFile, deploy.Nginx, `(?m)^ +server (\S+)`, addresses},
	} {
		var got []string
		for _, match := range regexp.MustCompile(file.server).FindAllStringSubmatch(contents(c.t, c.dir)[file.name], -1) {
			got = append(got, strings.Replace(match[1], ":alive", "", 1))
		}
		if want := slices.Repeat(file.want, strings.Count(file.shipped, exampleAddress)); !slices.Equal(got, want) {
			c.t.Errorf("the servers of %s are %q, want %q", file.name, got, want)
		}
	}
}

func TestTheBalancersFilesFollowTheNodes(t *testing.T) {
	// The names and addresses of the example must not confuse it.
	c := prepared(t, "db2=10.0.0.1", "db1=10.0.0.3:9000")
	c.expectServers("db2 10.0.0.1:18180", "db1 10.0.0.3:9000")
	c.prepare(Request{Nodes: []string{"six=[2001:db8::1]:443", "named=db1.example.com,192.0.2.7"}})
	c.expectServers("db2 10.0.0.1:18180", "db1 10.0.0.3:9000", "six [2001:db8::1]:443", "named db1.example.com:18180")
	c.prepare(Request{Nodes: []string{"six=192.0.2.6"}, Remove: []string{"db1", "db2", "named"}})
	c.expectServers("six 192.0.2.6:18180")
	if file := contents(t, c.dir)[haproxyFile]; !strings.Contains(file, "track alive/six\n") || strings.Contains(file, exampleName) {
		t.Errorf("the servers do not track their own node:\n%s", file)
	}
}

func TestHAProxyCanRepeatAReadOnEveryOtherNode(t *testing.T) {
	for count, want := range map[int]int{1: 3, 4: 3, 5: 4, 9: 8} {
		nodes := slices.Repeat([]member{{Name: "db", Hosts: []string{"192.0.2.1"}}}, count)
		if !strings.Contains(string(balancerFiles(nodes)[haproxyFile]), fmt.Sprintf("\n    retries %d\n", want)) {
			t.Errorf("the file for %d nodes does not have %d retries", count, want)
		}
	}
}

// tests/balancers runs HAProxy 2.6, which skips these lines, and would refuse them without their condition.
func TestNewerHAProxyDoesNotLookForTheHostHeaderInCertificates(t *testing.T) {
	file := contents(t, prepared(t, three...).dir)[haproxyFile]
	defaults, _, _ := strings.Cut(file, "\nfrontend ")

	if !regexp.MustCompile(`\.if version_atleast\(3\.3\)\s+default-server no-sni-auto no-check-sni-auto\s+\.endif`).MatchString(defaults) {
		t.Errorf("the defaults do not switch the automatic TLS names off:\n%s", defaults)
	}
}

func TestPrepareSaysWhenALoadBalancerMustBeReloaded(t *testing.T) {
	c := cluster{t, t.TempDir()}
	authority := Request{Rotate: []string{theAuthority}, Force: true}
	for _, step := range []struct {
		what            string
		request         Request
		file, authority bool
	}{
		{"the first run", Request{Nodes: three}, true, true},
		{"new certificates", Request{}, false, false},
		{"a machine that is replaced at its address", Request{Nodes: three[:1]}, false, false},
		{"a new address", Request{Nodes: []string{"db1=127.0.0.9"}}, true, false},
		{"a new node", Request{Nodes: []string{"db4=127.0.0.4"}}, true, false},
		{"a removed node", Request{Remove: []string{"db4"}}, true, false},
		{"step 1 of a rotation", authority, false, true},
		{"step 2", authority, false, false},
		{"step 3", authority, false, true},
		{"a new gossip key", Request{Rotate: []string{theGossipKey}}, false, false},
	} {
		_, advice, _ := strings.Cut(c.prepare(step.request), "If you use a load balancer")
		if strings.Contains(advice, haproxyFile) != step.file || strings.Contains(advice, "ca.pem") != step.authority || strings.Contains(advice, "reload") != (step.file || step.authority) {
			t.Errorf("after %s, the advice is %q", step.what, advice)
		}
	}
}
