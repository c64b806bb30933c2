package client

import (
	"cmp"
	"context"
	"log/slog"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/text/incomplete"
)

// WithLogger sets where the client warns of writes that do not count, once for each reason, of claims that
// a rule does not prefer although it names their source, of schemas that drop a type, a unit or an alias or that copy rules, of watches
// that keep failing, and of what an iterator or an export lacks, as after expiry. The default is slog.Default.
func WithLogger(logger *slog.Logger) Option { return func(c *Client) { c.warnings.logger = logger } }

// warnings logs the first write that does not count for each reason.
type warnings struct {
	logger *slog.Logger
	logged sync.Map // of v1.WhyNotReason, and of the names of sources
}

// note takes the reason in a result, which is nil if the write counts, and the node's warnings.
func (w *warnings) note(ctx context.Context, why *v1.WhyNot, others []v1.NameWarning) {
	for _, warning := range others {
		w.noteWarning(ctx, warning)
	}

	if why == nil || why.Reason == v1.ReasonLaterDate {
		return
	}

	_, logged := w.logged.LoadOrStore(why.Reason, true)
	if logged {
		return
	}

	w.log(ctx, "a write to StemeDB does not count; this is logged once for each reason",
		"reason", why.Reason, "detail", why.Detail, "fix", why.Fix)
}

// noteWarning logs what a schema drops or copies, and the first claim of each source that is not preferred.
func (w *warnings) noteWarning(ctx context.Context, warning v1.NameWarning) {
	switch warning.Field {
	case v1.WarningSchema, v1.WarningRules:
		w.log(ctx, "a schema in StemeDB has changed in more than was stated", "detail", warning.Message)
	case v1.WarningSource:
		if _, logged := w.logged.LoadOrStore(warning.Name, true); !logged {
			w.log(ctx, "a write to StemeDB is not preferred; this is logged once for each source", "detail", warning.Message)
		}
	}
}

func (w *warnings) log(ctx context.Context, message string, attributes ...any) {
	cmp.Or(w.logger, slog.Default()).WarnContext(ctx, message, attributes...)
}

// ofIncomplete returns the warner for a read that hands on less than the whole response.
func (w *warnings) ofIncomplete(ctx context.Context) *incomplete.Warner {
	return &incomplete.Warner{Log: func(reason incomplete.Reason) { w.log(ctx, "a result from StemeDB is incomplete: "+string(reason)) }}
}

// noteBatch takes the results of a batch, which may be nil.
func (w *warnings) noteBatch(ctx context.Context, batch *v1.BatchResponse) {
	if batch == nil {
		return
	}

	for i := range batch.Results {
		w.note(ctx, batch.Results[i].WhyNot, batch.Results[i].Warnings)
	}
}
