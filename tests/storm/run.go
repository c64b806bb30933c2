package storm

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Run runs a storm. Where something was lost, stale, doubled, out of order, diverged
// or does not heal, the error says so and names the folder that holds the schedule, the history
// and the nodes' logs.
func Run(ctx context.Context, o Options) error {
	if o.Kinds == nil {
		able, err := AbleKinds()
		if err != nil {
			return err
		}
		o.Kinds = able
	}
	if o.KeyClaims != 0 && (o.KeyClaims < fewestKeyClaims || o.KeyClaims > mostKeyClaims) {
		return fmt.Errorf("a signing key cannot have %d claims in a storm: choose %d to %d", o.KeyClaims, fewestKeyClaims, mostKeyClaims)
	}
	plan, err := Plan(o.Seed, o.Faults, o.Nodes, o.Kinds)
	if err != nil {
		return err
	}
	s, err := newStorm(ctx, o)
	if err != nil {
		return err
	}
	s.say("%s", o.Repeat())
	err = errors.Join(s.weather(ctx, plan), s.close())
	s.summarize(err)
	if err == nil && !o.Keep {
		return os.RemoveAll(s.dir)
	}
	recorded := s.record(plan, err)
	if err != nil {
		err = fmt.Errorf("%w\nschedule, history and the nodes' logs are in %s; again: %s", err, s.dir, o.Repeat())
	}
	return errors.Join(err, recorded)
}

// Repeat is the command that runs the same storm again.
func (o Options) Repeat() string {
	command := fmt.Sprintf("make storm SEED=%d FAULTS=%d NODES=%d STORE=%s", o.Seed, o.Faults, o.Nodes, o.LogStore)
	if !slices.Equal(o.Kinds, Kinds()) {
		command += " KINDS=" + strings.Join(o.Kinds, ",")
	}
	if o.KeyClaims != 0 {
		command += fmt.Sprint(" KEY_CLAIMS=", o.KeyClaims)
	}
	if o.Binary != "" {
		command += " BINARY=" + o.Binary
	}
	return command
}

// summarize says what the storm has done, and how it has ended.
func (s *storm) summarize(failure error) {
	verdict, inNetwork, claims, reads := "passed", 0, 0, 0
	trials, ofKind := 0, map[string]int{}
	if failure != nil {
		verdict = "FAILED"
	}
	for _, e := range s.faults {
		if kindOf(e.Fault).network {
			inNetwork++
		}
		if kindOf(e.Fault).trial {
			trials++
			ofKind[e.Fault]++
		}
	}
	if s.load != nil {
		for _, set := range s.acked(math.MaxUint64) {
			claims += bits.OnesCount64(uint64(set))
		}
		_, reads = s.load.h.Counts()
		s.say("%s", s.bulk.summary())
		s.say("%s", s.loads.summary())
		writes, conflicts, unknowns := s.load.contended.Counts()
		s.say("conditional writes: %d stored, %d in conflict, %d with an unknown outcome", writes, conflicts, unknowns)
	}
	if s.net.Network != nil {
		s.say("messages that were delayed or lost: %s", s.net.disturbed())
	}
	for _, name := range Kinds() {
		if ofKind[name] > 0 {
			s.say("trials of the kind %s: %d", name, ofKind[name])
		}
	}
	s.say("%s: seed %d, %d nodes, %s: %d faults, %d of them in the network and %d trials of service and health; %d acknowledged claims, %d linearizable reads",
		verdict, s.Seed, s.Nodes, s.LogStore, len(s.faults), inNetwork, trials, claims, reads)
}

// weather starts the cluster, goes through the plan under load, and judges.
func (s *storm) weather(ctx context.Context, plan []Event) (err error) {
	s.now = newModel(s.Nodes)
	for _, n := range s.nodes[:s.Nodes] {
		// Founders wait for every join address, so they get those of the empty slots at their next start.
		slots := n.Settings["join"]
		n.Settings["join"] = strings.Join(strings.Split(slots, ",")[:s.Nodes], ",")
		if err := start(ctx, s, n, Event{}); err != nil {
			return err
		}
		n.Settings["join"] = slots
	}
	if _, err := s.converge(ctx); err != nil {
		return err
	}
	if s.load, err = startLoad(ctx, "Storm:", s.nodes); err != nil {
		return err
	}
	s.bulk = startBulk(&s.work, s.load, s.Faults, cmp.Or(s.KeyClaims, defaultKeyClaims))
	s.loads = startEditions(s)
	for i, e := range plan {
		s.say("%d/%d %v", i+1, len(plan), e)
		if err := s.step(ctx, e); err != nil {
			return fmt.Errorf("event %d of %d, %v: %w", i+1, len(plan), e, err)
		}
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	s.bulk.finish()
	close(s.loads.cue.now)
	s.load.stop()
	return s.verify(ctx)
}

// step lets one event happen, and waits for what must follow it.
func (s *storm) step(ctx context.Context, e Event) error {
	n := s.node(e.Node)
	f := n.fault
	var do action
	if e.Fault == repair {
		do, n.fault = f.repair, nil
	} else {
		f = kindOf(e.Fault)
		do = f.cause
		if f.repair != nil {
			n.fault = f
		}
		// A node that the network keeps from hearing of a new member does not vote for it, so it
		// must catch up before another node is taken away.
		changing := f.effect != transient && s.now.count(joining, forgetful) > 0 && s.now.writable()
		if f.alone || changing {
			if err := s.catchUp(ctx); err != nil {
				return err
			}
		}
		s.faults = append(s.faults, e)
	}
	if e.Leads {
		if err := s.lead(ctx, n); err != nil {
			return err
		}
	}
	if e.Fault != repair && !f.trial {
		s.bulk.before(ctx, len(s.faults), e.Chance, s.loads.cue.give(len(s.faults)))
	}
	behind := s.now.of[e.Node] == outdated
	// While it happens, the node is not one to act through.
	s.now = s.now.after(f.effect, e.Node, false)
	if err := do(ctx, s, n, e); err != nil {
		return err
	}
	if behind {
		if err := s.ready(ctx, n); err != nil {
			return err
		}
	}
	s.now = s.now.after(f.effect, e.Node, e.Fault == repair)
	if f.network && !e.Overlaps {
		if err := s.healed(ctx); err != nil {
			return err
		}
	}
	if e.Hold > 0 {
		select {
		case <-time.After(e.Hold):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return s.writes(ctx, e.Writes)
}

// ready waits until a node takes part again, and has caught up.
func (s *storm) ready(ctx context.Context, n *node) error {
	return s.until(ctx, n.Name+" takes part again", func(ctx context.Context) error { _, err := n.db.Ready(ctx, 0); return err })
}

// writes waits until so many writes are acknowledged that begin now or later.
func (s *storm) writes(ctx context.Context, count int) error {
	from := time.Now()
	return s.until(ctx, "writes go on", func(context.Context) error {
		if got := s.load.h.Since(from); got < count {
			return fmt.Errorf("%d of %d writes are acknowledged", got, count)
		}
		return nil
	})
}

// record writes what it takes to understand a failure next to the nodes' logs.
func (s *storm) record(plan []Event, failure error) error {
	lines := []string{s.Repeat(), fmt.Sprint(failure)}
	for i, e := range plan {
		lines = append(lines, fmt.Sprintf("%d/%d %v", i+1, len(plan), e))
	}
	err := os.WriteFile(filepath.Join(s.dir, "schedule.txt"), []byte(strings.Join(lines, "\n")+"\n"), 0o600)
	if s.load != nil {
		file, createErr := os.Create(filepath.Join(s.dir, "history.txt"))
		if createErr == nil {
			createErr = errors.Join(s.writeHistory(file), file.Close())
		}
		err = errors.Join(err, createErr)
	}
	return err
}

// writeHistory writes what the clients asked and were told.
func (s *storm) writeHistory(to io.Writer) error {
	w := bufio.NewWriter(to)
	for _, sent := range s.bulk.batches {
		fmt.Fprintf(w, "%s: %d of %d lines were acknowledged by log index %d, after %d failed tries\n", sent.name, sent.acked, len(sent.lines), sent.index, sent.failures)
	}
	for _, p := range s.bulk.pairs {
		p.story.write(w, s.began)
	}
	return errors.Join(s.load.h.Write(w), s.load.contended.Write(w), w.Flush())
}

// kindOf is the kind of fault with a name.
func kindOf(name string) *fault {
	return &faults[slices.IndexFunc(faults, func(f fault) bool { return f.name == name })]
}
