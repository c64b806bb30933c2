package client

import "context"

type vouchKey struct{}

// Vouch returns a context in which writes vouch for their claims, as the owner of a file may. The
// built-in rules of the content defence then flag a claim instead of quarantining it. The
// operator's patterns and the rule on prompt injection still apply.
//
// It has an effect only with an admin API key, one with the roles write and reviewer, or without
// authentication. Never vouch for what an AI agent has written.
func Vouch(ctx context.Context) context.Context { return context.WithValue(ctx, vouchKey{}, true) }

func vouches(ctx context.Context) bool { return ctx.Value(vouchKey{}) != nil }
