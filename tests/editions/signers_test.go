package editions

import (
	"crypto/ed25519"
	"errors"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
)

func (p *publisher) key() ed25519.PrivateKey {
	return must(must(client.OpenKeyring(p.keyring)).Key(p.source))
}

// claim returns the hash of the newest claim on a question.
func (p *publisher) claim(question string) assertion.Hash {
	subject, predicate, _ := strings.Cut(question, " ")
	return must(p.node.Query(p.Context(), client.Query{Subject: subject, Predicate: predicate})).Assertions[0].Hash
}

// record signs a step on the publisher's source and sends it.
func (p *publisher) record(id assertion.Hash, action assertion.ImportAction, hashes ...assertion.Hash) (assertion.Hash, error) {
	step := assertion.ImportStep{Import: id, Source: client.SourceHash(p.source), Action: action, Hashes: hashes, Timestamp: 1_750_000_000}
	step.Sign(p.key())
	_, err := p.node.RecordImport(p.Context(), []assertion.ImportStep{step}, false)
	return step.Hash(), err
}

func (p *publisher) supersede(s assertion.Supersession) error {
	s.Timestamp = 1_750_000_000
	s.Sign(p.key())
	_, err := p.node.Supersede(p.Context(), &s)
	return err
}

func (p *publisher) refused(what string, err error, code string) {
	p.Helper()
	if !errors.Is(err, client.Code(code)) {
		p.Errorf("%s: got %v, want %s", what, err, code)
	}
}

func TestSignersKeepToWhatIsTheirs(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	run := func(name string, test func(first, second *publisher, size, colour string)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newPublisher(t, node, name), newPublisher(t, node, name), name+" size", name+" colour")
		})
	}
	run("joining-an-import", func(owner, stranger *publisher, size, _ string) {
		made := owner.edition(cells{size: "big"}, "2024-01-01")
		for _, stranger.source = range []string{owner.source, "another source"} {
			_, err := stranger.record(*made.Import, assertion.ImportAdded)
			stranger.refused("a step on "+stranger.source, err, v1.CodeNotOwner)
		}
		if err := owner.undo(made); err != nil {
			owner.Error(err)
		}
	})
	run("undoing-beside-an-edition", func(owner, guest *publisher, size, colour string) {
		owner.edition(cells{size: "big"}, "2024-01-01")
		made := must(guest.run(cells{size: "tiny", colour: "red"}, "2024-01-02", nil))
		if made.Refused != 1 || made.Created != 1 {
			guest.Errorf("an import beside the edition: %+v", made)
		}

		owner.edition(cells{size: "small"}, "2024-01-03")
		if err := guest.undo(made); err != nil {
			guest.Error(err)
		}
		guest.expect("after the undo", []string{size, colour}, cells{size: "small"})
	})
	run("cosigning-after-a-takeover", func(first, second *publisher, size, colour string) {
		newPublisher(first.T, node, first.source).edition(cells{size: "big"}, "2024-01-01")
		must(first.run(cells{size: "big"}, "2024-02-01", &compare.Options{TakeOver: true}))
		must(second.run(cells{size: "big"}, "2024-03-01", &compare.Options{TakeOver: true}))
		third := newPublisher(first.T, node, first.source)
		third.unrecorded = true
		must(third.run(cells{colour: "red"}, "2024-04-01", nil))
		_, err := first.record(assertion.Hash{1}, assertion.ImportGone, first.claim(size))
		first.refused("the former heir withdraws the claim of the present one", err, v1.CodeNotOwner)
		must(second.run(cells{colour: "red"}, "2024-04-01", nil))
		_, err = second.record(assertion.Hash{5}, assertion.ImportGone, second.claim(colour))
		second.refused("the heir withdraws a later claim of a third key", err, v1.CodeNotOwner)
	})
	run("returning-after-a-takeover", func(owner, heir *publisher, size, colour string) {
		made := owner.edition(cells{size: "big", colour: "red"}, "2024-01-01")
		withdrawn := owner.claim(colour)
		takeover := must(heir.run(cells{size: "big"}, "2024-02-01", &compare.Options{TakeOver: true}))
		_, err := owner.record(assertion.Hash{2}, assertion.ImportRestored, withdrawn)
		owner.refused("restoring by a step", err, v1.CodeNotOwner)
		owner.refused("restoring by hand", owner.supersede(assertion.Supersession{Superseded: withdrawn, Type: assertion.Restores}), v1.CodeNotOwner)
		if err := owner.undo(made); !errors.Is(err, importer.ErrNotUndone) {
			owner.Errorf("undoing what was taken over: %v", err)
		}
		if err := heir.undo(takeover); err != nil {
			heir.Error(err)
		}
		owner.edition(cells{colour: "red"}, "2024-03-01")
		owner.expect("after the takeover was undone", []string{size, colour}, cells{colour: "red"})
	})
	run("importing-what-another-key-undid", func(first, second *publisher, size, _ string) {
		if err := first.undo(must(first.run(cells{size: "big"}, "2024-01-01", nil))); err != nil {
			first.Fatal(err)
		}
		if _, err := second.run(cells{size: "big"}, "2024-01-01", nil); err == nil || !strings.Contains(err.Error(), "--timestamp") {
			second.Errorf("the claim does not count, and the import says: %v", err)
		}
	})
	run("an-edition-that-another-key-undid", func(first, second *publisher, size, _ string) {
		file := cells{size: "big"}
		if err := first.undo(first.edition(file, "")); err != nil {
			first.Fatal(err)
		}
		second.edition(file, "")
		second.expect("after the edition", []string{size}, file)
	})
	run("refining-what-is-gone", func(owner, _ *publisher, size, colour string) {
		file := cells{size: "big", colour: "red"}
		owner.edition(file, "2024-01-01")
		refinement := assertion.Supersession{Superseded: owner.claim(colour), By: new(owner.claim(size)), Type: assertion.Refines}
		made := owner.edition(cells{size: "big"}, "2024-02-01")
		if err := errors.Join(owner.supersede(refinement), owner.undo(made)); err != nil {
			owner.Fatal(err)
		}
		owner.expect("after the undo", []string{size, colour}, file)
	})
	run("naming-a-step-twice", func(owner, _ *publisher, _, _ string) {
		gone := must(owner.record(assertion.Hash{3}, assertion.ImportGone, assertion.Hash{4}))
		_, err := owner.record(assertion.Hash{3}, assertion.ImportEdition, gone, gone)
		owner.refused("the edition", err, v1.CodeTargetNotFound)
	})
}

func TestSuccessorUndoesAnImport(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	old, heir := newPublisher(t, node, "survey"), newPublisher(t, node, "survey")
	first := old.edition(cells{"elm state": "open"}, "2024-01-01")
	succession := new(assertion.Succession)
	succession.Sign(old.key(), heir.key())
	must(node.Succeed(t.Context(), succession))
	second := heir.edition(cells{"elm state": "closed"}, "2024-02-01")
	if later := (*importer.LaterEditionError)(nil); !errors.As(heir.undo(first), &later) {
		t.Error("the successor's edition does not stand in the way of the undo")
	}
	if err := errors.Join(heir.undo(second), heir.undo(first)); err != nil {
		t.Fatal(err)
	}
	heir.expect("after both are undone", []string{"elm state"}, cells{})
}
