package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/strays"
)

func TestForeignFilesStayThroughARebuildAndAPurge(t *testing.T) {
	dir := t.TempDir()
	f := withErasure(t, dir, vfs.Default)
	mustSnapshot(t, f)
	want := outlineOf(f)
	mustClose(t, f)
	foreign := strays.Plant(t, dir)

	f = mustOpen(t, dir, small(vfs.Default))
	succeed(t, f.Verify(t.Context(), 0))
	mustClose(t, f)
	if complete, err := Rebuild(dir, small(vfs.Default), 4); err != nil || !complete {
		t.Fatalf("the snapshot was not used: %v", err)
	}
	f = mustOpen(t, dir, small(vfs.Default))
	succeed(t, f.Rewrite(t.Context()), f.RenewSnapshot())
	f.closing.Wait()
	succeed(t, f.RemoveSuperseded(f.Generation()))
	if got := outlineOf(f); got != want {
		t.Errorf("the state is %v, want %v", got, want)
	}
	mustClose(t, f)
	foreign.Remove(t)
	if files := remnants.Find(t, dir, erasedSubject); files != nil {
		t.Errorf("the subject is still in %v", files)
	}
}
