package servers

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// pastRead is a response to a read with known_at.
type pastRead struct {
	path, body string
	after      uint64 // a log index that was committed before the read
}

// ownTable is a table that no erasure changes. It names its column, since an empty one would have those of other subjects.
const ownTable = "/v1/table?subject=" + ownPrefix + "&show=" + ownPredicate

var (
	pastPaths = []string{"/v1/table?with=sources", ownTable, "/v1/query?limit=1000&subject=Birch", answerPath("Cedar", "colour")}
	// presentFields say when a read was made.
	presentFields = regexp.MustCompile(`"(index|at)":\d+`)
)

func knownAt(path string, second int64) string { return fmt.Sprint(path, "&known_at=", second) }

// readPast asks what was known a moment ago, while writes of that time may still be under way.
func (u *user) readPast(context.Context) error {
	paths := pastPaths
	if u.plan.expiry {
		paths = paths[1:] // the whole table has subjects whose past expires
	}

	path := knownAt(oneOf(u.random, paths...), time.Now().Unix()-1)
	after := u.transport.newestIndex()
	body, err := u.get(u.anyMachine(), path)
	if err != nil {
		return err
	}
	u.notef("%s: has read %s", u.name, path)
	u.past = append(u.past, pastRead{path, body, after})
	return nil
}

// checkPast repeats all reads of the past.
func (u *user) checkPast() {
	for _, read := range u.past {
		u.eventually(settlingTime, func() error { return u.readAgain(read) })
	}
}

// readAgain fails the seed if the response has changed, and no erasure can be the reason.
func (u *user) readAgain(read pastRead) error {
	m := u.anyMachine()
	list, err := getJSON[v1.ErasuresResponse](u.cluster, m, "/v1/erasures")
	if err != nil {
		return err
	}
	body, err := u.get(m, read.path)
	if err != nil {
		return err
	}

	erasedSince := slices.ContainsFunc(list.Erasures, func(e v1.Erasure) bool { return e.LogIndex > read.after })
	if !erasedSince || strings.HasPrefix(read.path, ownTable) {
		u.count("check: reads of the past")
		if err := difference(read.body, body, presentFields); err != nil {
			u.failf("the past has changed in %s at %s: %v", read.path, m.Name(), err)
		}
	}
	return nil
}

// checkPresentBecomesPast demands that the table of this second is afterwards what was known in it.
func (s *simulation) checkPresentBecomesPast() {
	const path = "/v1/table?with=sources"
	s.eventually(settlingTime, func() error {
		second := time.Now().Unix()
		present, err := s.get(s.machines[0], path)
		if err != nil {
			return err
		}
		past, err := s.get(s.machines[1], knownAt(path, second))
		if err != nil {
			return err
		}

		if err := difference(present, past, presentFields); err != nil {
			return fmt.Errorf("the table differs from the one with known_at=%d: %w", second, err)
		}
		return nil
	})
}
