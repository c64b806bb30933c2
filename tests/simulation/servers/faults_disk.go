package servers

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// reportTime is how long the members get to hear of each other's progress.
const reportTime = 3 * time.Second

func (s *simulation) emptyDisk(_ context.Context, victim *machine) {
	s.crash(victim)
	victim.replaceDisk(diskImage{})
}

// rollBack gives a node an older copy of its disk while all others are up.
func (s *simulation) rollBack(ctx context.Context, victim *machine) {
	older := s.outdatedCopy(ctx, victim)
	s.crash(victim)
	victim.replaceDisk(older)
}

// rollBackInMajority lets a bare majority acknowledge a claim. One of them then returns with an older disk,
// together with the nodes that were away. These are a majority without the claim, and must wait for the others.
func (s *simulation) rollBackInMajority(ctx context.Context, victim *machine) {
	older := s.outdatedCopy(ctx, victim)
	away := s.someOthers(victim, len(s.machines)/2)
	together(away, s.stop)
	s.writeMarker(ctx)

	together(s.without(away...), s.crash)
	victim.replaceDisk(older)
	s.start(append(away, victim)...)
	time.Sleep(5 * time.Second)
}

// outdatedCopy copies a node's disk, and returns when the others can know that the node has come further.
func (s *simulation) outdatedCopy(ctx context.Context, victim *machine) diskImage {
	image := victim.copyDisk()
	s.notef("FAULT the disk of %s is copied", victim.Name())
	s.writeMarker(ctx)
	time.Sleep(reportTime)
	return image
}

// writeMarker stores a claim, whatever the users are doing.
func (s *simulation) writeMarker(ctx context.Context) {
	s.writeMarkerThrough(ctx, s.machines, patience)
}

func (s *simulation) writeMarkerThrough(ctx context.Context, machines []*machine, limit time.Duration) {
	writer, err := s.sdk(rootSecret, machines...).Writer("operations", assertion.Expert, signingKey("operator"))
	must(err)

	s.eventually(limit, func() error {
		written, err := writer.Set(ctx, "maintenance", "began", time.Now())
		if err != nil {
			return fmt.Errorf("a majority takes no write: %w", err)
		}
		s.markers = append(s.markers, written.Hashes...)
		return nil
	})
}
