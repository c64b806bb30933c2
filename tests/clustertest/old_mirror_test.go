package clustertest

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// The files of a mirror's user.
const mirrorBackups, mirrorIdentity = "encrypted", "identity.txt"

// mirrorExports are imported in this order. The second has an erasure, and the others have horizons.
var mirrorExports = []string{"whole.ndjson", "since.ndjson", "later.ndjson"}

// mirrorData is what recordMirror has to tell the test.
type mirrorData struct {
	// Suppliers are the secrets of write-only keys for the sources feed/*.
	Suppliers []string
	// Index is a log index from after the restore, which the log backup has too.
	Index uint64
}

// lampClaims are on one question. The origin erases the first, and the mirror the second.
func lampClaims() (claims []*assertion.Assertion) {
	for source, colour := range []string{"red", "green", "white"} {
		claims = append(claims, signedBy(source, plainClaim("lamp", "colour", colour, source, oldTime)))
	}
	return claims
}

func (c *Cluster) eraseClaim(claim *assertion.Assertion) {
	c.t.Helper()
	_, err := c.Client().Erase(c.t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{claim.ContentHash()}, Reason: "asked for"})
	c.do(err)
	c.waitPurged()
}

// recordMirror stores what version 0.10 added beside addedBy010: the log indexes of a restored node, horizons and
// erasures in exports and from them, an erasure that names a claim which stays, write-only API keys with a prefix of
// sources, and an encrypted list of erasures.
func recordMirror(c *Cluster, u ctlUser) {
	recordOrigin(u)
	recordRestore(c, u)
	_, recipient := ageKey(c, filepath.Join("user", mirrorIdentity))

	var old mirrorData
	addSupplier := func() {
		key := c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"feed/*"}})
		old.Suppliers = append(old.Suppliers, key.Secret)
	}

	u.run("import", mirrorExports[0])
	u.run("import", mirrorExports[1], "--yes")
	c.eraseClaim(lampClaims()[1])
	addSupplier()
	must(c, c.Nodes[0], "snapshot", c.Nodes[0].Name)
	u.run("backup", "create", "--dir", mirrorBackups, "--recipient", recipient)

	// The log has all that follows.
	u.run("import", mirrorExports[2])
	addSupplier()
	u.run("verify-log", oldCheckpoint)
	old.Index = c.MustStatus(c.Nodes[0]).AppliedIndex
	u.run("backup", "create", "--dir", mirrorBackups, "--recipient", recipient, "--log-only")
	u.save("mirror.json", old)
}

// recordOrigin gives a user the exports of another node, which is not recorded.
func recordOrigin(u ctlUser) {
	c := New(u.c.t, Options{Nodes: 1, Name: "origin", Settings: withoutQuotas()})
	c.startReleased(u.release)
	u = u.of(c)

	u.assert(lampClaims()...)
	c.expireUntilGone(nil, c.writeReplaced("car/1", "red"))
	exported := c.MustStatus(c.Nodes[0]).AppliedIndex
	u.run("export", mirrorExports[0])

	c.eraseClaim(lampClaims()[0])
	u.run("export", mirrorExports[1], "--since", fmt.Sprint(exported))

	c.expireUntilGone(nil, c.writeReplaced("car/2", "blue"))
	u.run("export", mirrorExports[2], "--subject", "car/2")
	c.KillAll()
}

func TestOldMirrors(t *testing.T) { eachRelease(t, restoredMirror, openMirror) }

func openMirror(t *testing.T, release versions.Release) {
	c, u := openRecording(t, release, restoredMirror)
	c.startRecorded()
	mustBeTheMirror("the data directory", u)
	c.verifyLog(c.Nodes[0], 0, "extends the checkpoint", u.path(oldCheckpoint), "--full")

	keys, err := backup.ParseKeys(nil, u.path(mirrorIdentity))
	c.do(err)
	store, err := backup.OpenStore(u.path(mirrorBackups), keys)
	c.do(err)
	backups, err := backup.List(t.Context(), store)
	c.do(err)
	if erasures, err := backups[0].Erasures(); err != nil || len(erasures) < 2 {
		t.Errorf("the encrypted backup lists %d erasures (%v), want the origin's and the mirror's", len(erasures), err)
	}

	restored := restoreNewest(t, u.path(mirrorBackups), "backup-age-identity-file", u.path(mirrorIdentity))
	mustBeTheMirror("the restored backups", u.of(restored))

	u = u.of(Start(t, Options{Nodes: 1, Name: "new", Settings: withoutQuotas()}))
	for _, file := range mirrorExports {
		u.run("import", file, "--yes")
	}
	mustMirrorTheOrigin("the imported exports", u)
}

// mustMirrorTheOrigin fails the test unless a node has the origin's erasure and horizons.
func mustMirrorTheOrigin(where string, u ctlUser) {
	t, db := u.c.t, u.client()
	t.Helper()
	if _, err := db.Get(t.Context(), lampClaims()[0].ContentHash(), client.Consistency{}); !errors.Is(err, client.Code(v1.CodeErased)) {
		t.Errorf("%s: the claim that the origin has erased: %v", where, err)
	}

	for _, car := range []string{"car/1", "car/2"} {
		page, err := db.Query(t.Context(), client.Query{Subject: car, Predicate: "level"})
		u.c.do(err)
		if len(page.Thinned) != 1 {
			t.Errorf("%s has the horizons %+v for %s, want one", where, page.Thinned, car)
		}
	}
}

// mustBeTheMirror also checks what only the mirror has: its log indexes, its erasure and its API keys.
func mustBeTheMirror(where string, u ctlUser) {
	t, old := u.c.t.(*testing.T), saved[mirrorData](u, "mirror.json")
	t.Helper()
	mustMirrorTheOrigin(where, u)

	feed, err := u.client().Feed(t.Context(), "", v1.MaxLimit, client.Consistency{MinIndex: old.Index})
	u.c.do(err)
	stays := []assertion.Hash{lampClaims()[2].ContentHash()}
	if !slices.ContainsFunc(feed.Events, func(e v1.Event) bool { return e.Erasure != nil && slices.Equal(e.Erasure.Beside, stays) }) {
		t.Errorf("%s has no erasure that names the claim which stays", where)
	}

	for i, secret := range old.Suppliers {
		db := as(t, secret, u.nodes[0])
		if _, err := db.Answer(t.Context(), client.Query{Subject: "lamp", Predicate: "colour"}); !errors.Is(err, client.Code(v1.CodeForbidden)) {
			t.Errorf("%s: the write-only key reads: %v", where, err)
		}

		for source, want := range map[string]string{"feed/north": "", "stranger": v1.CodeOutOfScope} {
			writer, err := db.Writer(source, assertion.Expert, claimtest.Key(source))
			u.c.do(err)
			if _, err := writer.Set(t.Context(), fmt.Sprint("buoy-", i), "light", "on"); code(t, err) != want {
				t.Errorf("%s: the key for feed/* cites %s: %v, want the code %q", where, source, err, want)
			}
		}
	}
}
