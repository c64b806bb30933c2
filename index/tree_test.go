package index

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

type fataler interface{ Fatal(...any) }

func succeed(t fataler, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

// audit checks the records of an index against its leaves, as verify-log does.
func audit(t fataler, db *DB) (leaves []assertion.Hash, report *proof.Report) {
	v, err := db.View()
	succeed(t, err)
	defer v.Close()
	leaves, err = v.LeafHashes(0, v.TreeSize())
	succeed(t, err)
	reference := testonly.New(rfc6962.DefaultHasher)
	for _, leaf := range leaves {
		reference.Append(leaf[:])
	}
	var lines bytes.Buffer
	head := &v1.CheckpointResponse{Checkpoint: v1.Checkpoint{Size: reference.Size(), Root: assertion.Hash(reference.Hash())}}
	succeed(t, proof.WriteRecords(&lines, head, v.WalkTree))
	_, report, err = proof.CheckRecords(&lines, func(uint64) {})
	succeed(t, err)
	return leaves, report
}

func TestTheTreeOnlyGrowsAndAccountsForEveryRecord(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x := newReplica(t, firstFormat)
		h := x.history(mentioning().Excluding("it would start the tree too early", "publication"))
		var before []assertion.Hash
		check := func() {
			leaves, report := audit(t, x.db)
			if report.Err() != nil || len(leaves) < len(before) || !slices.Equal(leaves[:len(before)], before) {
				t.Fatalf("%d leaves after %d: %v", len(leaves), len(before), report.Err())
			}
			before = leaves
		}
		h.Steps(x.random(21))
		raisedAt := len(x.log)
		raiseTo(t, x.db, proof.Format)
		check()
		h.Steps(25)
		check()
		x.Erase(nil, []string{person}, nil)
		check()
		x.check()

		// Another node applies it in few batches, and raises the format in the middle of one.
		other := newReplica(t, firstFormat)
		other.treeFrom = uint64(raisedAt + 1)
		other.apply(x.log...)
		if leaves, _ := audit(t, other.db); !slices.Equal(leaves, before) {
			t.Fatal("the leaves depend on the batches")
		}
	})
}

func TestTheTreeStartsAnewAfterACrash(t *testing.T) {
	fs, claims := vfs.NewMem(), 3*firstRunLeaves+7
	open := func() *DB {
		db, err := Open("db", Options{FS: fs, Logger: slog.New(slog.DiscardHandler)})
		succeed(t, err)
		return db
	}
	db := open()
	raiseTo(t, db, supportFormat)
	fill(t, db, 0, claims, 100, plain)
	if found, err := db.hasPrefix(db.db, []byte{spaceTree}); err != nil || found {
		t.Fatalf("there are leaves before the format is raised (%v)", err)
	}
	b, err := db.NewBatch()
	succeed(t, err)
	succeed(t, errors.Join(b.RaiseFormat(proof.Format), b.Close(), db.Flush(), db.Close())) // the leaves are written, the format is not

	db = open()
	defer db.Close()
	if leaves, _ := audit(t, db); len(leaves) != 0 {
		t.Fatalf("%d leaves are read before the format is raised", len(leaves))
	}
	raiseTo(t, db, proof.Format)
	if leaves, report := audit(t, db); len(leaves) != claims || report.Err() != nil {
		t.Errorf("%d leaves for %d claims: %v", len(leaves), claims, report.Err())
	}
}

func TestEditedRecordsFailTheAudit(t *testing.T) {
	at := func(index uint64) assertion.Commit {
		return assertion.Commit{Position: assertion.Position{Index: index}, At: testNow}
	}
	place := func(index uint64) seq { return newSeq(at(index).Position) }
	source := func() *assertion.Source {
		return &assertion.Source{Hash: assertion.Hash{1}, Title: "a title", URI: "urn:x"}
	}
	cosigned := claimtest.Claim(1)
	cosigned.Signatures = nil
	cosigned.Sign(claimtest.Key("other"), cosigned.Timestamp)
	sourceHash, err := assertion.EntryHash(source())
	succeed(t, err)
	history := []assertion.Entry{
		claimtest.Claim(1), claimtest.Claim(2), cosigned, source(), &assertion.Alias{Name: "a", Canonical: "b"},
		&assertion.APIKey{ID: "k", Name: "ops", Role: assertion.RoleReadOnly, Revision: 1},
		&assertion.Erasure{ID: "e", Reason: "r", Redactions: []assertion.Redaction{{Position: at(4).Position, Hash: sourceHash, Fields: 1}}},
	}
	replace := func(k []byte, old, new string) func(*DB) error {
		return func(db *DB) error {
			raw, err := db.get(db.db, k)
			return errors.Join(err, db.db.Set(k, bytes.Replace(raw, []byte(old), []byte(new), 1), pebble.NoSync))
		}
	}
	remove := func(k []byte) func(*DB) error {
		return func(db *DB) error { return db.db.Delete(k, pebble.NoSync) }
	}
	inBatch := func(edit func(*Batch) error) func(*DB) error {
		return func(db *DB) error {
			b, err := db.NewBatch()
			succeed(t, err)
			return errors.Join(edit(b), b.Commit(), b.Close())
		}
	}
	editClaim := func(index uint64, edit func(*assertion.Claim)) func(*DB) error {
		return inBatch(func(b *Batch) error {
			s, err := b.load(place(index))
			succeed(t, err)
			edit(&s.claim)
			return b.save(s)
		})
	}
	entryKey := func(index uint64) []byte { s := place(index); return key(spaceEntry, s[:]) }
	for _, c := range []struct {
		name, want string
		edit       func(*DB) error
	}{
		{"nothing", "", func(*DB) error { return nil }},
		{"a value", "2.0 does not match", editClaim(2, func(c *assertion.Claim) { c.Object = assertion.Number(9) })},
		{"a commit time", "2.0 does not match", editClaim(2, func(c *assertion.Claim) { c.Commit.At--; c.SignatureCommits[0].At-- })},
		{"an authority", "2.0 does not match", editClaim(2, func(c *assertion.Claim) { c.Authority = "k" })},
		{"a claim removed", "2.0 (leaf 1) is missing", remove(claimKey(place(2)))},
		{"a cosigner removed", "3.0 (leaf 2) is missing", editClaim(1, func(c *assertion.Claim) {
			c.Signatures, c.SignatureCommits = c.Signatures[:1], c.SignatureCommits[:1]
		})},
		{"a cosigner added", "9.0 has no leaf", editClaim(2, func(c *assertion.Claim) {
			c.Signatures, c.SignatureCommits = append(c.Signatures, cosigned.Signatures...), append(c.SignatureCommits, at(9))
		})},
		{"an entry added", "9.0 has no leaf", func(db *DB) error {
			raw, err := db.get(db.db, entryKey(5))
			return errors.Join(err, db.db.Set(entryKey(9), raw, pebble.NoSync))
		}},
		{"an API key", "6.0 does not match", replace(entryKey(6), "ops", "eve")},
		{"what an erasure left", "4.0 does not match leaf 7", replace(entryKey(4), "a title", "a fable")},
		{"what an erasure left removed", "4.0 (leaf 7) is missing", remove(entryKey(4))},
		{"a claim erased without an entry", "2.0 (leaf 1) is gone", inBatch(func(b *Batch) error { return b.eraseClaim(claimtest.Claim(2).ContentHash()) })},
		{"an entry erased without an entry", "5.0 (leaf 4) is gone", inBatch(func(b *Batch) error {
			e, err := b.storedEntry(place(5))
			return errors.Join(err, b.deleteEntry(e))
		})},
	} {
		t.Run(c.name, func(t *testing.T) {
			db, err := Open("db", Options{FS: vfs.NewMem(), MemTableBytes: 1 << 20})
			succeed(t, err)
			defer db.Close()
			raiseTo(t, db, proof.Format)
			succeed(t, inBatch(func(b *Batch) error {
				for i, e := range history {
					commit := at(uint64(i + 1))
					record, err := e.MarshalBinary()
					succeed(t, err)
					if e.Kind() == assertion.KindAssertion {
						_, _, err = b.AssertRecord(record, commit, assertion.Admission{})
					} else {
						_, _, err = b.Put(e, record, commit, assertion.Admission{})
					}
					succeed(t, err)
					b.SetApplied(cluster.Applied{Index: commit.Index, Term: 1, CommittedAt: commit.At})
				}
				return nil
			})(db))
			succeed(t, c.edit(db))
			succeed(t, db.snapshots.publish(db.db, db.writer.head, db.Commits())) // most edits go past the writer
			if _, report := audit(t, db); (report.Faults == 0) != (c.want == "") || !strings.Contains(strings.Join(report.First, "\n"), c.want) {
				t.Errorf("found %q, want %q", report.First, c.want)
			}
		})
	}
}
