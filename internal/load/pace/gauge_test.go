package pace

import (
	"bytes"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// edit replaces a text in the file whose name ends as given.
type edit struct{ file, old, new string }

func recorded(t *testing.T, name string, edits []edit) busySignals {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	files, made := fstest.MapFS{}, 0
	for _, f := range archive.Files {
		for _, e := range edits {
			if strings.HasSuffix(f.Name, e.file) && bytes.Contains(f.Data, []byte(e.old)) {
				f.Data, made = bytes.Replace(f.Data, []byte(e.old), []byte(e.new), 1), made+1
			}
		}
		files[f.Name] = &fstest.MapFile{Data: f.Data}
	}
	if made != len(edits) {
		t.Fatalf("%v made %d changes in %s", edits, made, name)
	}
	return newSystem(files).read()
}

func TestWhatMakesANodeBusy(t *testing.T) {
	// cpu gives the times of a processor a second later: user, nice, system, idle, iowait, irq, softirq, steal.
	cpu := func(id, times string) edit {
		return edit{"proc/stat", "cpu" + id + " 1000 0 500 90000 0 0 0 0", "cpu" + id + " " + times}
	}
	const full, idle = "1090 0 510 90000 0 0 0 0", "1000 0 500 90100 0 0 0 0"
	used := func(file, to string) edit { return edit{file, "usage_usec 12000000", "usage_usec " + to} }
	thread := func(times string) edit { return edit{"7/schedstat", "7000000000 200000000", times} }
	apart := []edit{{"self/cgroup", "cpuacct:/pod/db", "cpuacct:/"}}
	for _, c := range []struct {
		name, system string
		// always is changed before the first reading, and later during the second that follows it.
		always, later []edit
		busy          bool
	}{
		{name: "nothing happens", system: "docker-v2"},
		{name: "near the quota", system: "docker-v2", later: []edit{used("cpu.stat", "12310000")}, busy: true},
		{name: "well below the quota", system: "docker-v2", later: []edit{used("cpu.stat", "12290000")}},
		{name: "the quota is raised", system: "docker-v2", later: []edit{used("cpu.stat", "12500000"), {"cpu.max", "50000", "200000"}}},
		{name: "no quota", system: "docker-v2", always: []edit{{"cpu.max", "50000", "max"}}, later: []edit{used("cpu.stat", "14000000")}},
		{name: "throttled in bursts", system: "docker-v2", later: []edit{{"cpu.stat", "throttled_usec 70000", "throttled_usec 270000"}}, busy: true},
		{name: "throttled for a moment", system: "docker-v2", later: []edit{{"cpu.stat", "throttled_usec 70000", "throttled_usec 90000"}}},
		{name: "throttled by a group that it cannot see", system: "docker-v2", later: []edit{{"cpu.stat.local", "70000", "270000"}}, busy: true},
		{name: "its threads wait for neighbours", system: "docker-v2", later: []edit{thread("7200000000 600000000")}, busy: true},
		{name: "its threads are woken often", system: "docker-v2", later: []edit{thread("8000000000 600000000")}},
		{name: "only others of its group wait", system: "docker-v2", later: []edit{{"cpu.pressure", "total=300000", "total=900000"}}},
		{name: "neighbours hold the processors", system: "docker-v2", later: []edit{cpu("0", full), cpu("1", full), cpu("2", idle), cpu("3", full)}, busy: true},
		{name: "half of the processors are free", system: "docker-v2", later: []edit{cpu("0", full), cpu("1", full), cpu("2", idle), cpu("3", idle)}},
		{name: "nice processes", system: "docker-v2", later: []edit{cpu("0", "1010 90 500 90000 0 0 0 0")}},
		{name: "waiting for the disk", system: "docker-v2", later: []edit{cpu("0", "1010 0 500 90000 90 0 0 0")}},
		{name: "other virtual machines", system: "docker-v2", later: []edit{cpu("0", "1010 0 500 90020 0 0 0 70")}, busy: true},
		{name: "it is outside its namespace", system: "docker-v2", always: []edit{{"self/cgroup", "/", "/../other"}}, later: []edit{used("cpu.stat", "12500000")}},

		{name: "near the quota of its slice", system: "systemd-v2", later: []edit{used("slice/cpu.stat", "12700000")}, busy: true},
		{name: "below the quota of its slice", system: "systemd-v2", later: []edit{used("slice/cpu.stat", "12500000"), used("service/cpu.stat", "12500000")}},
		{name: "its own processors are in use", system: "systemd-v2", later: []edit{cpu("0", idle), cpu("1", full), cpu("2", idle), cpu("3", full)}, busy: true},
		{name: "other processors are in use", system: "systemd-v2", later: []edit{cpu("0", full), cpu("1", full), cpu("2", full), cpu("3", idle)}},
		{name: "it gets other processors", system: "systemd-v2", later: []edit{{"status", "1,3", "1"}}},
		{name: "pressure", system: "systemd-v2", later: []edit{{"cpu.pressure", "total=300000", "total=600000"}}, busy: true},
		{name: "little pressure", system: "systemd-v2", later: []edit{{"cpu.pressure", "total=300000", "total=400000"}}},

		{name: "near the quota", system: "docker-v1", later: []edit{{"cpuacct.usage", "120", "133"}}, busy: true},
		{name: "well below the quota", system: "docker-v1", later: []edit{{"cpuacct.usage", "120", "131"}}},
		{name: "throttled in bursts", system: "docker-v1", later: []edit{{"cpu.stat", "time 7", "time 27"}}, busy: true},

		{name: "near the quota of its parent", system: "hybrid", later: []edit{{"pod/cpuacct.usage", "120", "124"}}, busy: true},
		{name: "below the quota of its parent", system: "hybrid", later: []edit{{"pod/cpuacct.usage", "120", "122"}, {"cpuacct/cpuacct.usage", "96", "98"}}},
		{name: "throttled further out", system: "hybrid", later: []edit{{"cpu.stat.local", "time 7", "time 27"}}, busy: true},
		{name: "not counted, and near the quota", system: "hybrid", always: apart, later: []edit{thread("7400000000 200000000")}, busy: true},
		{name: "not counted, beside others", system: "hybrid", always: apart, later: []edit{{"cpuacct/cpuacct.usage", "96", "98"}}},
		{name: "the renumbered processors are in use", system: "hybrid", later: []edit{{"proc/stat", "cpu  4000", "cpu  4400"}}, busy: true},
		{name: "some numbers are its own by chance", system: "hybrid", always: []edit{{"status", "8-11", "3-6"}}, later: []edit{{"proc/stat", "cpu  4000", "cpu  4400"}}, busy: true},
		{name: "its group is mounted over the host's", system: "docker-v2", always: []edit{
			{"self/cgroup", "/", "/db"}, {"mountinfo", "nsdelegate\n", "nsdelegate\n32 31 0:27 /db /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n"},
		}, later: []edit{{"cpu.stat.local", "70000", "270000"}}, busy: true},
	} {
		before, after := recorded(t, c.system, c.always), recorded(t, c.system, append(c.later, c.always...))
		if got := after.busySince(before, time.Second); got != c.busy {
			t.Errorf("%s, %s: busy is %t, from %v to %v", c.system, c.name, got, before, after)
		}
	}
}

func TestWhatMakesTheProcessorsFull(t *testing.T) {
	const before = "cpu0 1000 0 500 90000 0 0 0 0"
	for name, c := range map[string]struct {
		later edit
		full  bool
	}{
		"nine tenths are in use":    {edit{"proc/stat", before, "cpu0 1080 0 510 90010 0 0 0 0"}, true},
		"eight tenths are in use":   {edit{"proc/stat", before, "cpu0 1070 0 510 90020 0 0 0 0"}, false},
		"the host takes the rest":   {edit{"proc/stat", before, "cpu0 1070 0 510 90000 0 0 0 20"}, true},
		"nine tenths of the quota":  {edit{"cpu.stat", "usage_usec 12000000", "usage_usec 12450000"}, true},
		"eight tenths of the quota": {edit{"cpu.stat", "usage_usec 12000000", "usage_usec 12400000"}, false},
		"throttled in bursts":       {edit{"cpu.stat", "throttled_usec 70000", "throttled_usec 270000"}, false},
	} {
		earlier, later := recorded(t, "docker-v2", nil), recorded(t, "docker-v2", []edit{c.later})
		if got := later.fullSince(earlier, time.Second); got != c.full || !later.busySince(earlier, time.Second) {
			t.Errorf("%s: full is %t, from %v to %v", name, got, earlier, later)
		}
	}
}

func TestASystemWithoutTheseFilesIsNeverBusy(t *testing.T) {
	s := newSystem(fstest.MapFS{})
	if s.read().busySince(s.read(), time.Second) || new(Gauge).Busy() {
		t.Error("it is busy")
	}
}

func TestReadingsAreSharedAndOutlastAThread(t *testing.T) {
	const ending = "proc/self/task/7/schedstat"
	files := fstest.MapFS{"proc/self/task/1/schedstat": {Data: []byte("5000000000 0 1")}, ending: {Data: []byte("7000000000 0 1")}}
	s, start := newSystem(files), time.Now()
	before, _ := s.latest(start)
	delete(files, ending)
	if _, at := s.latest(start.Add(readEvery / 2)); !at.Equal(start) {
		t.Error("the files were read again at once")
	}
	if after, at := s.latest(start.Add(readEvery)); at.Equal(start) || after.busySince(before, readEvery) {
		t.Errorf("from %v to %v after %v", before, after, at.Sub(start))
	}
}

func TestThisSystemIsRead(t *testing.T) {
	suite.NeedProc(t)
	for name, s := range NewGauge().last {
		if strings.HasPrefix(name, "processors ") && s.count != 0 {
			return
		}
	}
	t.Errorf("the use of the processors is missing in %v", NewGauge().last)
}
