package editions

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
)

// watched calls a function after each batch of claims.
type watched struct {
	*client.Client
	after func()
}

func (w watched) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error) {
	defer w.after()
	return w.Client.AssertBatchWithSources(ctx, claims, sources)
}

// meanwhile makes an edition, and does something else once its claims are staged.
func (p *publisher) meanwhile(file cells, other func()) error {
	slow := *p
	slow.sender = watched{p.node, other}
	_, err := slow.run(file, "2024-02-01", &compare.Options{})
	return err
}

// newestImport returns the first of all imports that is of the publisher's source.
func (p *publisher) newestImport() v1.Import {
	all := must(p.node.Imports(p.Context(), nil, "", 100)).Imports
	return all[slices.IndexFunc(all, func(one v1.Import) bool { return one.Sources[0].SourceHash == client.SourceHash(p.source) })]
}

func TestNothingOfAnEditionCountsUnlessAllOfItDoes(t *testing.T) {
	t.Parallel()
	node := start(t, 1).Client()
	run := func(name string, test func(p *publisher, questions []string, first, second cells)) {
		t.Run(name, func(t *testing.T) {
			p, questions := newPublisher(t, node, name), []string{name + "-a size", name + "-b size", name + "-c size"}
			first, second := cells{questions[0]: "big", questions[1]: "big"}, cells{questions[0]: "small", questions[1]: "big", questions[2]: "big"}
			p.edition(first, "2024-01-01")
			test(p, questions, first, second)
		})
	}
	run("overtaken", func(p *publisher, questions []string, first, second cells) {
		third := cells{questions[0]: "big", questions[1]: "huge"}
		err := p.meanwhile(second, func() {
			p.expect("while an edition is staged", questions, first)
			p.edition(third, "2024-03-01")
		})
		p.expect("after both", questions, third)
		if !errors.Is(err, importer.ErrAborted) {
			p.Errorf("the slower edition ended with %v", err)
		}
	})
	run("undone", func(p *publisher, questions []string, first, second cells) {
		err := p.meanwhile(second, func() {
			staged := p.newestImport()
			undone := must(importer.Undo(p.Context(), node, staged.ID, must(client.OpenKeyring(p.keyring)), false))
			if staged.State != v1.ImportStaged || staged.Added != 2 || !undone.Discarded {
				p.Errorf("it is listed as %+v, and undoing it did %+v", staged, undone)
			}
		})
		p.expect("afterwards", questions, first)
		if !errors.Is(err, importer.ErrAborted) || p.newestImport().State != v1.ImportComplete {
			p.Errorf("the edition ended with %v, and the newest import is %+v", err, p.newestImport())
		}
	})
	run("erased", func(p *publisher, questions []string, first, second cells) {
		err := p.meanwhile(second, func() {
			if got := must(node.Erase(p.Context(), v1.EraseRequest{Subjects: []string{"erased-c"}, Reason: "on request"})); got.Claims != 1 {
				p.Errorf("the erasure did %+v", got)
			}
		})
		p.expect("afterwards", questions, first)
		if !errors.Is(err, importer.ErrAborted) {
			p.Errorf("the edition ended with %v", err)
		}
	})
	run("plain", func(p *publisher, questions []string, first, second cells) {
		p.sender = lossy{node}
		if _, err := p.run(second, "2024-02-01", nil); err == nil {
			p.Fatal("the import went through")
		}
		interrupted := p.newestImport()
		must(importer.Undo(p.Context(), node, interrupted.ID, must(client.OpenKeyring(p.TempDir())), true))
		p.expect("after the undo", questions, first)
		if interrupted.State != v1.ImportInterrupted || p.newestImport().State != v1.ImportUndone {
			p.Errorf("it was listed as %+v, and is now %+v", interrupted, p.newestImport())
		}
	})
	run("succeeded", func(p *publisher, questions []string, first, second cells) {
		honest, stolen := must(node.Imports(p.Context(), nil, "", 1)).Index, assertion.AgentOf(p.key())
		p.edition(second, "2024-02-01")
		must(node.RevokeSigningKey(p.Context(), v1.RevokeRequest{AgentID: stolen, After: fmt.Sprint(honest)}))
		if err := os.Remove(must(client.OpenKeyring(p.keyring)).Path(p.source)); err != nil {
			p.Fatal(err)
		}
		must(node.NameSuccessor(p.Context(), v1.NameSuccessorRequest{AgentID: stolen, Successor: assertion.AgentOf(p.key())}))
		again := p.edition(second, "2024-02-01")
		p.expect("after the successor's edition", questions, second)
		if err := p.undo(again); err != nil {
			p.Fatal(err)
		}
		p.expect("after its undo", questions, first)
	})
}

// The client is gone once it has asked for publishing, and so is the leader that began with it.
func TestTheClusterFinishesAnEditionByItself(t *testing.T) {
	t.Parallel()
	const rows = 3000
	cluster := start(t, 3)
	node, id, key := cluster.Client(), assertion.NewStageID(), must(client.GenerateKey())
	for first := 0; first < rows; first += v1.MaxBatchClaims {
		var claims []*assertion.Assertion
		for i := range v1.MaxBatchClaims {
			claims = append(claims, must(client.NewClaim(fmt.Sprint("row-", first+i), "price", assertion.Number(1)).Source("list", assertion.Expert).Sign(key)))
		}
		must(node.AssertBatch(client.Stage(client.Vouch(t.Context()), id), claims))
	}
	leader, reader := cluster.Leader(), cluster.Client(cluster.Followers()...)
	asking, hangUp := context.WithCancel(t.Context())
	defer hangUp()
	go cluster.Client(leader).DecideStage(asking, id, v1.StageRequest{Action: v1.StagePublish})
	cluster.WaitFor("publishing to begin", func() bool {
		listed := must(reader.Imports(t.Context(), nil, "", 10)).Imports
		return len(listed) == 0 || listed[0].State == v1.ImportPublishing
	})
	cluster.Kill(leader)
	cluster.WaitFor("the last row", func() bool {
		early := says(t, reader, []string{"row-0 price"}, nil)
		late := says(t, reader, []string{fmt.Sprint("row-", rows-1, " price")}, nil)
		if len(early) > len(late) {
			t.Fatal("the first row counts before the last")
		}
		return len(late) > 0
	})
	cluster.Restart(leader)
	cluster.WaitEqual()
}
