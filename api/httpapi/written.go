package httpapi

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// signersPerLine bounds a line of the access log. Further signers get further lines, because
// a thief could otherwise hide one signing key behind many others.
const signersPerLine = 32

// written is what one request has added to the log. The access log has it beside the API key,
// which is the only link from that key to claims and signing keys.
type written struct {
	// index is the highest log index at which something is known to be stored.
	index   uint64
	signers []assertion.AgentID
}

// Wrote implements cluster.WriteObserver. It leaves out entries that were refused or were there already,
// so that sending another's claim again does not point to its signer.
func (w *written) Wrote(entries []assertion.Entry, result cluster.WriteResult, err error) {
	if fault.FromCluster(err) && !errors.Is(err, cluster.ErrOutcomeUnknown) {
		return
	}

	known := err == nil && len(result.Results) == len(entries)
	for i, entry := range entries {
		if known && !result.Results[i].Outcome.Stored() {
			continue
		}
		w.index = max(w.index, result.Index)
		w.addSigners(entry)
	}
}

func (w *written) addSigners(entry assertion.Entry) {
	switch e := entry.(type) {
	case *assertion.Admitted:
		w.addSigners(e.Entry)
	case *assertion.Correction:
		w.addSigners(e.Claim)
		for _, supersession := range e.Supersessions {
			w.addSigners(supersession)
		}
	case *assertion.Transaction:
		for _, claim := range e.Claims {
			w.addSigners(claim)
		}
	case *assertion.Assertion: // assertion.Signers would allocate for each claim
		for i := range e.Signatures {
			w.addSigner(e.Signatures[i].AgentID)
		}
	default:
		for _, agent := range assertion.Signers(e) {
			w.addSigner(agent)
		}
	}
}

// addSigner may add an agent again, unless it was the last one, as it is in most batches.
func (w *written) addSigner(agent assertion.AgentID) {
	if len(w.signers) == 0 || w.signers[len(w.signers)-1] != agent {
		w.signers = append(w.signers, agent)
	}
}

// log writes the line of a request with what that has stored, and then the lines for further signers.
// Each of those has the attributes of the first, so that a search finds all of them.
func (w *written) log(ctx context.Context, handler slog.Handler, level slog.Level, attrs []slog.Attr) {
	slices.SortFunc(w.signers, func(a, b assertion.AgentID) int { return bytes.Compare(a[:], b[:]) })
	rest := slices.Compact(w.signers)

	for message := "request"; ; message = "more signers of a request" {
		all := append(make([]slog.Attr, 0, 16), attrs...) // on the stack, so that the record allocates only once
		if w.index != 0 {
			all = append(all, slog.Uint64("log_index", w.index))
		}

		signers := rest[:min(len(rest), signersPerLine)]
		rest = rest[len(signers):]
		if len(signers) > 0 {
			all = append(all, slog.Any("signers", signers))
		}
		if len(rest) > 0 {
			all = append(all, slog.Int("more_signers", len(rest)))
		}

		line := slog.NewRecord(time.Now(), level, message, 0) // Logger.LogAttrs would walk the stack
		line.AddAttrs(all...)
		_ = handler.Handle(ctx, line)
		if len(rest) == 0 {
			return
		}
	}
}
