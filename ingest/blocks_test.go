package ingest_test

import (
	"encoding/json"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// blocked counts the subjects that an edition must leave out.
func (f *fixture) blocked(req ingest.Request, subjects ...string) int {
	f.t.Helper()
	var asked v1.BlockCheckRequest
	for _, subject := range subjects {
		asked.Claims = append(asked.Claims, v1.CheckedClaim{Subject: subject})
	}
	answer, err := f.CheckBlocks(f.t.Context(), req, asked)
	f.must(err)
	return len(answer.Blocked)
}

func (f *fixture) restores(e assertion.Entry) *v1.RestoreResponse {
	f.t.Helper()
	record, err := assertion.AppendEntry(nil, e)
	f.must(err)
	answer, err := f.Restore(f.t.Context(), ingest.Request{}, [][]byte{record})
	f.must(err)
	return answer
}

func TestBlocksAreListedAndLifted(t *testing.T) {
	f, anybody := erasable(t), ingest.Request{}
	if got, err := f.CheckBlocks(t.Context(), anybody, v1.BlockCheckRequest{}); err != nil || !got.None {
		t.Errorf("before any erasure: %+v, %v", got, err)
	}
	request := erases("Jane Doe", "legal/*")
	request.Hashes = []assertion.Hash{says("ann", "Janet", "red").ContentHash()}
	erased, err := f.Erase(t.Context(), with(assertion.RoleAdmin, ""), request)
	f.must(err)
	list, err := f.ListBlocks(t.Context())
	f.must(err)
	want := v1.BlockOrigin{Erasure: erased.ID, By: "admin", Reason: "ticket 7", Subjects: 1, Prefixes: 1, Values: 1, Commit: list.Blocks[0].Commit}
	if len(list.Blocks) != 1 || list.Blocks[0] != want {
		t.Errorf("listed: %+v", list.Blocks)
	}
	if all, own := f.blocked(anybody, "Jane Doe", "legal/b", "Janet"), f.blocked(with(assertion.RoleWrite, "legal/"), "Jane Doe", "legal/b"); all != 2 || own != 1 {
		t.Errorf("%d subjects are blocked, and %d for the team", all, own)
	}
	for field, refused := range map[string]v1.LiftRequest{"erasures": {Reason: "r"}, "reason": {Subjects: []string{"Jane Doe"}, Reason: "Jane Doe agreed"}} {
		if _, err := f.LiftBlocks(t.Context(), anybody, refused); refusal(err) != assertion.CodeInvalidField+" "+field {
			t.Errorf("%+v: %v", refused, err)
		}
	}
	for _, step := range []struct {
		request v1.LiftRequest
		want    [3]int
	}{{v1.LiftRequest{Subjects: []string{"legal/*"}}, [3]int{0, 1, 0}}, {v1.LiftRequest{Erasures: []string{erased.ID}}, [3]int{1, 0, 1}}, {v1.LiftRequest{Erasures: []string{erased.ID}}, [3]int{}}} {
		step.request.Reason = "ticket 8"
		if got, err := f.LiftBlocks(t.Context(), anybody, step.request); err != nil || [3]int{got.Subjects, got.Prefixes, got.Values} != step.want {
			t.Errorf("%+v: %+v, %v", step.request, got, err)
		}
	}
	if n := f.blocked(anybody, "Jane Doe", "legal/b"); n != 0 || len(f.sent) != 3 {
		t.Errorf("%d subjects are still blocked after %d entries", n, len(f.sent))
	}
}

func TestAnImportTakesNothingThatIsBlocked(t *testing.T) {
	f, staged := erasable(t), ingest.Request{Staged: true, Import: assertion.Hash{1}.String()}
	send := func(req ingest.Request, claims ...*assertion.Assertion) (codes string) {
		var lines []ingest.Line
		for _, a := range claims {
			text, err := json.Marshal(a)
			f.must(err)
			lines = append(lines, ingest.Line{Text: text})
		}
		answer, err := f.AssertBatch(t.Context(), req, lines)
		f.must(err)
		for _, result := range answer.Results {
			codes += result.Code + ","
		}
		return codes
	}
	secret := says("ann", "Bob", "secret")
	send(ingest.Request{Staged: true, Import: assertion.Hash{2}.String()}, secret)
	request := erases("Jane Doe")
	request.Hashes = []assertion.Hash{secret.ContentHash()}
	f.answer = func() (cluster.WriteResult, error) { // the test has no slices that would finish discarding the stage
		last := &f.sent[len(f.sent)-1]
		if last.Entry.Kind() != assertion.KindErasure {
			return cluster.WriteResult{}, nil
		}
		return f.Log.Write(t.Context(), cluster.Caller{}, last)
	}
	_, err := f.Erase(t.Context(), ingest.Request{}, request)
	f.must(err)
	f.answer, f.sent = nil, nil
	later := func(a *assertion.Assertion) { a.Timestamp++ }
	if got := send(staged, says("ann", "Jane Doe", "blue"), says("ben", "Bob", "secret"), says("ann", "Bob", "secret", later)); got != "erased,,erased," || len(f.sent) != 1 {
		t.Errorf("staged: %q, and %d entries reached the log", got, len(f.sent))
	}
	if got := send(ingest.Request{Import: staged.Import}, says("ann", "Jane Doe", "blue"), says("ann", "Rut", "blue")); got != "erased,," {
		t.Errorf("in a plain import: %q", got)
	}
	if got := send(ingest.Request{}, says("ann", "Jane Doe", "blue")); got != "," {
		t.Errorf("outside an import: %q", got)
	}
}

func TestACheckOfBlocksHasLimits(t *testing.T) {
	f, full := erasable(t), make([]v1.CheckedClaim, v1.MaxBatchClaims)
	for i := range full {
		full[i].Subject = "a"
	}
	for want, claims := range map[string][]v1.CheckedClaim{
		"": full, "invalid_field claims[0]": {{Subject: "a\x00"}}, "invalid_field claims[1]": {full[0], {Subject: "a", Object: new(assertion.Number(1))}},
	} {
		if _, err := f.CheckBlocks(t.Context(), ingest.Request{}, v1.BlockCheckRequest{Claims: claims}); refusal(err) != want {
			t.Errorf("got %q, want %q", refusal(err), want)
		}
	}
}

func TestACopiedBlockDoesNotComeBackOnceItIsLifted(t *testing.T) {
	f, name := erasable(t), assertion.HashName("Janet")
	copied := &assertion.Erasure{ID: assertion.CopyPrefix + "1", Reason: "r", Blocks: []assertion.Block{{Of: assertion.BlockName, Hash: name.Hash, Length: name.Length}}}
	if got := f.restores(copied); got.Added != 1 || f.blocked(ingest.Request{}, "Janet") != 1 {
		t.Errorf("at first: %+v", got)
	}
	_, err := f.LiftBlocks(t.Context(), ingest.Request{}, v1.LiftRequest{Erasures: []string{copied.ID}, Reason: "r"})
	f.must(err)
	copied.ID += "2"
	if got := f.restores(copied); got.Existing != 1 || f.blocked(ingest.Request{}, "Janet") != 0 {
		t.Errorf("afterwards: %+v", got)
	}
}
