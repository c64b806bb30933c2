package main

import (
	"fmt"
	"log/slog"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/tests/clustertest"
)

const mib = 1 << 20

func TestANodeWarnsIfItsSettingsDoNotFitItsMemory(t *testing.T) {
	usual := []string{"STEMEDB_CACHE_BYTES=134217728", "STEMEDB_MEMTABLE_BYTES=67108864"}
	for _, test := range []struct {
		limit   uint64
		environ []string
		warns   bool
	}{
		{240 * mib, nil, true},
		{256 * mib, nil, false},
		{384 * mib, nil, false},
		{math.MaxInt64, nil, false},
		{384 * mib, usual, true},
		{566*mib - 1, usual, true},
		{566 * mib, usual, false},
		{9000 * mib, []string{fmt.Sprint("STEMEDB_CACHE_BYTES=", 8000*mib)}, true},
	} {
		effective, err := settings.Resolve(new(pflag.FlagSet), append(test.environ, "STEMEDB_DATA_DIR=data"))
		if err != nil {
			t.Fatal(err)
		}
		settings.FitToMemory(effective, test.limit)
		s, err := settings.Build(effective)
		if err != nil {
			t.Fatal(err)
		}

		var log strings.Builder
		warnIfShortOfMemory(slog.New(slog.NewTextHandler(&log, nil)), s.Node, test.limit)
		if strings.Contains(log.String(), "lower cache-bytes") != test.warns {
			t.Errorf("%+v: the log has %q", test, log.String())
		}
	}
}

func TestANodeFitsItsDefaultsToGOMEMLIMIT(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"memtable-bytes": "67108864"}})
	n := c.Nodes[0]
	n.Env = []string{"GOMEMLIMIT=256MiB"}
	c.Restart(n)

	shown, err := c.Client().Document(t.Context(), 0, "/v1/admin/settings")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"cache-bytes","value":"33554432","from":"default"`, `"memtable-bytes","value":"67108864","from":"flag"`} {
		if !strings.Contains(string(shown), want) {
			t.Errorf("the settings lack %s: %s", want, shown)
		}
	}

	if warning := c.WaitLog(n, 0, "less memory than the settings need"); !strings.Contains(warning, `"memory_bytes":268435456`) {
		t.Errorf("the warning is %s", warning)
	}
}

func TestGoGetsItsShareOfTheContainersMemory(t *testing.T) {
	const taken = "taken from the container"
	for name, test := range map[string]struct {
		variable  string
		container uint64
		err       error
		cgo       bool
		want      int64 // 0 leaves Go's limit alone
		says      string
		warns     bool
	}{
		"a large container keeps a tenth": {container: 2000 * mib, want: 1800 * mib, says: "container_bytes=2097152000 limit_bytes=1887436800"},
		"a small one keeps 64 MiB":        {container: 500 * mib, want: 436 * mib, says: taken},
		"less than the reserve":           {container: 40 * mib, want: 10 * mib, says: taken},
		"more than Go can take":           {container: math.MaxUint64, want: math.MaxInt64, says: taken},
		"cgo keeps the index outside":     {container: 2000 * mib, cgo: true, want: 1544 * mib, says: taken},
		"cgo in a small container":        {container: 300 * mib, cgo: true, want: 75 * mib, says: taken},
		"GOMEMLIMIT wins":                 {variable: "3GiB", container: 2000 * mib, says: "value=3GiB"},
		"GOMEMLIMIT switches it off":      {variable: "off", container: 2000 * mib, says: "value=off"},
		"the limit is max":                {err: memlimit.ErrNoLimit},
		"no cgroup":                       {err: memlimit.ErrNoCgroup},
		"not Linux":                       {err: memlimit.ErrCgroupsNotSupported},
		"unreadable":                      {err: fmt.Errorf("memory.max: %w", os.ErrPermission), says: "memory.max: permission denied", warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			got, ok := memoryNeeds{index: 256 * mib, cgo: test.cgo}.goLimit(slog.New(slog.NewTextHandler(&log, nil)), test.variable,
				func() (uint64, error) { return test.container, test.err })
			if got != test.want || ok != (test.want != 0) {
				t.Errorf("the limit is %d (%t), want %d", got, ok, test.want)
			}
			if said := log.String(); !strings.Contains(said, test.says) || (said == "") != (test.says == "") || strings.Contains(said, "WARN") != test.warns {
				t.Errorf("want %q and a warning: %t, in the log:\n%s", test.says, test.warns, said)
			}
		})
	}
}

// The node shares this test's cgroup, so running the test under a limit checks that it is taken.
func TestTheRuntimeHasTheMemoryLimitThatTheNodeLogs(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Options{Nodes: 1})
	n := c.Nodes[0]
	limitWith := func(variable string) float64 {
		t.Helper()
		n.Env = []string{"GOMEMLIMIT=" + variable}
		c.Restart(n)
		defer c.Stop(n)
		text, err := c.Client().Document(t.Context(), 0, "/metrics")
		metric := regexp.MustCompile(`\ngo_gc_gomemlimit_bytes (.*)`).FindSubmatch(text)
		if err != nil || metric == nil {
			t.Fatalf("no metric for the limit: %v", err)
		}
		limit, _ := strconv.ParseFloat(string(metric[1]), 64)
		return limit
	}
	if got := limitWith("700MiB"); got != 700<<20 || !strings.Contains(c.Log(n), "taken from GOMEMLIMIT") {
		t.Errorf("with GOMEMLIMIT=700MiB the limit is %.0f, and the log says:\n%s", got, c.Log(n))
	}
	got := limitWith("")
	container, err := memlimit.FromCgroup()
	if err != nil && got != math.MaxInt64 {
		t.Errorf("without a container (%v) the limit is %.0f", err, got)
	}
	if logged := fmt.Sprintf(`"container_bytes":%d,"limit_bytes":%.0f`, container, got); err == nil && !strings.Contains(c.Log(n), logged) {
		t.Errorf("no %s in the log:\n%s", logged, c.Log(n))
	}
}
