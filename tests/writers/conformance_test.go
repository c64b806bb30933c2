package writers

import (
	"cmp"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// step is described in sdk/conformance/README.md.
type step struct {
	Do, Source, Signer string
	Rows               []row
	Ahead              int64
	Response           *struct {
		Status int
		Body   json.RawMessage
	}

	Results, Standing []string
	Hashes            []assertion.Hash
	Code, Message     string
	Stored            []int
	Warnings          int
	Requests          *int32
	Answer            *string
}

// session is one case in one SDK, with a client, a subject and keys of its own.
type session struct {
	driver
	db                 *client.Client
	proxy              *proxy
	subject, predicate string
}

func TestConformance(t *testing.T) {
	var cases []struct {
		Name, Predicate string
		Steps           []step
	}
	file, err := os.Open("../../sdk/conformance/client/writer.json")
	must(t, err)
	defer file.Close()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	must(t, decoder.Decode(&cases))

	db := startNode(t)
	for _, d := range startDrivers(t) {
		run := func(name, predicate string, test func(*session, *testing.T)) {
			s := &session{d, db, startProxy(t, db), d.name + " " + name, predicate}
			t.Run(d.name+"/"+name, func(t *testing.T) { test(s, t) })
		}
		for _, c := range cases {
			run(c.Name, cmp.Or(c.Predicate, "price"), func(s *session, t *testing.T) { s.take(t, c.Steps...) })
		}
		run("limits of a request", "tags", (*session).testLimits)
		run("key rotation", "tags", (*session).testRotation)
	}
}

func (s *session) testLimits(t *testing.T) {
	list := func(count, length int) []string {
		values := make([]string, count)
		for i := range values {
			values[i] = fmt.Sprint("tag ", i, strings.Repeat(" and more", length/9))
		}
		return values
	}

	s.take(t,
		step{Do: "set", Rows: []row{{Value: list(1001, 0)}}, Code: assertion.CodeTooLarge, Requests: new(int32(0))},
		step{Do: "set", Rows: []row{{Value: list(20, 60_000)}}, Code: assertion.CodeTooLarge, Requests: new(int32(0))},
		step{Do: "set_many", Rows: []row{{Value: "first"}, {Value: list(1000, 0)}, {Value: "last"}},
			Results: []string{"created", "created", "created"}, Requests: new(int32(3)), Answer: new("last")})
}

func (s *session) testRotation(t *testing.T) {
	s.take(t, step{Do: "set", Signer: "old", Rows: []row{{Value: []string{"a", "b"}}}, Ahead: 100})

	before, after := s.seed("old"), s.seed("new")
	succession := &assertion.Succession{Timestamp: uint64(time.Now().Unix())}
	succession.Sign(ed25519.NewKeyFromSeed(before[:]), ed25519.NewKeyFromSeed(after[:]))
	_, err := s.db.Succeed(t.Context(), succession)
	must(t, err)

	s.take(t, step{Do: "set", Signer: "new", Rows: []row{{Value: "c"}}, Results: []string{"created"}, Answer: new("c")})
}

// seed returns that of a key of the session. The signer "shared" is the same in all, for cases that name their subjects.
func (s *session) seed(signer string) assertion.Hash {
	if signer == "shared" {
		return client.SourceHash(signer)
	}
	return client.SourceHash(s.subject + signer)
}

func (s *session) take(t *testing.T, steps ...step) {
	for i, want := range steps {
		check := func(what string, got, want any) {
			if fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("step %d: %s: got %v, want %v", i+1, what, got, want)
			}
		}

		got := s.perform(t, want)
		check("the code of the error "+got.Message, got.Code, want.Code)
		check(got.Message+" contains "+want.Message, strings.Contains(got.Message, want.Message), true)
		check("stored rows", got.Stored, want.Stored)
		if want.Results != nil {
			check("results", got.Results, want.Results)
		}
		check("warnings", got.Warnings, want.Warnings)

		var hashes []assertion.Hash
		var standing []string
		for _, r := range got.Results {
			hashes = append(hashes, r.Hashes...)
			for _, claim := range r.Standing {
				text, _ := claim.Object.Text()
				standing = append(standing, text)
			}
		}
		slices.Sort(standing)
		if want.Standing != nil {
			check("standing", standing, want.Standing)
		}
		if want.Hashes != nil {
			check("hashes", hashes, want.Hashes)
		}

		if want.Requests != nil {
			check("requests", s.proxy.writes.Load(), *want.Requests)
		}
		if want.Answer != nil {
			check("answer", s.shown(t), *want.Answer)
		}
	}
}

func (s *session) perform(t *testing.T, st step) reply {
	rows := slices.Clone(st.Rows)
	for i := range rows {
		rows[i].Subject = cmp.Or(rows[i].Subject, s.subject)
		rows[i].Predicate = s.predicate
		if st.Ahead != 0 {
			rows[i].Timestamp = time.Now().Unix() + st.Ahead
		}
	}

	s.proxy.writes.Store(0)
	if st.Response != nil {
		s.proxy.next.Store(new(func(r *response) {
			r.status = st.Response.Status
			r.body = st.Response.Body
		}))
	}

	got, err := s.call(call{Do: st.Do, URL: s.proxy.URL, Seed: s.seed(st.Signer), Source: cmp.Or(st.Source, "shop"), Rows: rows})
	must(t, err)
	return got
}

// shown returns the sorted values of the answer.
func (s *session) shown(t *testing.T) string {
	answer, err := s.db.Answer(t.Context(), client.Query{Subject: s.subject, Predicate: s.predicate})
	must(t, err)

	var values []string
	for _, v := range answer.Shown {
		values = append(values, v.Text)
	}
	slices.Sort(values)
	return strings.Join(values, ", ")
}
