package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
)

// An older state may have claims that had expired by the time of an erasure, which therefore does not list them.
// Package erasure says how they are found.

func inView[T any](state *fsm.FSM, read func(*index.View) (T, error)) (result T, _ error) {
	view, err := state.View()
	if err != nil {
		return result, err
	}

	result, err = read(view)
	return result, errors.Join(err, view.Close())
}

func describesExpired(e *assertion.Erasure) bool { return e.Expired != nil }

// findExpired plans the erasure of the claims in a state that the erasures describe without listing them.
func (all Erasures) findExpired(ctx context.Context, state *fsm.FSM) (*erasure.Plan, error) {
	// A lift is left out, since it brings nothing back that was erased.
	parts := slices.DeleteFunc(slices.Clone(all), func(e *assertion.Erasure) bool { return !describesExpired(e) })
	if len(parts) == 0 {
		return new(erasure.Plan), nil
	}

	unlisted := new(erasure.Unlisted).With(parts...)
	return inView(state, func(v *index.View) (*erasure.Plan, error) { return unlisted.Plan(ctx, v) })
}

// applyWithExpired is applyTo for erasures that the state lacks, and also erases what they could not list. It returns
// how many claims those were.
func (all Erasures) applyWithExpired(ctx context.Context, state *fsm.FSM) (claims int, _ error) {
	if len(all) == 0 {
		return 0, nil
	}

	if err := all.applyToSetting(state); err != nil {
		return 0, err
	}
	if err := all.applyTo(ctx, state); err != nil {
		return 0, err
	}
	if !slices.ContainsFunc(all, describesExpired) {
		return 0, nil
	}

	// The state may have had the first parts of one of these erasures.
	whole, err := inView(state, func(v *index.View) (Erasures, error) { return ErasuresOf(v, 0) })
	if err != nil {
		return 0, err
	}
	added := map[string]bool{}
	for _, e := range all {
		added[e.ID] = true
	}
	whole = slices.DeleteFunc(whole, func(e *assertion.Erasure) bool { return !added[e.ID] })

	plan, err := whole.findExpired(ctx, state)
	if err != nil {
		return 0, fmt.Errorf("look for erased claims that had expired: %w", err)
	}

	// The id follows from the content, so that repeating a restore into a running cluster adds nothing.
	id := "expired-" + Erasures(plan.Parts("expired", copiedReason, 0)).Version()
	return len(plan.Claims), Erasures(plan.Parts(id, copiedReason, 0)).applyTo(ctx, state)
}

// applyToSetting takes the prefixes that name somebody who was erased out of the setting of expiry.
func (all Erasures) applyToSetting(state *fsm.FSM) error {
	entries, err := inView(state, func(v *index.View) ([]assertion.Entry, error) { return erasure.SettingAfter(v.Expiry(), all), nil })
	if err != nil {
		return err
	}

	log, err := newOfflineWriter(state)
	for i := 0; i < len(entries) && err == nil; i++ {
		_, err = log.write(entries[i])
	}
	return err
}

// PausedExpiry is what a restore or a recovery says if the cluster had expiry set.
const PausedExpiry = "expiry is paused, so no history is removed until an administrator runs `stemectl cluster expiry set` again"

func hasPausedExpiry(state *fsm.FSM) (bool, error) {
	return inView(state, func(v *index.View) (bool, error) { return v.Expiry().Paused, nil })
}
