package doctor

const (
	// spaceWarn and spaceFail are shares of the data directory's file system that are free.
	spaceWarn = 0.15
	spaceFail = 0.05
	// resumeFactor times the minimum must be free until a low disk takes writes again.
	resumeFactor = 1.25

	// suggestedClaims is the size for which a cluster is meant, and claimsWarn leaves time to act before it.
	suggestedClaims = 100_000_000
	claimsWarn      = 80_000_000
)

const makeRoom = "enlarge the file system, or remove data: docs/runbooks/disk-space.md"

// space looks at what is free where the data directory is.
func (d *Diagnosis) space(s *Sighting) {
	if s.Metrics == nil || s.Cluster == nil && s.recovering() {
		return // other findings say so
	}
	size := s.Metrics["stemedb_disk_size_bytes"]
	if size == 0 {
		d.unknown("space", s.Health.Node, "watch the free space by other means", "the data directory's file system does not tell its size")
		return
	}

	free, least := s.Metrics["stemedb_disk_free_bytes"], s.Metrics["stemedb_disk_min_free_bytes"]
	if s.Metrics["stemedb_disk_low"] == 1 {
		d.add("space", s.Health.Node, Fail, makeRoom,
			"%s are free where its data directory is, and it has fallen below its minimum of %s: writes resume once the leader and a majority of the voters have %s free",
			quantity(free), quantity(least), quantity(resumeFactor*least))
		return
	}

	verdict := OK
	switch {
	case free < spaceFail*size:
		verdict = Fail
	case free < spaceWarn*size:
		verdict = Warn
	}
	d.add("space", s.Health.Node, verdict, makeRoom, "%.0f %% of the data directory's file system are free, %s", 100*free/size, quantity(free))

	if index := s.Metrics["stemedb_index_disk_bytes"]; free < index+least {
		d.add("space", s.Health.Node, Warn, makeRoom,
			"a copy of its index (%s) no longer fits above the minimum of %s, so the purge after an erasure may be blocked, or make the node refuse writes while it copies", quantity(index), quantity(least))
	}
}

// purge reports a node that cannot remove erased content from its files.
func (d *Diagnosis) purge(s *Sighting) {
	if s.Metrics["stemedb_purge_blocked"] == 1 {
		d.add("purge", s.Health.Node, Fail, "`stemectl claim erase --status` says what blocks it: docs/runbooks/purge.md",
			"its purge is blocked, so erased content is still on its disk")
	}
}

// size warns before a cluster outgrows the number of claims for which it is meant.
func (d *Diagnosis) size(seen []Sighting) {
	var claims uint64
	for _, s := range seen {
		if s.Health != nil {
			claims = max(claims, s.Health.AssertionsCount)
		}
	}
	if claims >= claimsWarn {
		d.add("size", "", Warn, "let replaced claims expire, or split the data over several clusters: docs/design/scaling.md",
			"the cluster holds %d million claims, and is meant for up to %d million", claims/1_000_000, suggestedClaims/1_000_000)
	}
}
