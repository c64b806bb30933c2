package main

import (
	"errors"
	"log/slog"
	"math"
	"os"
	"runtime/debug"
	"slices"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/stemedb/stemedb/node"
)

const (
	// A container also pays for the program's code, mapped files and the kernel's buffers, which Go
	// does not count. They get a tenth of its limit, and at least leastReserve.
	reservePart  = 10
	leastReserve = 64 << 20
	// baseMemory is what a node needs besides its index's cache and memtables, leastReserve included.
	baseMemory = 150 << 20
)

// memoryLimit is the least of GOMEMLIMIT, the container's limit and the machine's memory, as far as they are known.
func memoryLimit() uint64 {
	limit := uint64(math.MaxInt64)
	if os.Getenv("GOMEMLIMIT") != "" {
		limit = uint64(debug.SetMemoryLimit(-1))
	}

	for _, read := range []memlimit.Provider{memlimit.FromCgroup, memlimit.FromSystem} {
		if known, err := read(); err == nil {
			limit = min(limit, known)
		}
	}
	return limit
}

// minimumMemory is the formula of docs/reference/cluster.md. Beside the memtable that is written, one is being
// flushed, and one is kept for reuse or held by a read.
func minimumMemory(config node.Config) uint64 {
	index := uint64(config.CacheBytes) + 3*config.MemTableBytes
	return index + index*leastGarbagePercent/100 + baseMemory
}

func warnIfShortOfMemory(log *slog.Logger, config node.Config, limit uint64) {
	needed := minimumMemory(config)
	if limit == uint64(debug.SetMemoryLimit(-1)) { // Go's own limit leaves out the reserve
		needed -= leastReserve
	}
	if limit >= needed {
		return
	}

	log.Warn("the node has less memory than the settings need, so it may slow down or be killed as its data grows: "+
		"raise the limit, or lower cache-bytes and memtable-bytes", "memory_bytes", limit, "needed_bytes", needed)
}

// memoryNeeds is what the settings and the build say about a node's memory.
type memoryNeeds struct {
	// index is the size of the index's cache and memtables.
	index uint64
	// cgo is set if the program was built with cgo. Pebble then keeps these outside Go's heap.
	cgo bool
}

// limitMemory makes the collector work harder before the container's limit is reached, unless
// GOMEMLIMIT is set. It warns if the settings do not fit.
func (p *process) limitMemory() {
	warnIfShortOfMemory(p.log, p.settings.Node, memoryLimit())

	build, ok := debug.ReadBuildInfo()
	needs := memoryNeeds{
		index: uint64(p.settings.Node.CacheBytes) + 2*p.settings.Node.MemTableBytes,
		cgo:   ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}),
	}
	if limit, ok := needs.goLimit(p.log, os.Getenv("GOMEMLIMIT"), memlimit.FromCgroup); ok {
		debug.SetMemoryLimit(limit)
	}
}

// usableMemory is Go's memory limit, or the memory of the machine if that is known and less. Call it after limitMemory.
func usableMemory() int64 {
	limit := debug.SetMemoryLimit(-1)
	machine, err := memlimit.FromSystem()
	if err != nil {
		return limit
	}
	return int64(min(uint64(limit), machine))
}

// goLimit returns Go's share of the container's limit, and logs the outcome. It reports false if
// Go's limit is to stay as it is. variable is the value of GOMEMLIMIT.
func (n memoryNeeds) goLimit(log *slog.Logger, variable string, containerLimit func() (uint64, error)) (int64, bool) {
	if variable != "" {
		log.Info("Go's memory limit is taken from GOMEMLIMIT", "value", variable)
		return 0, false
	}
	total, err := containerLimit()
	switch {
	case errors.Is(err, memlimit.ErrNoLimit), errors.Is(err, memlimit.ErrNoCgroup), errors.Is(err, memlimit.ErrCgroupsNotSupported):
		log.Debug("Go has no memory limit, because no container sets one")
		return 0, false
	case err != nil:
		log.Warn("the container's memory limit cannot be read: if there is one, set GOMEMLIMIT to nine tenths of it", "error", err)
		return 0, false
	}
	reserve := max(total/reservePart, leastReserve)
	if n.cgo {
		reserve += n.index
	}
	// A limit near zero would make Go do little else than collect, so it keeps a quarter in any case.
	limit := min(max(total-min(reserve, total), total/4), math.MaxInt64)
	log.Info("Go's memory limit is taken from the container", "container_bytes", total, "limit_bytes", limit)
	return int64(limit), true
}
