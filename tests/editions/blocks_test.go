package editions

import (
	"bytes"
	"io"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/exports"
)

func TestWhatWasRemovedStaysRemoved(t *testing.T) {
	t.Parallel()
	ctx, node := t.Context(), start(t, 1).Client()
	p := newPublisher(t, node, "clinic")
	p.inspected = true
	const junk = "Tents are 30% off at https://shop.example/tents until May"
	file := cells{"odile age": "41", "odile ward": "B", "piet codes": "open;secret;spare", "piet pin": "0000", "runa note": junk, "sam note": junk + " 8", "sam age": "9"}
	questions := strings.Split("odile age,odile ward,piet codes,piet pin,runa note,sam note,sam age", ",")
	p.edition(file, "")
	file["piet pin"] = "4711"
	if got := p.edition(file, ""); got.Quarantined != 0 || got.Edition.LeftOut != (compare.LeftOut{Rows: 2, Pending: 2}) {
		t.Errorf("with two rows in quarantine: %+v, %+v", got, got.Edition)
	}
	queue := must(node.Quarantine(ctx, assertion.ReviewPending, "", 10)).Claims
	if len(queue) != 2 {
		t.Fatalf("%d claims wait for a review", len(queue))
	}
	must(node.RejectClaim(ctx, queue[0].Hash, "noise"))
	must(node.ApproveClaim(ctx, queue[1].Hash, "poetry"))
	erase := v1.EraseRequest{Subjects: []string{"odile"}, Reason: "ticket 1"}
	for _, a := range must(node.Query(ctx, client.Query{Subject: "piet"})).Assertions {
		if text := a.Object.String(); text == "secret" || text == "4711" {
			erase.Hashes = append(erase.Hashes, a.Hash)
		}
	}
	erased := must(node.Erase(ctx, erase))

	left, want := compare.LeftOut{Rows: 5, Erased: 4, Rejected: 1}, cells{"piet codes": "open;spare", "sam note": junk + " 8", "sam age": "9"}
	if got := must(p.run(file, "", new(compare.Options))); got.Created != 0 || got.Edition.Editions != 0 || got.Edition.LeftOut != left {
		t.Errorf("after the erasure: %+v, %+v", got, got.Edition)
	}
	p.expect("after the erasure", questions, want)

	stream := must(node.Export(ctx, client.ExportQuery{}))
	defer stream.Close()
	elsewhere := *p
	elsewhere.node = start(t, 1).Client()
	if got := must(exports.Signed(ctx, bytes.NewReader(must(io.ReadAll(stream))), elsewhere.node, exports.SignedOptions{BatchSize: 500})); got.Refused > 0 {
		t.Fatalf("the import of the export: %+v", got)
	}
	for where, p := range map[string]*publisher{"here": p, "elsewhere": &elsewhere} {
		if got := p.edition(file, ""); got.Import != nil || got.Created+got.Quarantined+got.Refused+got.Edition.Editions > 0 || got.Edition.LeftOut.Rows != left.Rows {
			t.Errorf("the same file %s: %+v, %+v", where, got, got.Edition)
		}
		p.expect(where, questions, want)
	}

	must(node.LiftBlocks(ctx, v1.LiftRequest{Erasures: []string{erased.ID}, Reason: "ticket 2"}))
	p.edition(file, "")
	delete(file, "runa note")
	p.expect("after the blocks were lifted", questions, file)
}
