package ingest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// eraseRounds bounds how often an erasure looks for writes that raced with it. A client that
// keeps writing about the subject must not keep it running.
const eraseRounds = 4

// Erase removes claims, the texts of sources, old passages, or everything about a subject, for good. Repeating
// it is safe, and finishes an erasure that was interrupted.
func (w *Writer) Erase(ctx context.Context, req Request, what v1.EraseRequest) (*v1.EraseResponse, error) {
	x := erasureRun{config: &w.config, by: req, request: what, id: strings.ToLower(rand.Text()[:16])}
	if err := x.validate(); err != nil {
		return nil, err
	}
	if err := x.run(ctx); err != nil {
		return nil, x.failure(err)
	}
	found := x.planner.Summary
	answer := &v1.EraseResponse{DryRun: x.request.DryRun, Claims: found.Claims, Mentions: found.Mentions, Passages: found.Passages, Unknown: found.Unknown, Entries: found.Entries,
		Subjects: found.Subjects, Affected: found.Affected, Kept: found.Kept, ExpiredUntil: x.expiredUntil, Index: x.index}
	if found.Claims+found.Unknown+len(found.Entries) == 0 { // a later round may have found something
		answer.Earlier = x.earlier
	}
	addKeptRows(answer, x.rows)
	if x.parts > 0 {
		answer.ID = x.id
		w.config.Logger.Warn("content was erased", "erasure", x.id, "claims", found.Claims, "index", x.index, "by", auth.Actor(req.Key))
	}
	return answer, nil
}

// erasureRun holds the state of one erasure while it is planned and written.
type erasureRun struct {
	config  *Config
	by      Request
	request v1.EraseRequest
	id      string
	planner *erasure.Planner
	parts   uint32 // written so far
	index   uint64
	earlier *v1.Erasure
	// expiredUntil is the date up to which the erasure covers claims that had expired, or 0.
	expiredUntil uint64
	// rows lose their labels, and stay.
	rows []v1.LabelledRow
}

// validate checks the request, and normalises its subjects.
func (x *erasureRun) validate() error {
	r := &x.request
	switch n := len(r.Hashes) + len(r.Sources) + len(r.Subjects); {
	case r.Texts != nil && n > 0:
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "texts", Detail: "hashes, sources or subjects are named too", Fix: "send them in another request"}
	case r.Texts != nil && r.Texts.OlderThanSeconds == 0:
		return &fault.Error{Code: assertion.CodeMissingField, Field: "texts.older_than_seconds", Detail: "it is missing or 0", Fix: "give the age at which texts are to go"}
	case r.Texts == nil && n == 0:
		return &fault.Error{Code: assertion.CodeMissingField, Field: "hashes", Detail: "nothing is named", Fix: "give hashes, sources, subjects or texts"}
	case r.Prefix != "" && (len(r.Subjects) == 0 || n > len(r.Subjects)):
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "prefix", Detail: "it applies only to subjects", Fix: "erase hashes, sources and texts in another request"}
	case n > v1.MaxEraseTargets:
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "hashes",
			Detail: fmt.Sprintf("%d hashes, sources and subjects, more than %d", n, v1.MaxEraseTargets), Fix: "send several requests"}
	}
	for i, subject := range r.Subjects {
		field := fmt.Sprintf("subjects[%d]", i)
		probe := assertion.Label{Subject: subject, Predicate: "p", Object: assertion.Boolean(true)}
		if err := cmp.Or(probe.Normalize(), probe.Validate()); err != nil {
			return &fault.Error{Code: assertion.CodeInvalidField, Field: field, Detail: fault.Of(err).Detail, Fix: "give the name as claims have it"}
		}
		if assertion.HashName(subject).Length == 0 {
			return &fault.Error{Code: assertion.CodeInvalidField, Field: field,
				Detail: "it has no letter or digit", Fix: "give a name in full or a prefix as in legal/*, or erase the claims by their hashes"}
		}
		r.Subjects[i] = probe.Subject
	}
	if r.DryRun && r.Reason == "" {
		return nil
	}
	return (&assertion.Erasure{ID: x.id, Reason: r.Reason}).Validate()
}

func (x *erasureRun) run(ctx context.Context) error {
	plan, err := x.plan(ctx)
	if err != nil {
		return err
	}
	if plan.Expired != nil {
		x.expiredUntil = plan.Expired.Until
	}

	x.earlier, err = x.findEarlier(ctx, plan)
	if err != nil {
		return err
	}
	x.rows, err = x.keptRows(ctx, plan)
	if err != nil || x.request.DryRun {
		return err
	}
	// From here on, a client that goes away must not leave half an erasure.
	ctx = context.WithoutCancel(ctx)
	for round := 1; ; round++ {
		if err := x.discard(ctx, plan.Stages); err != nil {
			return err
		}
		outdated, err := x.changeSetting(ctx, plan.Setting)
		if err != nil {
			return err
		}
		parts := plan.Parts(x.id, x.request.Reason, x.parts)
		if err := x.write(ctx, parts); err != nil {
			return err
		}
		if plan.Expired != nil {
			x.expiredUntil = plan.Expired.Until
		}

		switch {
		case outdated && round == eraseRounds:
			return fmt.Errorf("%w: the setting of expiry keeps changing, and may still have an erased name", cluster.ErrOutcomeUnknown)
		case !outdated && len(parts) == 0, round == eraseRounds:
			return nil
		}
		if plan, err = x.plan(ctx); err != nil {
			return err
		}
	}
}

// plan finds what the newest state has to erase beyond earlier plans.
func (x *erasureRun) plan(ctx context.Context) (plan *erasure.Plan, err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer context.AfterFunc(x.config.Stopping, stop)()
	err = x.withoutPublishing(ctx, func(view View) (err error) {
		if x.planner == nil {
			if err := x.begin(ctx, view); err != nil {
				return err
			}
		}
		x.index = view.Applied().Index
		plan, err = x.planner.Next(ctx, view)
		return err
	})
	if err != nil && x.config.Stopping.Err() != nil {
		return nil, cluster.ErrStopping
	}
	return plan, err
}

// withoutPublishing calls use with the newest state once no stage is being published or discarded,
// since a view does not show all that those hold.
func (x *erasureRun) withoutPublishing(ctx context.Context, use func(View) error) error {
	for {
		var busyAt uint64
		opening, cancel := context.WithTimeout(ctx, x.config.Timeout)
		err := x.config.Open.With(opening, cluster.Consistency{}, func(view View) error {
			if view.Work().Stages == 0 {
				return use(view)
			}
			busyAt = view.Applied().Index
			return nil
		})
		if busyAt > 0 && err == nil {
			err = x.config.Store.WaitApplied(opening, busyAt+1)
		}
		cancel()
		if busyAt == 0 || err != nil {
			return err
		}
	}
}

func (x *erasureRun) discard(ctx context.Context, stages []assertion.Hash) (err error) {
	for i := 0; i < len(stages) && err == nil; i++ {
		bounded, cancel := context.WithTimeout(ctx, x.config.Timeout)
		_, err = x.config.Store.Write(bounded, x.by.Caller, &assertion.Publication{Stage: stages[i], Action: assertion.Discard})
		cancel()
	}
	return err
}

// changeSetting takes erased names out of the setting of expiry. outdated says that it did not, because the setting
// has changed since the plan.
func (x *erasureRun) changeSetting(ctx context.Context, entries []assertion.Entry) (outdated bool, _ error) {
	if len(entries) == 0 {
		return false, nil
	}

	ctx, cancel := context.WithTimeout(ctx, x.config.Timeout)
	defer cancel()
	written, err := x.config.Store.Write(ctx, x.by.Caller, entries...)
	if err != nil {
		return false, err
	}
	return !written.Results[0].Outcome.Stored(), nil
}

// begin refuses what the state does not allow, and makes the planner.
func (x *erasureRun) begin(ctx context.Context, view View) (err error) {
	r := &x.request
	for i, hash := range r.Sources {
		described := false // by any team
		if err := view.Descriptions(hash, func(assertion.Recorded[*assertion.Source]) (bool, error) {
			described = true
			return false, nil
		}); err != nil || !described {
			return cmp.Or[error](err, &fault.Error{Code: v1.CodeNotFound, Field: fmt.Sprintf("sources[%d]", i),
				Detail: "no URI, title or text is registered for the source " + hash.String(), Fix: "check the hash"})
		}
	}
	request, err := x.targets(view)
	if err != nil {
		return err
	}
	request.TracesOf = chat.TracesOf
	x.planner, err = erasure.NewPlanner(ctx, view, request)
	if err == nil && x.planner.Mentions(r.Reason) {
		return &fault.Error{Code: assertion.CodeInvalidField, Field: "reason",
			Detail: "it contains a name that is to be erased, and the reason is kept for good", Fix: "give the legal ground or a ticket number instead"}
	}
	return err
}

// targets tells prefixes from names. A prefix must be recognisably a team's. Any other star is part of
// the name, so "Jane*" does not erase Janet.
func (x *erasureRun) targets(view View) (erasure.Request, error) {
	request := erasure.Request{Claims: x.request.Hashes, Sources: x.request.Sources, Team: unicode15.NFC(strings.TrimSuffix(x.request.Prefix, "*"))}
	keys, err := view.APIKeys()
	isTeam := func(prefix string) bool {
		return strings.HasSuffix(prefix, "/") || slices.ContainsFunc(keys, func(k *assertion.APIKey) bool { return k.SubjectPrefix == prefix })
	}
	if err == nil && x.request.Prefix != "" && (request.Team == "" || !isTeam(request.Team)) {
		err = notATeam("prefix")
	}
	if t := x.request.Texts; t != nil {
		now := x.config.Now()
		request.Texts = &erasure.Retention{Before: now - min(now, t.OlderThanSeconds), Prefix: unicode15.NFC(strings.TrimSuffix(t.Prefix, "*"))}
		if err == nil && t.Prefix != "" && (request.Texts.Prefix == "" || !isTeam(request.Texts.Prefix)) {
			err = notATeam("texts.prefix")
		}
	}
	for i, subject := range x.request.Subjects {
		prefix, starred := strings.CutSuffix(subject, "*")
		isPrefix := starred && isTeam(prefix)
		switch {
		case request.Team != "" && (isPrefix || assertion.HashName(strings.TrimPrefix(subject, request.Team)).Length == 0):
			err = &fault.Error{Code: assertion.CodeInvalidField, Field: fmt.Sprintf("subjects[%d]", i),
				Detail: "it is no name within the prefix", Fix: "give a name in full, or erase a whole prefix in another request"}
		case isPrefix:
			request.Prefixes = append(request.Prefixes, prefix)
		default:
			request.Subjects = append(request.Subjects, subject)
		}
	}
	return request, err
}

func notATeam(field string) error {
	return &fault.Error{Code: assertion.CodeInvalidField, Field: field, Detail: "it neither ends in / nor is the scope of an API key", Fix: "give a prefix as in legal/"}
}

// write commits one part at a time, so that other writes get their turn.
func (x *erasureRun) write(ctx context.Context, parts []*assertion.Erasure) error {
	admission := assertion.Admission{Authority: auth.Actor(x.by.Key)}
	for i, part := range parts {
		if i < len(parts)-1 {
			part.Part |= erasure.MoreParts
		}
		bounded, cancel := context.WithTimeout(ctx, x.config.Timeout)
		written, err := x.config.Store.Write(bounded, x.by.Caller, &assertion.Admitted{Entry: part, Admission: admission})
		cancel()
		if err != nil {
			return err
		}
		x.parts, x.index = x.parts+1, written.Index
	}
	return nil
}

// failure says that an erasure may be incomplete, unless nothing was written.
func (x *erasureRun) failure(err error) error {
	if x.parts == 0 && !errors.Is(err, cluster.ErrOutcomeUnknown) {
		return err
	}
	x.config.Logger.Error("an erasure was interrupted; repeat it", "erasure", x.id, "error", err)
	return &fault.Error{Code: v1.CodeOutcomeUnknown, Detail: "the erasure may be incomplete: " + fault.Of(err).Detail, Fix: "repeat it to erase the rest"}
}
