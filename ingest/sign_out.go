package ingest

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// SignOutPerson ends all console sessions of a person, and waits until this node has applied that.
// It does so even if the log shows no sign-in of theirs, because the act of one may still wait on
// another node, may have been erased, or was never recorded by a node of version 0.3.
func (w *Writer) SignOutPerson(ctx context.Context, req Request, want v1.SignOutRequest) (*v1.SignOutResponse, error) {
	out := &v1.SignOutResponse{Person: strings.TrimSpace(want.Person)}
	if err := checkAddress(out.Person); err != nil {
		return nil, err
	}
	ctx, now := w.begin(ctx, req).waitContext(), time.Unix(int64(w.config.Now()), 0)
	var mark uint64
	err := w.config.Open.With(ctx, cluster.Consistency{}, func(v View) (err error) {
		if mark, err = v.SignedOutThrough(auth.Everywhere(out.Person)); err != nil {
			return err
		}
		signIn, err := lastSignIn(v, out.Person, now.Add(-auth.SessionLifetime))
		if signIn != nil {
			out.Person, out.LastSignInAt = signIn.By.ID, signIn.At
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	req.Caller.Act = &assertion.AuditEvent{Topic: assertion.ActSignIn, Action: assertion.ActionEndAll, Target: out.Person}
	result, err := w.config.Store.Write(ctx, req.Caller, auth.SignOutEverywhere(out.Person, mark, now)...)
	if err != nil {
		return nil, err
	}
	out.Index = result.Index
	return out, w.config.Store.WaitApplied(ctx, result.Index)
}

func checkAddress(address string) error {
	const fix = "give the address that `stemectl cluster audit --kind sign_in` shows"
	switch {
	case len(address) > assertion.MaxActor || strings.ContainsFunc(address, func(r rune) bool { return !unicode.IsPrint(r) }):
		return fault.Invalid("person", fmt.Sprintf("the address has more than %d bytes or invisible characters", assertion.MaxActor), fix)
	case !assertion.IsPerson(address):
		return fault.Invalid("person", fmt.Sprintf("%.80q is not the address of a person", address), fix+"; to end the sessions of an API key, revoke or rotate it")
	}
	return nil
}

// lastSignIn returns the act of a person's newest sign-in, or nil if the log has none since a time.
func lastSignIn(v View, address string, since time.Time) (found *assertion.AuditEvent, err error) {
	err = v.Acts(assertion.Position{}, func(r assertion.Recorded[*assertion.AuditEvent]) bool {
		if int64(r.Commit.At) < since.Unix() {
			return false
		}
		if act := r.Entry; act.Topic == assertion.ActSignIn && act.Action == assertion.ActionSignIn && auth.SamePerson(act.By.ID, address) {
			found = act
		}
		return found == nil
	})
	return found, err
}
