package writecheck_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

type fixture struct {
	*querytest.Fixture
	// subject is that of new claims.
	subject string
}

// newFixture has the predicates one, many and changes, which are described as their names say.
func newFixture(t testing.TB) *fixture {
	t.Helper()
	f := &fixture{Fixture: querytest.Empty(t), subject: "host"}
	f.Write(&assertion.Schema{Name: "many", Values: assertion.ValuesMany}, &assertion.Schema{Name: "changes", Values: assertion.ValuesOne, Changes: true})
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// claims makes the claims of statements such as "x+y complete at=-9; z by=ben". Times are seconds from now.
func (f *fixture) claims(predicate, statements string) (all []*assertion.Assertion) {
	for statement := range strings.SplitSeq(statements, "; ") {
		words := strings.Fields(statement)
		a := assertion.Assertion{Subject: f.subject, Predicate: predicate, Confidence: 0.9, SourceClass: assertion.Expert, SourceHash: assertion.Hash{1}, Timestamp: now}
		signer, metadata := "owner", map[string]any{}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			number, _ := strconv.ParseInt(value, 10, 64)
			switch name {
			case "at":
				a.Timestamp = uint64(int64(now) + number)
			case "from", "until":
				metadata["valid_"+name] = time.Unix(int64(now)+number, 0).UTC().Format(time.RFC3339)
			case "by":
				signer = value
			case "on":
				a.Subject = value
			case "source":
				a.SourceHash[0] = byte(number)
			case "deprecated":
				a.Lifecycle = assertion.Deprecated
			case "denied":
				metadata[assertion.MetaDenies] = true
			case "complete":
				metadata[assertion.MetaComplete] = true
			default:
				metadata["stemedb:"+name] = value
			}
		}
		if len(metadata) > 0 {
			a.SourceMetadata, _ = json.Marshal(metadata)
		}

		var list []*assertion.Assertion
		for value := range strings.SplitSeq(words[0], "+") {
			a.Object = assertion.Text(value)
			a.Signatures = []assertion.Signature{{AgentID: claimtest.Agent(signer), Version: assertion.SignatureV2}} // the index verifies nothing
			list = append(list, new(a))
		}
		f.must(assertion.MarkLists(list...))
		all = append(all, list...)
	}
	return all
}

// store writes claims as one request.
func (f *fixture) store(claims []*assertion.Assertion) writecheck.Write {
	entries := make([]assertion.Entry, len(claims))
	for i, a := range claims {
		entries[i] = a
	}
	result, err := f.Store.Write(f.Context(), cluster.Caller{}, entries...)
	f.must(err)

	statuses := map[cluster.Outcome]v1.Status{cluster.Created: v1.StatusCreated, cluster.Exists: v1.StatusExists, cluster.Cosigned: v1.StatusCosigned}
	w := writecheck.Write{Index: result.Index, Standing: true}
	for i, r := range result.Results {
		w.Lines = append(w.Lines, writecheck.Line{Claim: claims[i], Hash: r.Hash, Status: statuses[r.Outcome]})
	}
	return w
}

// write stores claims and returns their results in short. A follower that lacks the write must agree.
func (f *fixture) write(claims []*assertion.Assertion) (writecheck.Write, string) {
	f.Helper()
	follower, err := f.Engine.Reader(f.Context(), f.Options)
	f.must(err)
	defer follower.View.Close()

	w := f.store(claims)
	got := f.judge(w)
	if w.Needs() < w.Index {
		results, err := writecheck.Judge(follower, w)
		f.must(err)
		if early := inShort(w, results); early != got {
			f.Errorf("%s: a follower says %q, and the leader %q", f.subject, early, got)
		}
	}
	return w, got
}

func (f *fixture) judge(w writecheck.Write) string {
	return inShort(w, querytest.Run(f.Fixture, writecheck.Judge, w))
}

func (f *fixture) supersede(a *assertion.Assertion, how assertion.SupersessionType) string {
	s := querytest.Supersede(a, how, now)
	f.Write(s)
	why := querytest.Run(f.Fixture, func(r query.Reader, index uint64) (*v1.WhyNot, error) {
		return writecheck.JudgeSupersession(r, index, s)
	}, f.Store.Entries)
	return resultInShort(writecheck.Result{WhyNot: why})
}

func inShort(w writecheck.Write, results map[int]writecheck.Result) string {
	lines := make([]string, len(w.Lines))
	for i := range lines {
		lines[i] = resultInShort(results[i])
	}
	return strings.Join(lines, "; ")
}

// resultInShort is "ok", or as in "slower_clock x @20" with the claims in the way and when a new claim wins.
func resultInShort(r writecheck.Result) string {
	text := "ok"
	if why := r.WhyNot; why != nil {
		text = string(why.Reason)
		for _, c := range why.Claims {
			text += " " + c.Object.String()
		}
		if why.WinsAt != 0 {
			text += fmt.Sprint(" @", int64(why.WinsAt-now))
		}
	}
	for _, c := range r.Standing {
		text += " beside " + c.Object.String()
	}
	return text
}

// withoutSums is a view during a publication.
type withoutSums struct{ query.View }

func (withoutSums) WalkQualified(assertion.Question, func(*assertion.Claim) bool) (bool, error) {
	return false, nil
}

// startSums gives the question more claims than an inline list holds, which say nothing and are of another source.
func (f *fixture) startSums(predicate string) {
	f.store(f.claims(predicate, repeated(33, "unknown source=9 at=-9000 event=%d")))
}

// repeated joins n statements, each with its number.
func repeated(n int, format string) string {
	statements := make([]string, n)
	for i := range statements {
		statements[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(statements, "; ")
}
