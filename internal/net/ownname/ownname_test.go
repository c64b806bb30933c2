package ownname

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/net/network"
)

// step is what DNS answers and which addresses the machine has, some time after the step before.
type step struct {
	after       time.Duration
	answer, has string // addresses, separated by spaces
	want        string // empty for an error
}

// machine is a network that is as the current step says.
type machine struct {
	network.Network
	now *step
}

func (m machine) LookUp(context.Context, string) ([]string, error) {
	if m.now.answer == "" {
		return nil, errors.New("no such host")
	}
	return strings.Fields(m.now.answer), nil
}

func (m machine) Has(address netip.Addr) bool {
	return slices.Contains(strings.Fields(m.now.has), address.String())
}

func TestWhichAddressANameStandsFor(t *testing.T) {
	const a, b, c = "192.0.2.1", "192.0.2.2", "2001:db8::1"
	for name, steps := range map[string][]step{
		"the machine moves before its name": {{0, a, b, a}, {0, b, b, b}},
		"the name moves before the machine": {{0, a, a, a}, {0, b, a, a}, {0, b, b, b}},
		"the machine has both addresses":    {{0, a, a + " " + b, a}, {0, b, a + " " + b, b}},
		"the name has both addresses":       {{0, a, a, a}, {0, a + " " + b, b, b}, {0, b + " " + a, b, b}},
		"the order of the answer changes":   {{0, a + " " + b, a + " " + b, a}, {0, b + " " + a, a + " " + b, a}},
		"a lookup fails":                    {{0, b, b, b}, {0, "", b, ""}, {0, a + " " + b, a + " " + b, b}},
		"one of two caches is stale":        {{0, b, b, b}, {0, a, b, b}, {staleFor, b, b, b}, {0, a, b, b}},
		"a translated address changes":      {{0, a, "", a}, {0, b + " " + a, "", a}, {0, b, "", b}},
		"the name leads away for good":      {{0, a, a, a}, {0, b, a, a}, {staleFor - 1, b, a, a}, {1, b, a, b}},
		"IPv4 is preferred":                 {{0, c + " " + a, c, a}},
		"there is only IPv6":                {{0, c, c, c}},
		"IPv4 is written as IPv6":           {{0, "::ffff:" + a, a, a}},
		"the answer holds no address":       {{0, "nonsense", a, ""}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var now step
				own := New("db1", machine{now: &now})
				for i := range steps {
					now = steps[i]
					time.Sleep(now.after)
					got, err := own.Resolve(t.Context())
					if (err != nil) != (now.want == "") || err == nil && got.String() != now.want {
						t.Fatalf("step %d gives %v, %v; want %q", i, got, err, now.want)
					}
				}
			})
		})
	}
}

func TestOnlyNamesAreFollowed(t *testing.T) {
	for _, host := range []string{"", "0.0.0.0", "127.0.0.1", "::1"} {
		if New(host, nil) != nil {
			t.Errorf("%q is taken for a name", host)
		}
	}
}

func TestLocalhostIsThisMachine(t *testing.T) {
	own := New("localhost", nil)
	if own.Local() {
		t.Error("the name is local before it was looked up")
	}
	address, err := own.Resolve(t.Context())
	if err != nil || !address.IsLoopback() || !own.Local() {
		t.Errorf("%s is %v (%v), local: %v", own.Host(), address, err, own.Local())
	}
}
