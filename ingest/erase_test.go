package ingest_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func erasable(t *testing.T) *fixture {
	return newFixture(t).holds(says("ann", "Jane Doe", "red"), says("ann", "Janet", "red"), says("ann", "legal/a", "red"), says("ann", "ops:a", "red"),
		&assertion.APIKey{ID: "k", Revision: 1, Role: assertion.RoleWrite, SubjectPrefix: "ops:"})
}

func erases(subjects ...string) v1.EraseRequest {
	return v1.EraseRequest{Subjects: subjects, Reason: "ticket 7"}
}

func oldTexts(seconds uint64, prefix string) v1.EraseRequest {
	return v1.EraseRequest{Texts: &v1.OldTexts{OlderThanSeconds: seconds, Prefix: prefix}, Reason: "ticket 7"}
}

func TestOldTextsGoInPartsThatAnnounceEachOther(t *testing.T) {
	f := erasable(t)
	var passages []assertion.Entry
	for _, passage := range querytest.Passages("ops:", "manual", slices.Repeat([]string{"A passage."}, assertion.MaxErased+1)...) {
		passages = append(passages, passage)
	}
	f.Log.Clock = now - 100
	f.holds(passages...)
	for _, request := range []v1.EraseRequest{oldTexts(100, ""), oldTexts(math.MaxUint64, ""), oldTexts(99, "legal/")} {
		if answer, err := f.Erase(t.Context(), ingest.Request{}, request); err != nil || answer.Claims != 0 || len(f.sent) != 0 {
			t.Fatalf("%+v: %+v, %v, after %d entries", request.Texts, answer, err, len(f.sent))
		}
	}
	answer, err := f.Erase(t.Context(), ingest.Request{}, oldTexts(99, "ops:*"))
	if err != nil || answer.Claims != len(passages) || answer.Passages != len(passages) || len(f.sent) != 2 {
		t.Fatalf("%+v, %v, after %d entries", answer, err, len(f.sent))
	}
	for i, want := range []uint32{erasure.MoreParts, 1} {
		if got := f.sent[i].Entry.(*assertion.Erasure).Part; got != want {
			t.Errorf("part %d has the number %#x", i, got)
		}
	}
}

func TestErasuresThatAreRefused(t *testing.T) {
	f := erasable(t)
	const invalid = assertion.CodeInvalidField + " "
	for name, c := range map[string]struct {
		request v1.EraseRequest
		want    string
	}{
		"nothing is named":       {erases(), assertion.CodeMissingField + " hashes"},
		"too much is named":      {v1.EraseRequest{Hashes: make([]assertion.Hash, v1.MaxEraseTargets-1), Sources: []assertion.Hash{{}}, Subjects: []string{"a"}}, invalid + "hashes"},
		"an impossible subject":  {erases("Janet", "a\x00"), invalid + "subjects[1]"},
		"no letter":              {erases("*"), invalid + "subjects[0]"},
		"the name in the reason": {v1.EraseRequest{Subjects: []string{"Jane Doe"}, Reason: "Jane Doe asked"}, invalid + "reason"},
		"no reason":              {v1.EraseRequest{Subjects: []string{"Jane Doe"}}, invalid + "reason"},
		"texts without an age":   {oldTexts(0, ""), assertion.CodeMissingField + " texts.older_than_seconds"},
		"texts of half a name":   {oldTexts(1, "leg"), invalid + "texts.prefix"},
		"texts of a star":        {oldTexts(1, "*"), invalid + "texts.prefix"},
		"texts and a subject":    {v1.EraseRequest{Texts: &v1.OldTexts{OlderThanSeconds: 1}, Subjects: []string{"legal/*"}, Reason: "ticket 7"}, invalid + "texts"},
		"an undescribed source":  {v1.EraseRequest{Sources: []assertion.Hash{{1}}, Reason: "ticket 7"}, v1.CodeNotFound + " sources[0]"},
	} {
		if _, err := f.Erase(t.Context(), ingest.Request{}, c.request); refusal(err) != c.want || len(f.sent) != 0 {
			t.Errorf("%s: got %q after %d entries, want %q", name, refusal(err), len(f.sent), c.want)
		}
	}
}

func TestAnErasureIsRehearsedDoneAndRepeated(t *testing.T) {
	f, request := erasable(t), erases("Jane Doe", "Jane*", "legal/*", "ops:*")
	rehearsal, err := f.Erase(t.Context(), ingest.Request{}, v1.EraseRequest{Subjects: request.Subjects, DryRun: true})
	if err != nil || rehearsal.Claims != 3 || !rehearsal.DryRun || rehearsal.ID != "" || rehearsal.Index != 1 || len(f.sent) != 0 {
		t.Fatalf("the dry run: %+v, %v", rehearsal, err)
	}
	done, err := f.Erase(t.Context(), with(assertion.RoleAdmin, ""), request)
	if err != nil || done.Claims != 3 || done.Index != 2 || len(f.sent) != 1 {
		t.Fatalf("%+v, %v, after %d entries", done, err, len(f.sent))
	}
	e := f.sent[0].Entry.(*assertion.Erasure)
	if e.ID != done.ID || e.Reason != "ticket 7" || f.sent[0].Admission.Authority != "admin" || len(e.Words) == 0 ||
		slices.Contains(e.Claims, says("ann", "Janet", "red").ContentHash()) {
		t.Errorf("the log has %+v by %+v", e, f.sent[0].Admission)
	}
	if again, err := f.Erase(t.Context(), ingest.Request{}, request); err != nil || again.Claims != 0 {
		t.Errorf("repeated: %+v, %v", again, err)
	}
}

func TestAnErasureFollowsARacingWriterForFourRounds(t *testing.T) {
	f := erasable(t)
	f.answer = func() (cluster.WriteResult, error) {
		return f.Log.Write(t.Context(), cluster.Caller{}, &f.sent[len(f.sent)-1], says("ben", "Janet", fmt.Sprint("shade ", len(f.sent))))
	}
	answer, err := f.Erase(t.Context(), ingest.Request{}, erases("Janet"))
	if err != nil || answer.Claims != 4 || answer.Index != 5 || len(f.sent) != 4 || f.sent[3].Entry.(*assertion.Erasure).Part != 3 {
		t.Errorf("%+v, %v, after %d entries", answer, err, len(f.sent))
	}
}

func TestAnInterruptedErasureSaysThatItMayBeIncomplete(t *testing.T) {
	for _, c := range []struct {
		written int
		failure error
		want    string
	}{{0, cluster.ErrNoLeader, refusal(cluster.ErrNoLeader)}, {0, cluster.ErrOutcomeUnknown, v1.CodeOutcomeUnknown + " "}, {1, cluster.ErrNoLeader, v1.CodeOutcomeUnknown + " "}} {
		f := erasable(t)
		f.answer = func() (cluster.WriteResult, error) {
			if len(f.sent) > c.written {
				return cluster.WriteResult{}, c.failure
			}
			return f.Log.Write(t.Context(), cluster.Caller{}, &f.sent[0], says("ben", "Janet", "blue"))
		}
		if _, err := f.Erase(t.Context(), ingest.Request{}, erases("Janet")); refusal(err) != c.want {
			t.Errorf("%v after %d parts: got %q, want %q", c.failure, c.written, refusal(err), c.want)
		}
	}
}

func TestARetriedErasureNamesTheFirst(t *testing.T) {
	f := erasable(t)
	erase := func(request v1.EraseRequest) *v1.EraseResponse {
		answer, err := f.Erase(t.Context(), ingest.Request{}, request)
		f.must(err)
		return answer
	}
	requests := []v1.EraseRequest{erases("Jane Doe"), erases("legal/*"), {Subjects: []string{"a"}, Prefix: "ops:", Reason: "ticket 7"},
		{Hashes: []assertion.Hash{says("ann", "Janet", "red").ContentHash()}, Reason: "ticket 7"}}
	var ids []string
	for _, request := range requests {
		ids = append(ids, erase(request).ID)
	}

	for range 2 {
		for i, request := range requests {
			if got := erase(request).Earlier; got == nil || got.ID != ids[i] || got.Claims != 1 {
				t.Errorf("%+v repeats %+v, want %s", request, got, ids[i])
			}
		}
		for _, request := range []v1.EraseRequest{erases("Jane Do"), erases("sales/*"), {Subjects: []string{"Jane Doe"}, Reason: "ticket 8"}} {
			if got := erase(request).Earlier; got != nil {
				t.Errorf("%+v repeats %+v", request, got)
			}
		}
	}
}

func TestTheSameReasonAloneMakesNoRetry(t *testing.T) {
	f := erasable(t).holds(&assertion.Source{Hash: assertion.Hash{1}, Title: "a memo"}, &assertion.Source{Hash: assertion.Hash{2}, Title: "a letter"})
	erase := func(request v1.EraseRequest) *v1.EraseResponse {
		answer, err := f.Erase(t.Context(), ingest.Request{}, request)
		f.must(err)
		return answer
	}
	sources := func(reason string, hashes ...assertion.Hash) v1.EraseRequest {
		return v1.EraseRequest{Sources: hashes, Reason: reason}
	}

	first := erase(sources("ticket 7", assertion.Hash{1}))
	erase(sources("ticket 8", assertion.Hash{2}))
	erase(erases("Jane Doe"))

	if got := erase(sources("ticket 7", assertion.Hash{1})).Earlier; got == nil || got.ID != first.ID {
		t.Errorf("the erasure of a source repeats %+v, want %s", got, first.ID)
	}
	for _, request := range []v1.EraseRequest{
		oldTexts(100, ""), oldTexts(100, "legal/"), sources("ticket 7", assertion.Hash{2}),
	} {
		if got := erase(request).Earlier; got != nil {
			t.Errorf("%+v repeats %+v", request, got)
		}
	}
}

func TestARetryNamesTheFirstAttemptWhateverWasGoneBeforeIt(t *testing.T) {
	claims := []assertion.Hash{says("ann", "Janet", "red").ContentHash(), says("ann", "legal/a", "red").ContentHash()}
	sources := []assertion.Hash{{1}, {2}}

	// Each bit selects one of five targets.
	request := func(bits int, reason string) v1.EraseRequest {
		r := v1.EraseRequest{Reason: reason}
		for i := range 2 {
			if bits&(1<<i) != 0 {
				r.Hashes = append(r.Hashes, claims[i])
			}
			if bits&(4<<i) != 0 {
				r.Sources = append(r.Sources, sources[i])
			}
		}
		if bits&16 != 0 {
			r.Subjects = []string{"Jane Doe"}
		}
		return r
	}

	for asked := 1; asked < 32; asked++ {
		for _, gone := range []int{1, 4, 16} {
			if asked&gone == 0 || asked == gone {
				continue
			}

			f := erasable(t).holds(&assertion.Source{Hash: sources[0], Title: "a memo"}, &assertion.Source{Hash: sources[1], Title: "a letter"})
			_, err := f.Erase(t.Context(), ingest.Request{}, request(gone, "ticket 6"))
			f.must(err)
			first, err := f.Erase(t.Context(), ingest.Request{}, request(asked, "ticket 7"))
			f.must(err)
			retry, err := f.Erase(t.Context(), ingest.Request{}, request(asked, "ticket 7"))
			f.must(err)

			if retry.Earlier == nil || retry.Earlier.ID != first.ID {
				t.Errorf("%05b after %05b repeats %+v, want %s", asked, gone, retry.Earlier, first.ID)
			}
		}
	}
}

func TestErasingWhoRegisteredASourceIsNoErasureOfTheSource(t *testing.T) {
	f := erasable(t).holds(&assertion.Admitted{
		Entry:     &assertion.Source{Hash: assertion.Hash{1}, Title: "a memo"},
		Admission: assertion.Admission{Authority: "kim@example.com"},
	})
	request := v1.EraseRequest{Sources: []assertion.Hash{{1}}, Reason: "ticket 7"}

	first, err := f.Erase(t.Context(), ingest.Request{}, request)
	f.must(err)
	person, err := f.Erase(t.Context(), ingest.Request{}, erases("kim@example.com"))
	f.must(err)
	if len(person.Entries) == 0 {
		t.Fatalf("the person's erasure found nothing: %+v", person)
	}

	retry, err := f.Erase(t.Context(), ingest.Request{}, request)
	f.must(err)
	if retry.Earlier == nil || retry.Earlier.ID != first.ID {
		t.Errorf("the erasure of the source repeats %+v, want %s", retry.Earlier, first.ID)
	}
}
